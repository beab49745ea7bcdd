/** Has the homes measure volumes for `skep plan`. Nothing of this is stored. */

import type { SizeReport } from "../../../shared/features/volume-moves/move-report.ts";
import {
  type TransferOrder,
  transferKey,
} from "../../../shared/features/volume-moves/transfer-topic.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { ReadTx } from "../../store/types.ts";
import { binds } from "../../volumes/home.ts";
import type { MoveReports } from "./facts.ts";
import type { Addressed } from "./orders.ts";
import { agentObstacle } from "./target.ts";

/** A measurement ends when no client has asked for it for this long. */
const ABANDONED_MS = 10_000;

export class Measurements {
  readonly #open = new Map<string, Addressed<TransferOrder> & { readonly until: Instant }>();
  readonly #reports: MoveReports["transfers"];
  readonly #newId: () => string;

  constructor(reports: MoveReports["transfers"], newId: () => string) {
    this.#reports = reports;
    this.#newId = newId;
  }

  /** The first call starts a measurement, and the call that gets its result ends it. */
  ask(tx: ReadTx, name: string, now: Instant): SizeReport {
    const home = tx.get("volumeHome", name);
    const node = binds(home) && !name.includes("/") ? tx.get("node", home.nodeId) : undefined;
    if (home === undefined || node === undefined)
      return { Error: "it is not a volume that Skep keeps on one node" };
    const obstacle = agentObstacle(node);
    if (obstacle !== undefined) return { Error: obstacle };
    const transferId = `${this.#newId()}-size`;
    const open = this.#open.get(name) ?? {
      nodeId: node.id,
      hostname: home.hostname,
      key: transferKey(transferId, "source"),
      order: { action: "measure", transferId, volume: name, identity: home.identity },
    };
    const report = this.#reports.reportsOf(open.nodeId)?.get(open.key);
    if (report === undefined || report.state === "working") {
      this.#open.set(name, { ...open, until: now + ABANDONED_MS });
      return {};
    }
    this.#open.delete(name);
    if (report.state === "done") return { Bytes: report.bytes ?? 0 };
    return { Error: `${open.hostname}: ${report.message}` };
  }

  orders(now: Instant): readonly (Addressed<TransferOrder> & { readonly until: Instant })[] {
    for (const [name, { until }] of this.#open) if (until <= now) this.#open.delete(name);
    return [...this.#open.values()];
  }
}
