/** Adopts, creates, replaces and removes the engine's network for each overlay. */

import { isOverlayId } from "../../../../shared/domain/network/engine-names.ts";
import type { Logger } from "../../../../shared/util/logger.ts";
import { EngineClient, EngineError } from "../../../engine/client-driver.ts";
import { cmd } from "../commands/command-text.ts";
import type { NetCommands } from "../commands/commands-driver.ts";
import { nameServersIn } from "../name-servers-driver.ts";
import { bridgeName, NETWORK_LABEL } from "../names.ts";
import {
  type BridgeNetwork,
  type DesiredNetwork,
  DOCKER_NETWORKS,
  type EngineFirewall,
  LIBPOD_NETWORKS,
  type NetworkApi,
  sameNetwork,
  usesNftables,
} from "./engine-network.ts";
import type { OverlayPlan } from "./plan-overlay.ts";

interface ContainerView {
  readonly State?: { readonly Pid?: number };
}

/**
 * A network is "made" if it was just created, and "there" if it already existed. It is "kept" if it
 * differs from the plan, but stays because containers use it.
 */
export type Ensured =
  | { readonly kind: "made" | "there" }
  | { readonly kind: "kept"; readonly subnets: BridgeNetwork["subnets"] }
  | { readonly kind: "refused"; readonly reason: string };

type MadeNetwork = Pick<BridgeNetwork, "id" | "overlayId">;

export class EngineNetworks {
  readonly #client: EngineClient;
  readonly #commands: NetCommands;
  readonly #logger: Logger;
  #usesNftables: boolean | undefined;

  constructor(engine: string, commands: NetCommands, logger: Logger) {
    this.#client = new EngineClient(engine);
    this.#commands = commands;
    this.#logger = logger;
  }

  async #api(signal: AbortSignal): Promise<NetworkApi> {
    return (await this.#client.isPodman(signal)) ? LIBPOD_NETWORKS : DOCKER_NETWORKS;
  }

  close(): void {
    this.#client.close();
  }

  async nameServersOf(pid: number, signal: AbortSignal): Promise<readonly string[]> {
    return (await this.#api(signal)).keepsNameServers ? nameServersIn(pid) : [];
  }

  /**
   * Makes the engine's network match the overlay. A refusal to create it is returned, not thrown.
   */
  async ensure(overlay: OverlayPlan, signal: AbortSignal): Promise<Ensured> {
    this.#usesNftables ??= usesNftables(
      await this.#client.call<EngineFirewall>("GET", "/info", {}, signal),
    );
    const plan = { ...overlay, unfiltered: this.#usesNftables };
    const existing = await this.#inspect(plan.engineName, signal);
    if (existing !== undefined) {
      if (sameNetwork(existing, plan)) return { kind: "there" };
      if (existing.containers.length > 0) {
        this.#logger.warn(
          { network: plan.name },
          "the engine's network differs from the plan, but stays, because containers use it",
        );
        return { kind: "kept", subnets: existing.subnets };
      }
      await this.remove({ id: existing.id, overlayId: plan.id }, signal);
    }
    const ensured = await this.#create(plan, signal);
    if (ensured.kind !== "refused" || !(await this.#client.isPodman(signal))) return ensured;
    if ((await this.#inspect(plan.engineName, signal)) !== undefined) return ensured;
    // A prune has left the bridge of the network, whose address Podman takes for a conflict.
    await this.#commands.ip([cmd`link del ${bridgeName(plan.id)}`], signal);
    return this.#create(plan, signal);
  }

  async #create(plan: DesiredNetwork, signal: AbortSignal): Promise<Ensured> {
    const api = await this.#api(signal);
    try {
      await this.#client.call("POST", api.createPath, { body: api.body(plan) }, signal);
      return { kind: "made" };
    } catch (error) {
      if (!(error instanceof EngineError)) throw error;
      // Another agent may have been faster; the engine then refuses the subnet.
      if (error.status === 409) return { kind: "there" };
      const other = await this.#inspect(plan.engineName, signal);
      if (other !== undefined && sameNetwork(other, plan)) return { kind: "there" };
      return { kind: "refused", reason: error.message };
    }
  }

  async list(signal: AbortSignal): Promise<readonly MadeNetwork[]> {
    const query = { filters: JSON.stringify({ label: [NETWORK_LABEL] }) };
    const found = await this.#client.call<readonly unknown[]>(
      "GET",
      "/networks",
      { query },
      signal,
    );
    return found.map(DOCKER_NETWORKS.read).filter(({ overlayId }) => isOverlayId(overlayId));
  }

  /** Returns false if containers still use the network. */
  async remove({ id, overlayId }: MadeNetwork, signal: AbortSignal): Promise<boolean> {
    try {
      await this.#client.call("DELETE", `/networks/${encodeURIComponent(id)}`, {}, signal);
    } catch (error) {
      if (!(error instanceof EngineError)) throw error;
      if (error.status !== 404) return false;
    }
    // Podman leaves a bridge that it didn't make, or that has our VXLAN device in it.
    await this.#commands.ip([cmd`link del ${bridgeName(overlayId)}`], signal);
    return true;
  }

  async removeFromAll(network: MadeNetwork, signal: AbortSignal): Promise<void> {
    const path = `/networks/${encodeURIComponent(network.id)}/disconnect`;
    const containers = (await this.#inspect(network.id, signal))?.containers ?? [];
    for (const { id: Container } of containers) {
      try {
        const body = { Container, Force: true };
        await this.#client.call("POST", path, { body }, signal);
      } catch (error) {
        // The engine refuses if the container has ended meanwhile.
        if (!(error instanceof EngineError)) throw error;
        this.#logger.debug(
          { container: Container, err: error.message },
          "could not disconnect a container",
        );
      }
    }
    await this.remove(network, signal);
  }

  async containers(
    plan: OverlayPlan,
    signal: AbortSignal,
  ): Promise<readonly { readonly pid: number; readonly addresses: readonly string[] }[]> {
    const network = await this.#inspect(plan.engineName, signal);
    const found: { readonly pid: number; readonly addresses: readonly string[] }[] = [];
    for (const { id, addresses } of network?.containers ?? []) {
      const path = `/containers/${encodeURIComponent(id)}/json`;
      const pid = (await this.#getIfAny<ContainerView>(path, signal))?.State?.Pid ?? 0;
      if (pid > 0) found.push({ pid, addresses });
    }
    return found;
  }

  async #inspect(name: string, signal: AbortSignal): Promise<BridgeNetwork | undefined> {
    const api = await this.#api(signal);
    const document = await this.#getIfAny<object>(api.inspectPath(name), signal);
    return document && api.read(document);
  }

  async #getIfAny<T>(path: string, signal: AbortSignal): Promise<T | undefined> {
    try {
      return await this.#client.call<T>("GET", path, {}, signal);
    } catch (error) {
      if (error instanceof EngineError && error.status === 404) return undefined;
      throw error;
    }
  }
}
