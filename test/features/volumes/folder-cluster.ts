/** A cluster whose nodes watch plain folders for their first data. */

import { FirstDataLoop } from "../../../agent/features/volumes/first-data-loop.ts";
import { startTies } from "../../../manager/features/volumes/ties-loop.ts";
import { FIRST_DATA } from "../../../shared/domain/volumes/first-data-topic.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { HandTopics } from "../../lib/hand-topics.ts";
import { VolumeCluster } from "../../lib/volume-cluster.ts";

export const NODES = ["a", "b", "c"];
export const PATH = "/srv/pg";

export class FolderCluster extends VolumeCluster {
  override guard = undefined;
  /** Nodes whose folders have only placeholders. */
  readonly withoutData = new Set<string>();
  /** Nodes that report nothing, as before their upgrade from 0.6.0. */
  readonly older = new Set<string>();
  #topics: HandTopics;
  readonly #watchers = new Map();

  protected override startMore(ports, signal): void {
    this.#topics = new HandTopics();
    startTies({ ...ports, topics: this.#topics.leader }, signal);
  }

  protected override onStep(): void {
    const topic = this.#topics.of(FIRST_DATA);
    for (const id of NODES) {
      const isReady = this.store.view((tx) => tx.get("node", id).status.state === "ready");
      if (!isReady || this.older.has(id) || topic.orders === undefined) {
        topic.reports.delete(id);
        continue;
      }
      const watcher = this.#watchers.get(id) ?? this.#startWatcher(id);
      watcher.onOrders(topic.orders.get(id) ?? new Map());
      topic.reports.set(id, new Map(watcher.reports));
      topic.onChange(id);
    }
  }

  #startWatcher(id: string) {
    const watcher = { reports: new Map(), onOrders: undefined };
    const report = (key, row) =>
      row
        ? watcher.reports.set(key, FIRST_DATA.parseReport(row, key))
        : watcher.reports.delete(key);
    new FirstDataLoop({
      topics: { follow: (_, onOrders) => Object.assign(watcher, { onOrders }) && { report } },
      folderIdentity: this.machine(id).folderIdentity,
      disk: { survey: async () => ({ hasData: !this.withoutData.has(id), size: { files: 0 } }) },
      volumes: this.machine(id).volumes,
      clock: this.clock,
      logger: silentLogger,
    });
    this.#watchers.set(id, watcher);
    return watcher;
  }

  fill(id: string, path = PATH): void {
    this.machine(id).folders.set(path, `filled:${id}`);
  }

  async powerOff(id: string): Promise<void> {
    await this.setState(id, "down");
    this.machine(id).endAll(255);
    await this.run(40);
  }
}
