/**
 * Applies the managers' network states to the model, the disk and the kernel, and reports the
 * version in force.
 */
import type { skep } from "../../proto/messages.ts";
import type { Loop } from "../../shared/domain/nodes/failing-loop.ts";
import { clearFailures, noteLeftOut } from "../../shared/node/loop-health.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { decodeNetworkState } from "./decode-state.ts";
import type { NetworkModel, NetworkUpdate } from "./model.ts";
import type { NodeNetwork } from "./network.ts";
import type { FileNetworkDb } from "./network-db-driver.ts";
import { type LeftOut, parseUpdate, type Unchecked } from "./parse-rows.ts";
import { StopHolds } from "./stop-holds.ts";

type NetworkState = skep.v1.NetworkState.$Properties;
type Acknowledge = (ack: skep.v1.NetworkAck.$Properties) => void;

export interface NetworkLoopOptions {
  readonly model: NetworkModel;
  readonly network: Pick<NodeNetwork, "apply">;
  readonly db?: FileNetworkDb;
  readonly logger: Logger;
}

const READING: Loop = { name: "reading the managers' networks" };
const MOST_WARNINGS = 1_000;

export class NetworkLoop {
  readonly #options: NetworkLoopOptions;
  /** Parts of an incomplete version. */
  #parts: NetworkState[] = [];
  readonly #leftOut = new Map<string, string>();
  readonly #warned = new Set<string>();
  readonly #holds = new StopHolds((id) => this.#acknowledge?.({ releasedTasks: [id] }));
  #session = 0;
  /** Undefined between sessions. */
  #acknowledge: Acknowledge | undefined;

  constructor(options: NetworkLoopOptions) {
    this.#options = options;
  }

  /** Restores the last known networks, since managers may be away. */
  async start(): Promise<void> {
    const saved = (await this.#options.db?.load()) ?? [];
    for (const update of saved) this.#force(this.#check(update), () => {});
  }

  /** @param acknowledge called when the kernel has the version, and when a hold ends */
  receive(state: NetworkState, acknowledge: Acknowledge): void {
    this.#acknowledge = acknowledge;
    this.#parts.push(state);
    if (state.more === true) return;
    const update = this.#check(decodeNetworkState(this.#parts));
    this.#parts = [];
    this.#options.db?.save(update, () => this.#options.model.snapshot());
    const session = this.#session;
    this.#force(update, () => {
      if (session !== this.#session) return;
      acknowledge({ version: state.version ?? 0, heldTasks: this.#holds.takeUntold() });
    });
  }

  holdStop(taskId: TaskId): () => void {
    return this.#holds.hold(taskId);
  }

  /** The next session begins with a complete state. */
  reset(): void {
    this.#session++;
    this.#acknowledge = undefined;
    this.#holds.noteSessionEnd();
    this.#parts = [];
  }

  get leftOut(): readonly LeftOut[] {
    return [...this.#leftOut].map(([row, why]) => ({ row, why }));
  }

  #check(given: Unchecked<NetworkUpdate>): NetworkUpdate {
    const { model, logger } = this.#options;
    const { update, leftOut, told } = parseUpdate(given, (id) => model.network(id));
    if (update.complete) this.#leftOut.clear();
    for (const row of told) this.#leftOut.delete(row);
    for (const { row, why } of leftOut) {
      this.#leftOut.set(row, why);
      if (this.#warned.has(row) || this.#warned.size >= MOST_WARNINGS) continue;
      this.#warned.add(row);
      logger.warn({ row, why }, "networks: skipped a row that cannot be used");
    }
    const [first] = this.#leftOut;
    if (first === undefined) clearFailures(READING);
    else noteLeftOut(READING, `skipped ${first.join(": ")}`);
    return update;
  }

  #force(update: NetworkUpdate, done: () => void): void {
    const { model, network, logger } = this.#options;
    network.apply(model.apply(update)).then(done, (error: unknown) => {
      if (error instanceof Error && error.name === "AbortError") return;
      logger.warn({ err: messageOf(error) }, "could not apply the managers' network state");
    });
  }
}
