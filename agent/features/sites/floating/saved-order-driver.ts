/** Keeps the order on disk, so that an edge takes part after a reboot without managers. */
import { rm } from "node:fs/promises";
import { readFileIfAny, writeFileAtomic } from "../../../../shared/node/atomic-file.ts";
import { clearFailures, noteLeftOut } from "../../../../shared/node/loop-health.ts";
import { SerialQueue } from "../../../../shared/node/slots.ts";
import { anything, conform, object, string } from "../../../../shared/util/document.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { Logger } from "../../../../shared/util/logger.ts";
import { type Order, parseOrder } from "./order.ts";

const SAVING = { name: "saving the floating addresses" };
const SAVED = object({ clusterId: string, order: anything });

export class SavedOrder {
  readonly #file: string;
  readonly #clusterId: string;
  readonly #logger: Logger;
  readonly #writes = new SerialQueue();

  constructor(file: string, clusterId: string, logger: Logger) {
    this.#file = file;
    this.#clusterId = clusterId;
    this.#logger = logger;
  }

  /** Undefined if this cluster has saved none, or the file is damaged. */
  async read(): Promise<Order | undefined> {
    const file = this.#file;
    try {
      const saved = conform(JSON.parse((await readFileIfAny(file)) ?? "{}"), SAVED, "");
      return saved.clusterId === this.#clusterId ? parseOrder(saved.order) : undefined;
    } catch (error) {
      this.#logger.warn(
        { file, err: messageOf(error) },
        "cannot read the floating addresses, so the edge waits for the managers",
      );
      return undefined;
    }
  }

  /** Without an order, it removes the file. */
  async write(order: Order | undefined): Promise<void> {
    const file = this.#file;
    const text = JSON.stringify({ clusterId: this.#clusterId, order });
    try {
      await this.#writes.run(() =>
        order === undefined ? rm(file, { force: true }) : writeFileAtomic(file, text, 0o600),
      );
      clearFailures(SAVING);
    } catch (error) {
      noteLeftOut(SAVING, error);
      this.#logger.error({ file, err: messageOf(error) }, "cannot save the addresses");
    }
  }

  flush(): Promise<void> {
    return this.#writes.run(async () => {});
  }
}
