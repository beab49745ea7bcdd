/**
 * Creates the swarm's node-local networks for their first task, and removes them after the last.
 */
import {
  parseNodeLocalEngineName,
  STACK_BRIDGE,
} from "../../../shared/domain/network/node-local.ts";
import { Slots } from "../../../shared/node/slots.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import { type EngineClient, EngineError } from "../../engine/client-driver.ts";
import type { EngineNetwork } from "../../engine/engine-types.ts";
import type { NodeLocalNetwork } from "../runtime.ts";
import { engineNameOf } from "./container-plan.ts";
import { asRejection } from "./rejection.ts";

/** These options make a network the default bridge itself. */
const IDENTITY_OPTION = /^com\.docker\.network\.bridge\.(?:name|default_bridge)$/;

export class NodeLocalNetworks {
  readonly #client: Pick<EngineClient, "call">;
  /** By the engine's name. */
  readonly #users = new Map<string, Set<TaskId>>();
  /** Engines before Docker 25 answer two requests at once with two networks of one name. */
  readonly #turn = new Slots(1);

  constructor(client: Pick<EngineClient, "call">) {
    this.#client = client;
  }

  /** Each network holds one of the engine's few subnets, so the tasks of an earlier skepd count too. */
  note(taskId: TaskId, name: string): void {
    if (parseNodeLocalEngineName(name) === undefined) return;
    this.#users.set(name, (this.#users.get(name) ?? new Set<TaskId>()).add(taskId));
  }

  /** @throws TaskRejected */
  async ensure(
    taskId: TaskId,
    networks: readonly NodeLocalNetwork[],
    signal: AbortSignal,
  ): Promise<void> {
    for (const network of networks) {
      const name = engineNameOf(network);
      this.note(taskId, name);
      const { Scope: _swarm, ...spec } = network.spec;
      const inherited = spec.Name === STACK_BRIDGE.Name && (await this.#ofDefaultBridge(signal));
      const body = { ...inherited, ...spec, Name: name, CheckDuplicate: true };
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

  /** dockerd applies `--mtu`, `--ip`, `--icc` and `--ip-masq` to its default bridge alone. */
  async #ofDefaultBridge(signal: AbortSignal): Promise<Pick<EngineNetwork, "Options">> {
    const [path, request] = ["/networks/bridge", { expected: [404] }];
    const bridge = await this.#client.call<EngineNetwork | undefined>("GET", path, request, signal);
    const all = Object.entries(bridge?.Options ?? {});
    return { Options: Object.fromEntries(all.filter(([name]) => !IDENTITY_OPTION.test(name))) };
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
