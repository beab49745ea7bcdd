/**
 * Holds the tasks that the managers assigned to this node, with their specs, secrets and configs.
 */

import type { Config, NodeDescription, Secret, Task } from "../../shared/domain/objects.ts";
import type { ContainerSpec, FileTarget, ServiceSpec } from "../../shared/domain/spec.ts";
import {
  expandPayload,
  expandSpec,
  type TemplateContext,
} from "../../shared/domain/specs/expand-spec.ts";
import { TemplateError } from "../../shared/domain/specs/template.ts";
import { isLaterPart, partsAt } from "../../shared/domain/volumes/packed-folders.ts";
import type { VolumeOwner } from "../../shared/domain/volumes/volume-identity.ts";
import { invariant } from "../../shared/util/errors.ts";
import type { ConfigId, NodeId, SecretId, TaskId } from "../../shared/util/ids.ts";
import type { NodeLocalNetwork, RunnableFile, RunnableTask } from "../runtime/runtime.ts";
import { TaskRejected } from "../runtime/runtime.ts";

export interface AssignedSpec {
  readonly id: string;
  readonly spec: ServiceSpec;
  readonly registryAuth?: Uint8Array;
  readonly networks: readonly NodeLocalNetwork[];
}

/** The owners of teams' volumes, by the indexes of their mounts. */
export type MountOwners = Readonly<Record<number, VolumeOwner>>;

export interface AssignedTask {
  readonly task: Task;
  /** Id of an AssignedSpec; empty for a task with its own spec. */
  readonly specRevision: string;
  readonly volumeOwners?: MountOwners;
  /** See `RunnableTask`. */
  readonly checksEarly?: true;
  readonly isConfined?: true;
  /** The leader knows the image that fits the task's data, so it keeps no image of this node. */
  readonly followsOtherNode?: true;
}

export interface AssignmentChange {
  /** Removes everything that the change does not name. */
  readonly complete: boolean;
  /** See unknown-tasks.ts. */
  readonly keepsUnknownTasks?: boolean;
  readonly specs: readonly AssignedSpec[];
  readonly tasks: readonly AssignedTask[];
  readonly removedTasks: readonly TaskId[];
  readonly secrets: readonly Secret[];
  readonly configs: readonly Config[];
  readonly removedSpecs: readonly string[];
  readonly removedSecrets: readonly SecretId[];
  readonly removedConfigs: readonly ConfigId[];
}

export interface AssignmentOutcome {
  readonly changed: readonly TaskId[];
  readonly gone: readonly TaskId[];
}

export class Assignment {
  readonly tasks: Map<TaskId, AssignedTask> = new Map();
  readonly specs: Map<string, AssignedSpec> = new Map();
  readonly #secrets = new Map<string, Secret>();
  readonly #configs = new Map<string, Config>();

  apply(change: AssignmentChange): AssignmentOutcome {
    const gone = new Set<TaskId>();
    if (change.complete) this.#forgetAllBut(change, gone);
    for (const spec of change.specs) this.specs.set(spec.id, spec);
    for (const secret of change.secrets) this.#secrets.set(secret.id, secret);
    for (const config of change.configs) this.#configs.set(config.id, config);
    for (const assigned of change.tasks) this.tasks.set(assigned.task.id, assigned);
    for (const id of change.removedTasks) if (this.tasks.delete(id)) gone.add(id);
    for (const id of change.removedSpecs) this.specs.delete(id);
    for (const id of change.removedSecrets) this.#secrets.delete(id);
    for (const id of change.removedConfigs) this.#configs.delete(id);
    return { changed: change.tasks.map(({ task }) => task.id), gone: [...gone] };
  }

