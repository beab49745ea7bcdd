/** Tells `Liveness` what the leader hears of its nodes, and writes the states that follow. */
import type { Node } from "../../shared/domain/objects.ts";
import type { Clock } from "../../shared/util/clock.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { Store } from "../store/types.ts";
import { ownNode, type ViewOptions } from "./agent-view.ts";
import { Liveness, RunningTime } from "./liveness.ts";
import { restarting, shutDown } from "./node-writes.ts";
import type { ReportLoop } from "./report-loop.ts";
import { furtherWait, type Wait, waitAfterMove, waitForUpgrade } from "./stranded.ts";
import { type Timing, timingIn } from "./timing.ts";

export interface NodeWatchOptions extends ViewOptions {
  readonly store: Store;
  readonly reports: ReportLoop;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly advertiseAddr?: string;
}

interface Session {
  readonly nodeId: NodeId;
  readonly id: string;
}

export const SWEEP_MS = 250;
const UNKNOWN_MESSAGE = 'Node moved to "unknown" state due to leadership change in cluster';

export class NodeWatch {
  readonly #options: NodeWatchOptions;
  readonly #time: RunningTime;
  readonly #liveness: Liveness;
  #timing: Timing;

  constructor(options: NodeWatchOptions) {
    this.#options = options;
    this.#time = new RunningTime(options.clock.now(), 2 * SWEEP_MS);
    this.#timing = options.store.view((tx) => timingIn(tx));
    this.#liveness = new Liveness(this.#timing, ownNode(options)?.id);
  }

  get timing(): Timing {
    return this.#timing;
  }

  /** Returns true if the heartbeat period has changed. */
  retime(): boolean {
    const timing = this.#options.store.view((tx) => timingIn(tx));
    if (timing.periodMs === this.#timing.periodMs) return false;
    this.#timing = timing;
    this.#liveness.retime(timing);
    return true;
  }

  /** @param nodes are those that are not down when the term begins */
  lead(nodes: readonly Node[]): void {
    const { store, clock, advertiseAddr } = this.#options;
    const now = this.#now();
    this.#liveness.lead(
      nodes.map(({ id }) => id),
      now,
    );
    for (const { id, status, awaitedUntilMs = 0 } of nodes) {
      if (status.state !== "disconnected") continue;
      this.#liveness.restarts(id, awaitedUntilMs - clock.now(), now);
    }
    const own = ownNode(this.#options);
    const wait = store.view((tx) => waitAfterMove(tx, own, advertiseAddr, clock.now()));
    for (const { id } of nodes) if (wait !== undefined && id !== own?.id) this.#await(id, wait);
  }

  connected({ nodeId, id }: Session): void {
    this.#liveness.connect(nodeId, id, this.#now());
  }

  heard({ nodeId, id }: Session): void {
    this.#liveness.heard(nodeId, id, this.#now());
  }

  paused({ nodeId, id }: Session, forMs: number): void {
    this.#liveness.paused(nodeId, id, forMs);
  }

  disconnected({ nodeId, id }: Session): void {
    this.#liveness.disconnect(nodeId, id, this.#now());
  }

  stops(nodeId: NodeId, tasksRunOn: boolean): void {
    const { reports, clock } = this.#options;
    const { restartMs } = this.#timing;
    if (tasksRunOn) this.#liveness.restarts(nodeId, restartMs, this.#now());
    else this.#liveness.forget(nodeId);
    const at = clock.now();
    reports.node(nodeId, { state: tasksRunOn ? restarting(at, restartMs) : shutDown(at) });
  }

  tooOld(node: Node, version: string): void {
    const { reports, clock } = this.#options;
    const { restartMs } = this.#timing;
    if (node.status.state !== "down") this.#liveness.restarts(node.id, restartMs, this.#now());
    const update = waitForUpgrade(node, version, clock.now(), restartMs);
    if (update !== undefined) reports.node(node.id, update);
  }

  forget(nodeId: NodeId): void {
    this.#liveness.forget(nodeId);
  }

  /** @param onSilent gets each node whose time is up, also one that is awaited for longer */
  sweep(onSilent: (nodeId: NodeId, message: string) => void): void {
    const { store, reports, logger, clock } = this.#options;
    const { down, unknown, brake, suspects: nodes } = this.#liveness.sweep(this.#now());
    if (brake === "engaged") {
      logger.warn({ nodes }, "most nodes went silent at once: waiting before they count as down");
    } else if (brake === "released") logger.info({ nodes }, "most nodes answer again");
    else if (brake === "gave-up" && down.length > 0) {
      logger.warn({ nodes: down.length }, "most nodes stay silent: they count as down now");
    }
    const at = clock.now();
    for (const nodeId of unknown) {
      reports.node(nodeId, { state: { state: "unknown", message: UNKNOWN_MESSAGE, at } });
    }
    for (const { nodeId, ...why } of down) {
      const { message } = why;
      const own = ownNode(this.#options);
      const wait = store.view((tx) => furtherWait(tx, own, tx.get("node", nodeId), at));
      if (wait === undefined) {
        logger.info({ node: nodeId, message }, "node is down");
        reports.node(nodeId, { state: { state: "down", ...why, at } });
      } else this.#await(nodeId, wait);
      onSilent(nodeId, message);
    }
  }

  #await(nodeId: NodeId, wait: Wait): void {
    this.#liveness.restarts(nodeId, wait.awaitedUntilMs - wait.at, this.#now());
    this.#options.reports.node(nodeId, { state: wait });
  }

  #now(): number {
    const wall = this.#options.clock.now();
    const wasBusy = this.#time.gapMs(wall) > SWEEP_MS + this.#timing.periodMs;
    const now = this.#time.at(wall);
    if (wasBusy) this.#liveness.resume(now);
    return now;
  }
}
