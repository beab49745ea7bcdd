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

const CREATE_PATH = "/networks/create";
/** These options make a network the default bridge itself. */
const IDENTITY_OPTION = /^com\.docker\.network\.bridge\.(?:name|default_bridge)$/;

export class NodeLocalNetworks {
  readonly #client: Pick<EngineClient, "call" | "isPodman">;
  /** By the engine's name. */
  readonly #users = new Map<string, Set<TaskId>>();
  /** Engines before Docker 25 answer two requests at once with two networks of one name. */
  readonly #turn = new Slots(1);

  constructor(client: Pick<EngineClient, "call" | "isPodman">) {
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
      const plain = { ...spec, Name: name, CheckDuplicate: true };
      try {
        if (spec.Name === STACK_BRIDGE.Name) await this.#createStackBridge(plain, signal);
        else await this.#create(CREATE_PATH, plain, signal);
      } catch (error) {
        if (!(error instanceof EngineError)) throw error;
        throw asRejection(new EngineError(error.status, `network ${spec.Name}: ${error.message}`));
      }
    }
  }

  async #create(path: string, body: object, signal: AbortSignal): Promise<void> {
    // 409: it exists.
    const request = { body, expected: [409] };
    await this.#turn.run(signal, () => this.#client.call("POST", path, request, signal));
  }

  /**
   * dockerd applies `--mtu`, `--ip`, `--icc`, `--ip-masq` and `--ipv6` to its default bridge alone.
   * Podman keeps a bridge apart from its default one only if its own API is told so.
   */
  async #createStackBridge(plain: { readonly Name: string }, signal: AbortSignal): Promise<void> {
    const [path, request] = ["/networks/bridge", { expected: [404] }];
    const usual = await this.#client.call<EngineNetwork | undefined>("GET", path, request, signal);
    const all = Object.entries(usual?.Options ?? {});
    const Options = Object.fromEntries(all.filter(([name]) => !IDENTITY_OPTION.test(name)));
    const hasIpv6 = usual?.EnableIPv6 === true;
    if (await this.#client.isPodman(signal)) {
      const options = { ...Options, isolate: "strict" };
      const body = { name: plain.Name, ipv6_enabled: hasIpv6, options };
      return this.#create(`/libpod${CREATE_PATH}`, body, signal);
    }
    const create = (EnableIPv6: boolean): Promise<void> =>
      this.#create(CREATE_PATH, { ...plain, Options, EnableIPv6 }, signal);
    return create(hasIpv6).catch((error: unknown) => {
      // Docker before 27 has no IPv6 subnet to give, unless its pools name some.
      if (!hasIpv6 || !(error instanceof EngineError)) throw error;
      return create(false);
    });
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
