/** Places a task's secrets and configs so that its container can read them, however it is confined. */
import { existsSync } from "node:fs";
import { engineOptionsOf } from "../../../shared/domain/devices/engine-options.ts";
import type { EngineClient } from "../../engine/client-driver.ts";
import type { EngineContainer, EngineInfo } from "../../engine/engine-types.ts";
import type { TaskFiles } from "../files-driver.ts";
import { type RunnableFile, type RunnableTask, TaskRejected } from "../runtime.ts";
import {
  type Confinement,
  confinementFrom,
  type IdMap,
  idsOfPodman,
  ownedOnHost,
  type PodmanContainer,
} from "./confinement.ts";
import type { PlacedFile } from "./file-mounts.ts";

type Client = Pick<EngineClient, "call" | "isPodman">;

export class ContainerFiles {
  readonly #client: Client;
  readonly #files: Pick<TaskFiles, "place">;
  /** A cache, because the engine starts several programs to answer `/info`. */
  #confinement: Confinement | undefined;

  constructor(client: Client, files: Pick<TaskFiles, "place">) {
    this.#client = client;
    this.#files = files;
  }

  /** The engine may come back with other settings. */
  forgetEngine(): void {
    this.#confinement = undefined;
  }

  async #confinementOf(signal: AbortSignal): Promise<Confinement> {
    this.#confinement ??= confinementFrom(
      await this.#client.call<EngineInfo>("GET", "/info", {}, signal),
    );
    return this.#confinement;
  }

  /** Returns undefined unless the engine maps the containers' ids to others of the host. */
  async rootOnHost(signal: AbortSignal): Promise<Pick<RunnableFile, "uid" | "gid"> | undefined> {
    const { ids } = await this.#confinementOf(signal);
    const file = { id: "", target: "/", uid: 0, gid: 0, mode: 0, data: new Uint8Array() };
    return ids && ownedOnHost(file, ids);
  }

  /** Comes before the container's creation. */
  async place(
    runnable: RunnableTask,
    signal: AbortSignal,
  ): Promise<{ readonly files: readonly PlacedFile[]; readonly labelsFiles: boolean }> {
    if (!hasFiles(runnable)) return { files: [], labelsFiles: false };
    const { ids, labelsFiles } = await this.#confinementOf(signal);
    const owned = withOwners(runnable, hasHostUsers(runnable) ? undefined : ids);
    return { files: await this.#files.place(owned), labelsFiles };
  }

  /** Comes after the creation, because Podman then chooses the ids for `userns = "auto"`. */
  async handOver(runnable: RunnableTask, containerId: string, signal: AbortSignal): Promise<void> {
    if (!hasFiles(runnable) || !(await this.#client.isPodman(signal))) return;
    const path = `/libpod/containers/${containerId}/json`;
    const ids = idsOfPodman(await this.#client.call<PodmanContainer>("GET", path, {}, signal));
    if (ids !== undefined) await this.#files.place(withOwners(runnable, ids));
  }
}

/**
 * The files are lost when the machine reboots between a container's creation and its start. For one
 * of `Binds`, the engine would then mount an empty folder.
 * @throws TaskRejected
 */
export function requireBoundFiles({ HostConfig }: EngineContainer): void {
  for (const bind of HostConfig?.Binds ?? []) {
    const [source = "", target, options = ""] = bind.split(":");
    if (!options.split(",").includes("Z") || existsSync(source)) continue;
    throw new TaskRejected(`starting container failed: the file for ${target} is gone`);
  }
}

function hasFiles({ secrets, configs }: RunnableTask): boolean {
  return secrets.length + configs.length > 0;
}

function hasHostUsers({ spec }: RunnableTask): boolean {
  const { EngineOptions } = spec.TaskTemplate?.ContainerSpec?.FromLabels ?? {};
  return engineOptionsOf(EngineOptions).UsernsMode === "host";
}

function withOwners(runnable: RunnableTask, ids: IdMap | undefined): RunnableTask {
  if (ids === undefined) return runnable;
  return {
    ...runnable,
    secrets: runnable.secrets.map((file) => ownedOnHost(file, ids)),
    configs: runnable.configs.map((file) => ownedOnHost(file, ids)),
  };
}
