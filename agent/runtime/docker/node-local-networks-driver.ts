/**
 * Creates the swarm's node-local networks for their first task, and removes them after the last.
 */
import { Slots } from "../../../shared/node/slots.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import { type EngineClient, EngineError } from "../../engine/client-driver.ts";
import type { NodeLocalNetwork } from "../runtime.ts";
import { engineNameOf } from "./container-plan.ts";
import { asRejection } from "./rejection.ts";

export class NodeLocalNetworks {
  readonly #client: Pick<EngineClient, "call">;
  /** By the engine's name. After a restart of skepd, networks of older tasks stay in the engine. */
  readonly #users = new Map<string, Set<TaskId>>();
  /** Engines before Docker 25 answer two requests at once with two networks of one name. */
  readonly #turn = new Slots(1);

  constructor(client: Pick<EngineClient, "call">) {
    this.#client = client;
  }

  /** @throws TaskRejected */
  async ensure(
    taskId: TaskId,
    networks: readonly NodeLocalNetwork[],
    signal: AbortSignal,
  ): Promise<void> {
    for (const network of networks) {
      const name = engineNameOf(network);
      const users = this.#users.get(name) ?? new Set();
      this.#users.set(name, users.add(taskId));
      const { Scope: _swarm, ...spec } = network.spec;
      const body = { ...spec, Name: name, CheckDuplicate: true };
      try {
        // 409: it exists.
        const request = { body, expected: [409] };
        await this.#turn.run(signal, () =>
          this.#client.call("POST", "/networks/create", request, signal),
        );
      } catch (error) {
        if (!(error instanceof EngineError)) throw error;
        throw asRejection(new EngineError(error.status, `network ${spec.Name}: ${error.message}`));
      }
    }
  }

  async release(taskId: TaskId, signal: AbortSignal): Promise<void> {
    for (const [name, users] of this.#users) {
      if (!users.delete(taskId) || users.size > 0) continue;
      this.#users.delete(name);
      try {
        await this.#turn.run(signal, () =>
          this.#client.call("DELETE", `/networks/${name}`, {}, signal),
        );
      } catch (error) {
        // Removed, or still in use.
        if (!(error instanceof EngineError) || error.status >= 500) throw error;
      }
    }
  }
}
