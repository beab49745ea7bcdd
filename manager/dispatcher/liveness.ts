/**
 * Detects dead nodes after 3 s (Swarm: 15 s). These rules prevent false alarms:
 *
 * - time in which this process did not run does not count;
 * - after a long pause of this process, agents get as long as they have to find a new leader,
 *   because they have given up their sessions, and perhaps their next attempts too;
 * - an agent that reports a hang of its event loop gets that much longer;
 * - after a broken stream the agent has `reconnectMs` to come back;
 * - an agent that stops and leaves its tasks running has `restartMs`;
 * - when most nodes vanish at once, or all but our own, the brake waits, because our own network is
 *   the likely cause;
 * - while a crowd of nodes comes back, none goes down: the rest may wait for a handshake, or for
 *   TCP to send again. The more are missing, the longer the leader waits for the next one.
 *
 * All instants are RunningTime's.
 */
import type { Explanation } from "../../shared/domain/nodes/node-reason.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { Timing } from "./timing.ts";

/**
 * A clock that stops while the process does: of a gap between ticks, it counts at most `stepMs`.
 */
export class RunningTime {
  readonly #stepMs: number;
  #last: Instant;
  #lostMs = 0;

  constructor(now: Instant, stepMs: number) {
    this.#last = now;
    this.#stepMs = stepMs;
  }

  /** The time since the last tick. */
  gapMs(now: Instant): number {
    return now - this.#last;
  }

  /** Also absorbs jumps of the wall clock. */
  at(now: Instant): Instant {
    const gap = now - this.#last;
    if (gap > this.#stepMs) this.#lostMs += gap - this.#stepMs;
    else if (gap < 0) this.#lostMs += gap;
    this.#last = now;
    return now - this.#lostMs;
  }
}

type Presence =
  | {
      readonly kind: "connected";
      readonly session: string;
      heardAt: Instant;
      /** Extra time for the agent's own pauses. */
      allowanceMs: number;
    }
  | { readonly kind: "broken"; readonly since: Instant }
  /** Its agent stopped in order; its tasks still run. */
  | { readonly kind: "restarting"; readonly until: Instant }
  /** Ready under the previous leader, silent since. */
  | { readonly kind: "unknown"; readonly since: Instant; told: boolean };

export interface Sweep {
  readonly down: readonly ({ readonly nodeId: NodeId } & Explanation)[];
  /** Not in contact with the new leader yet. */
  readonly unknown: readonly NodeId[];
  readonly brake: "engaged" | "released" | "gave-up" | undefined;
  readonly suspects: number;
}

/** In smaller clusters, two or three machines are a majority and do fail together. */
const BRAKE_MIN_NODES = 6;
/** A missing node's handshakes with a follower and with the leader, on slow and busy machines. */
const RETURN_MS_A_NODE = 30;
const MAX_RETURN_MS = 60_000;
/**
 * An agent gives up a session whose welcome comes late, so a crowd may have to come more than once.
 * There is a limit, so that a node that keeps reconnecting hides no dead nodes.
 */
const RETURNS_A_NODE = 3;
const SUSPECT_PERIODS = 1.9;
export const HEARTBEAT_FAILURE: Explanation = {
  message: "heartbeat failure",
  reason: { kind: "no-heartbeat" },
};
const RESTART_FAILURE = { message: "its agent stopped and did not come back in time" };
export const UNKNOWN_FAILURE: Explanation = {
  ...HEARTBEAT_FAILURE,
  message: 'heartbeat failure for node in "unknown" state',
};
const FAILURES: Readonly<Record<Presence["kind"], Explanation>> = {
  connected: HEARTBEAT_FAILURE,
  broken: HEARTBEAT_FAILURE,
  restarting: RESTART_FAILURE,
  unknown: UNKNOWN_FAILURE,
};

/** A crowd of nodes was missing at once, as after a change of leader. */
interface MassReturn {
  /** How often each node has come back. */
  readonly back: Map<NodeId, number>;
  readonly since: Instant;
  /** Its start, or the latest return. */
  quietSince: Instant;
}

export class Liveness {
  #timing: Timing;
  readonly #own: NodeId | undefined;
  readonly #nodes = new Map<NodeId, Presence>();
  #brakeSince: Instant | undefined;
  #massReturn: MassReturn | undefined;
  #resumedAt: Instant = -Infinity;

