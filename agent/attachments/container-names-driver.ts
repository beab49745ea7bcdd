/**
 * Tells the managers the names of attached containers. The engine chooses a container's id, and
 * maybe its name, after the attachment; a rename or a stop changes the names again. This runs
 * beside the attachments' passes, which must go on while the managers are away.
 */

import { Reconciler } from "../../shared/node/reconciler.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import type { LoopPorts } from "../../shared/util/loop-ports.ts";
import type { EngineClient } from "../engine/client-driver.ts";
import type { NetworkModel } from "../network/model.ts";
import { containerNames, type InspectedContainer } from "./container-names.ts";
import type { ListedContainer, Match } from "./plan-attachments.ts";

export interface ContainerNamesOptions extends LoopPorts {
  readonly client: Pick<EngineClient, "call">;
  readonly model: Pick<NetworkModel, "membersOf">;
  readonly tell: (
    taskId: TaskId,
    names: readonly string[],
    signal: AbortSignal,
  ) => Promise<unknown>;
}

const RETRY_MS = 2_000;

export class ContainerNames {
  readonly #options: ContainerNamesOptions;
  readonly #reconciler: Reconciler;
  #matches: readonly Match[] = [];
  /** Holds the names last sent for each attachment, and the container's state at that time. */
  readonly #told = new Map<TaskId, { readonly state: string; readonly names: string }>();

  constructor(options: ContainerNamesOptions) {
    this.#options = options;
    const { clock, logger, signal } = options;
    this.#reconciler = new Reconciler({
      loop: { name: "naming attached containers" },
      clock,
      signal,
      pass: () => this.#pass(),
      onFailure: (error) => logger.debug({ err: messageOf(error) }, "could not name a container"),
      retryMs: RETRY_MS,
    });
  }

  keep(matches: readonly Match[]): void {
    this.#matches = matches;
    this.#reconciler.wake();
  }

  async #pass(): Promise<null> {
    const matches = this.#matches;
    const attached = new Set(matches.map(({ taskId }) => taskId));
    for (const taskId of this.#told.keys()) if (!attached.has(taskId)) this.#told.delete(taskId);
    for (const { taskId, container, possible } of matches) {
      // Podman doesn't report a stopped container's address.
      const hasStopped = container === undefined && possible && this.#told.has(taskId);
      if (hasStopped) await this.#tell(taskId, "stopped", []);
      else if (container !== undefined) await this.#name(taskId, container);
    }
    return null;
  }

  async #name(taskId: TaskId, { Id, Names, State }: ListedContainer): Promise<void> {
    const { client, model, signal } = this.#options;
    const [member] = model.membersOf(taskId);
    const state = JSON.stringify([Id, Names, State]);
    if (member === undefined || this.#told.get(taskId)?.state === state) return;
    const path = `/containers/${Id}/json`;
    const request = { expected: [404] };
    const found = await client.call<InspectedContainer | undefined>("GET", path, request, signal);
    if (found) await this.#tell(taskId, state, containerNames(found, member.networkId));
  }

  async #tell(taskId: TaskId, state: string, names: readonly string[]): Promise<void> {
    const { model, tell, logger, signal } = this.#options;
    const [member] = model.membersOf(taskId);
    // The model may not have our last change yet.
    const known = this.#told.get(taskId)?.names ?? member?.aliases.join();
    try {
      if (names.join() !== known) await tell(taskId, names, signal);
    } catch (error) {
      const code = error instanceof ClusterError ? error.code : undefined;
      if (code !== "INVALID_ARGUMENT") throw error;
      logger.warn({ taskId, err: messageOf(error) }, "the managers refuse a container's names");
    }
    this.#told.set(taskId, { state, names: names.join() });
  }
}
