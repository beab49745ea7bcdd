/** How long a request may wait for the leader and its commit. Swarm waits as long. */
export const REQUEST_TIMEOUT_MS = 20_000;