  /** @param own the leader's node, whose agent it hears without a network */
  constructor(timing: Timing, own?: NodeId) {
    this.#timing = timing;
    this.#own = own;
  }

  retime(timing: Timing): void {
    this.#timing = timing;
  }

  lead(ready: Iterable<NodeId>, now: Instant): void {
    for (const nodeId of ready) {
      if (!this.#nodes.has(nodeId)) {
        this.#nodes.set(nodeId, { kind: "unknown", since: now, told: false });
      }
    }
  }

  /** This process has been too busy to answer heartbeats until now. */
  resume(now: Instant): void {
    this.#resumedAt = now;
  }

  connect(nodeId: NodeId, session: string, now: Instant): void {
    this.#noteReturn(nodeId, now);
    this.#nodes.set(nodeId, { kind: "connected", session, heardAt: now, allowanceMs: 0 });
  }

  heard(nodeId: NodeId, session: string, now: Instant): void {
    const presence = this.#nodes.get(nodeId);
    if (presence?.kind !== "connected" || presence.session !== session) return;
    this.#noteReturn(nodeId, now);
    presence.heardAt = now;
  }

  #noteReturn(nodeId: NodeId, now: Instant): void {
    const mass = this.#massReturn;
    if (mass === undefined) return;
    const returns = mass.back.get(nodeId) ?? 0;
    if (returns >= RETURNS_A_NODE) return;
    const presence = this.#nodes.get(nodeId);
    if (presence === undefined || !this.#suspect(presence, now)) return;
    mass.back.set(nodeId, returns + 1);
    mass.quietSince = now;
  }

