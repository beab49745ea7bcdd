/**
 * Derives timeouts from the cluster's HeartbeatPeriod (default 5 s). In Swarm a node is down after
 * three periods; agents here beat five times as often, so that it takes 3 s.
 */
import { theCluster } from "../store/the-cluster.ts";
import type { ReadTx } from "../store/types.ts";

export interface Timing {
  readonly periodMs: number;
  /** After this silence a node is down, and an agent leaves its manager. */
  readonly timeoutMs: number;
  /**
   * Time to reopen a broken stream: a busy machine needs two seconds to restart skepd. Unlike the
   * timeout, it does not grow with the cluster, since no heartbeat is needed to notice the break.
   */
  readonly reconnectMs: number;
  /** How long a node keeps its tasks after its agent stopped in order. */
  readonly restartMs: number;
  /** Time to find a new leader. */
  readonly unknownMs: number;
  /** See liveness.ts. */
  readonly brakeMs: number;
  /** The brake of a leader that hears no other node. */
  readonly aloneMs: number;
}

const DEFAULT_HEARTBEAT_NS = 5e9;
const RESTART_MS = 120_000;
const ALONE_MS = 15_000;
const MIN_PERIOD_MS = 100;
/** Beyond this, the period grows. */
const MAX_HEARTBEATS_PER_SECOND = 2_500;
/** The leader sends a new period to every agent, so it must not change with each join. */
const NODES_A_STEP = 250;

export function timingOf(heartbeatPeriodNs: number | undefined, nodes: number): Timing {
  const wishedMs = Math.max(MIN_PERIOD_MS, (heartbeatPeriodNs || DEFAULT_HEARTBEAT_NS) / 5e6);
  const affordableMs = ((nodes - (nodes % NODES_A_STEP)) / MAX_HEARTBEATS_PER_SECOND) * 1_000;
  const periodMs = Math.round(Math.max(wishedMs, affordableMs));
  const timeoutMs = 3 * periodMs;
  return {
    periodMs,
    timeoutMs,
    reconnectMs: 3 * Math.round(wishedMs),
    restartMs: RESTART_MS,
    unknownMs: 2 * timeoutMs,
    brakeMs: 2 * timeoutMs,
    aloneMs: Math.max(ALONE_MS, 2 * timeoutMs),
  };
}

export function timingIn(tx: ReadTx): Timing {
  return timingOf(theCluster(tx)?.spec.Dispatcher?.HeartbeatPeriod, tx.count("node"));
}
