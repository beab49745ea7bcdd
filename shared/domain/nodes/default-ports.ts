/** The ports on which a node listens unless its options name others. */
export const CONTROL_PORT = 2377;
export const RAFT_PORT = 7946;
export const METRICS_PORT = 9323;