  /** The next heartbeat may be as late as the agent's longest pause. */
  paused(nodeId: NodeId, session: string, lagMs: number): void {
    const presence = this.#nodes.get(nodeId);
    if (presence?.kind !== "connected" || presence.session !== session) return;
    presence.allowanceMs = Math.min(Math.max(0, lagMs), this.#timing.timeoutMs);
  }

  disconnect(nodeId: NodeId, session: string, now: Instant): void {
    const presence = this.#nodes.get(nodeId);
    if (presence?.kind !== "connected" || presence.session !== session) return;
    this.#nodes.set(nodeId, { kind: "broken", since: now });
  }

  /**
   * Its agent left its tasks running. `leftMs` remains of the previous leader's allowance. At least
   * `unknownMs`, because the managers may have been down too.
   */
  restarts(nodeId: NodeId, leftMs: number, now: Instant): void {
    const { restartMs, unknownMs } = this.#timing;
    const until = now + Math.max(unknownMs, Math.min(leftMs, restartMs));
    this.#nodes.set(nodeId, { kind: "restarting", until });
  }

  forget(nodeId: NodeId): void {
    this.#nodes.delete(nodeId);
  }

  sweep(now: Instant): Sweep {
    const overdue: NodeId[] = [];
    const unknown: NodeId[] = [];
    let suspects = 0;
    const others = { heard: 0, suspects: 0 };
    // Thousands of nodes would be written twice, while the leader is busy with their return.
    const lastReturn = this.#massReturn?.back.size ? this.#massReturn.quietSince : -Infinity;
    for (const [nodeId, presence] of this.#nodes) {
      const isSuspect = this.#suspect(presence, now);
      if (isSuspect) suspects++;
      if (nodeId !== this.#own && presence.kind !== "restarting")
        others[isSuspect ? "suspects" : "heard"]++;
      if (now >= this.#deadline(presence)) overdue.push(nodeId);
      else if (
        presence.kind === "unknown" &&
        !presence.told &&
        now - Math.max(presence.since, lastReturn) >= this.#timing.periodMs
      ) {
        presence.told = true;
        unknown.push(nodeId);
      }
    }
    const isAlone = this.#own !== undefined && others.suspects > 0 && others.heard === 0;
    const most =
      isAlone || (this.#nodes.size >= BRAKE_MIN_NODES && suspects * 2 > this.#nodes.size);
    const { brakeMs, aloneMs } = this.#timing;
    const brake = this.#applyBrake(overdue.length, most, isAlone ? aloneMs : brakeMs, now);
    const isBraking = this.#brakeSince !== undefined && brake !== "gave-up";
    const held = this.#areReturning(most, suspects, now) || isBraking;
    const down = held ? [] : overdue.sort().map((nodeId) => this.#bury(nodeId));
    return { down, unknown: unknown.sort(), brake, suspects };
  }

  /** A thousand handshakes take longer than any fixed timeout that a small cluster would accept. */
  #areReturning(most: boolean, suspects: number, now: Instant): boolean {
    const { timeoutMs, reconnectMs } = this.#timing;
    const neededMs = Math.min(suspects * RETURN_MS_A_NODE, MAX_RETURN_MS);
    const isCrowd = most || neededMs > reconnectMs;
    if (isCrowd) this.#massReturn ??= { back: new Map(), since: now, quietSince: now };
    if (this.#massReturn === undefined) return false;
    const { since, quietSince } = this.#massReturn;
    // A slow return means overload, and the last nodes may need several attempts.
    const stragglersMs = Math.min((quietSince - since) / 2, MAX_RETURN_MS);
    const returning = now - quietSince < Math.max(timeoutMs, neededMs, stragglersMs);
    if (!isCrowd && !returning) this.#massReturn = undefined;
    return returning;
  }

  /**
   * No node goes down during a mass return, whatever the row.
   *
   * | | most are suspects | brake | any overdue | outcome |
   * |-|-------------------|-------|-------------|---------|
   * | a | no  | off           | -   | overdue go down |
   * | b | no  | on            | -   | released; overdue go down |
   * | c | yes | off           | no  | nothing to hold yet |
   * | d | yes | off           | yes | engaged; no node goes down |
   * | e | yes | on, not spent | -   | no node goes down |
   * | f | yes | on, spent     | -   | gave up; overdue go down until the release |
   */
  #applyBrake(overdue: number, most: boolean, forMs: number, now: Instant): Sweep["brake"] {
    if (!most) {
      if (this.#brakeSince === undefined) return undefined;
      this.#brakeSince = undefined;
      return "released";
    }
    if (this.#brakeSince === undefined) {
      if (overdue === 0) return undefined;
      this.#brakeSince = now;
      return "engaged";
    }
    return now - this.#brakeSince >= forMs ? "gave-up" : undefined;
  }

  /** Below the timeout, because nodes that were cut off together time out one by one. */
  #suspect(presence: Presence, now: Instant): boolean {
    if (presence.kind === "restarting") return false;
    if (presence.kind !== "connected") return true;
    const silentMs = now - presence.heardAt - presence.allowanceMs;
    return silentMs >= SUSPECT_PERIODS * this.#timing.periodMs;
  }

  /** A leader that pauses again and again still notices a dead node in the end. */
  #deadline(presence: Presence): Instant {
    const usual = this.#usualDeadline(presence);
    const afterPause = this.#resumedAt + this.#timing.unknownMs;
    return Math.max(usual, Math.min(afterPause, usual + MAX_RETURN_MS));
  }

  #usualDeadline(presence: Presence): Instant {
    const { timeoutMs, reconnectMs, unknownMs } = this.#timing;
    if (presence.kind === "connected") return presence.heardAt + timeoutMs + presence.allowanceMs;
    if (presence.kind === "restarting") return presence.until;
    return presence.since + (presence.kind === "broken" ? reconnectMs : unknownMs);
  }

  #bury(nodeId: NodeId): Sweep["down"][number] {
    const kind = this.#nodes.get(nodeId)?.kind ?? "unknown";
    this.#nodes.delete(nodeId);
    return { nodeId, ...FAILURES[kind] };
  }
}
