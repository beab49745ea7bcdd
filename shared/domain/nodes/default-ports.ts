/** The ports on which a node listens unless its options name others. */
export const CONTROL_PORT = 2377;
export const RAFT_PORT = 7946;
export const METRICS_PORT = 9323;

/**
 * Only a node with this `metrics-addr` follows the cluster's setting `metrics-port`. The packaged
 * skepd.json spells the default out, so giving this value does not make it the node's own choice.
 */
export const DEFAULT_METRICS_ADDR: string = `127.0.0.1:${METRICS_PORT}`;
