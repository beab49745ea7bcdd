/** The IPC messages between bench.ts and fleet.ts. */

export type ToFleet =
  | {
      readonly kind: "join";
      readonly agents: number;
      /** The first hostname's number: fleets share one cluster. */
      readonly firstNumber: number;
      /** host:port, the leader first. */
      readonly managers: readonly string[];
      readonly token: string;
    }
  | { readonly kind: "connect" }
  /** Answered with `connected` when all agents have sessions again. */
  | { readonly kind: "reconnect" }
  | { readonly kind: "standbys" }
  | { readonly kind: "times" }
  | { readonly kind: "stop" };

export type FromFleet =
  | { readonly kind: "joined" }
  | { readonly kind: "connected" }
  | {
      readonly kind: "count";
      readonly running: number;
      readonly lost: number;
      readonly connected: number;
      /** Absent from the agents of a release. */
      readonly networkCounts?: NetworkCounts;
    }
  | { readonly kind: "times"; readonly tasks: readonly RunningTask[] }
  | { readonly kind: "standbys"; readonly open: number }
  | Probed;

/** What the agents have got: the rows of each kind with their removals, and the messages. */
export type NetworkCounts = Record<
  "networks" | "peers" | "members" | "services" | "messages",
  number
>;

export interface RunningTask {
  readonly serviceId: string;
  /** Wall-clock milliseconds of its arrival at the agent. */
  readonly assignedAt: number;
  /** Wall-clock milliseconds of the leader's acknowledgement. */
  readonly runningAt: number;
}

export interface Probed {
  readonly kind: "probed";
  /** The event loop's worst delay. */
  readonly lateMs: number;
  /** The delay, but at most the main thread's CPU time in it, which other programs hardly change. */
  readonly busyMs: number;
}
