/** A node's mirrors in this process, and the leader's part in their topic. */
import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { Mirrors } from "../../../agent/features/volume-backups/mirror/mirrors-loop.ts";
import { ProcessVolumes } from "../../../agent/runtime/process/volumes-driver.ts";
import { systemClock } from "../../../shared/node/clock.ts";
import { silentLogger } from "../../../shared/util/logger.ts";

/** Its timers run 50 times as fast. */
const clock = { ...systemClock, after: (ms, run) => systemClock.after(ms / 50, run) };

export class MirrorNode {
  readonly mirrors: Mirrors;
  readonly reports = new Map<string, { reason: string }>();
  readonly #place: string;
  readonly #life = new AbortController();
  #onOrders: (orders: Map<string, object>) => void;

  /** The leader wants the mirror of the volume `data` kept. */
  constructor(dataRoot: string) {
    this.#place = join(dataRoot, "skep-mirrors");
    const follow = (_topic, onOrders) => {
      this.#onOrders = onOrders;
      return {
        report: (key, row) => (row ? this.reports.set(key, row) : this.reports.delete(key)),
      };
    };
    this.mirrors = new Mirrors({
      config: { dataRoot },
      runtime: { name: "process", volumes: new ProcessVolumes(dataRoot, async () => false) },
      session: { topics: { follow } },
      clock,
      logger: silentLogger,
      signal: this.#life.signal,
    });
    this.order("data");
    void this.mirrors.run();
    onTestFinished(() => this.crash());
  }

  order(...volumes: readonly string[]): void {
    this.#onOrders(new Map(volumes.map((name) => [name, {}])));
  }

  /** Ends the node's loop, and leaves the disk as it is. */
  crash(): void {
    this.#life.abort();
  }

  folders(): readonly string[] {
    const names = existsSync(this.#place) ? readdirSync(this.#place) : [];
    return names.map((name) => join(this.#place, name));
  }
}
