/**
 * A task whose host-mode port another program has waits this long for it, and then fails. This is
 * the default restart delay, which the wait replaces.
 */
export const PORT_WAIT_MS = 5_000;