  #forgetAllBut(change: AssignmentChange, gone: Set<TaskId>): void {
    const kept = new Set(change.tasks.map(({ task }) => task.id));
    for (const id of this.tasks.keys()) if (!kept.has(id)) gone.add(id);
    this.tasks.clear();
    this.specs.clear();
    this.#secrets.clear();
    this.#configs.clear();
  }

  /** Templates are not expanded. */
  specOf(id: TaskId): ServiceSpec | undefined {
    const assigned = this.tasks.get(id);
    if (assigned === undefined) return undefined;
    const own = assigned.task.ownSpec;
    return own !== undefined ? { TaskTemplate: own } : this.specs.get(assigned.specRevision)?.spec;
  }

  /**
   * Builds the runtime's input for this machine.
   * @throws TaskRejected for a permanent error, such as a missing secret
   */
  runnable(id: TaskId, nodeId: NodeId, node: NodeName): RunnableTask {
    const assigned = this.tasks.get(id);
    const written = this.specOf(id);
    invariant(assigned !== undefined, `task ${id} is not assigned`);
    const { task } = assigned;
    if (written === undefined) throw new TaskRejected(`spec ${assigned.specRevision} is missing`);
    const context = contextOf(task, written, nodeId, node);
    const { registryAuth: auth, networks = [] } = this.specs.get(assigned.specRevision) ?? {};
    try {
      const spec = expandSpec(written, context);
      const files = this.#files(spec, context);
      const credentials = auth === undefined ? {} : { registryAuth: auth };
      const own = {
        ...credentials,
        ...(assigned.checksEarly && { checksEarly: assigned.checksEarly }),
        ...(assigned.volumeOwners && { volumeOwners: assigned.volumeOwners }),
      };
      return { task, spec, nodeLocalNetworks: networks, ...own, ...files };
    } catch (error) {
      if (error instanceof Error) throw new TaskRejected(error.message, { cause: error });
      throw error;
    }
  }

  /** Unlike `runnable`, this needs no secrets. It leaves a faulty template to `runnable`, which rejects the task. */
  containerOf(id: TaskId, nodeId: NodeId, node: NodeName): ContainerSpec {
    const task = this.tasks.get(id)?.task;
    const written = this.specOf(id);
    const container = written?.TaskTemplate?.ContainerSpec ?? {};
    if (task === undefined || written === undefined || !container.Mounts?.length) return container;
    try {
      const spec = expandSpec(written, contextOf(task, written, nodeId, node));
      return spec.TaskTemplate?.ContainerSpec ?? {};
    } catch (error) {
      if (error instanceof TemplateError) return {};
      throw error;
    }
  }

  #files(spec: ServiceSpec, context: TemplateContext): Pick<RunnableTask, "secrets" | "configs"> {
    const container = spec.TaskTemplate?.ContainerSpec;
    const secrets = (container?.Secrets ?? []).map((ref) => ({
      object: this.#secrets.get(ref.SecretID ?? ""),
      name: ref.SecretName ?? ref.SecretID ?? "",
      file: ref.File,
    }));
    // A credential spec's config has no file.
    const inFiles = (container?.Configs ?? []).filter(({ File }) => File);
    const configs = inFiles.map((ref) => ({
      object: this.#configs.get(ref.ConfigID ?? ""),
      name: ref.ConfigName ?? ref.ConfigID ?? "",
      file: ref.File,
    }));
    const payloadOf =
      (refs: readonly FileRef[]) =>
      (target: string): string | undefined => {
        const found = refs.find((ref) => (ref.file?.Name ?? ref.name) === target)?.object;
        return found && new TextDecoder().decode(found.data);
      };
    const sources = {
      secret: payloadOf(secrets),
      config: payloadOf(configs),
      env: container?.Env ?? [],
    };
    const expand = (text: string): string => expandPayload(text, context, sources);
    const withLaterParts = (first: RunnableFile): RunnableFile => {
      const parts = partsAt(inFiles, first.target).map(({ File }) => File);
      if (parts.length < 2) return first;
      const refs = parts.flatMap((part) => configs.filter(({ file }) => file === part));
      const data = Buffer.concat(refs.map((ref) => fileOf("config", ref, "/", expand).data));
      return { ...first, data };
    };
    return {
      secrets: secrets.map((ref) => fileOf("secret", ref, "/run/secrets/", expand)),
      configs: configs
        .filter(({ file }) => !isLaterPart(file))
        .map((ref) => withLaterParts(fileOf("config", ref, "/", expand))),
    };
  }
}

function contextOf(
  task: Task,
  written: ServiceSpec,
  nodeId: NodeId,
  node: NodeName,
): TemplateContext {
  const { hostname, os, architecture } = node;
  return {
    service: {
      id: task.serviceId,
      name: written.Name ?? task.serviceName,
      labels: written.Labels ?? {},
    },
    node: { id: nodeId, hostname, os, architecture },
    task: { id: task.id, slot: task.slot },
  };
}

/** What templates may name. */
export type NodeName = Pick<NodeDescription, "hostname" | "os" | "architecture">;

interface FileRef {
  readonly object: Secret | Config | undefined;
  readonly name: string;
  readonly file: FileTarget | undefined;
}

const READ_ONLY_BY_ALL = 0o444;

function fileOf(
  kind: string,
  ref: FileRef,
  folder: string,
  expand: (text: string) => string,
): RunnableFile {
  const { object, file, name } = ref;
  if (object === undefined) throw new TaskRejected(`${kind} ${name} is not available on this node`);
  const target = file?.Name ?? name;
  const templated = object.spec.Templating?.Name === "golang";
  return {
    id: object.id,
    target: target.startsWith("/") ? target : `${folder}${target}`,
    uid: Number(file?.UID ?? 0) || 0,
    gid: Number(file?.GID ?? 0) || 0,
    mode: file?.Mode ?? READ_ONLY_BY_ALL,
    data: templated
      ? new TextEncoder().encode(expand(new TextDecoder().decode(object.data)))
      : object.data,
  };
}
