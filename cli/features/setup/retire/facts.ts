/** What `skep node retire` knows of the cluster when it decides. */

import type {
  ApiMount,
  ApiNode,
  ApiService,
  ApiTask,
  ApiVolume,
} from "../../../../shared/domain/api/api-types.ts";
import type { PlannedService } from "../../../../shared/domain/api/plan-report.ts";
import type { VolumeReport } from "../../../../shared/domain/api/volume-report.ts";
import type { Mount } from "../../../../shared/domain/spec.ts";
import type { HttpReport } from "../../../../shared/features/sites/http-report.ts";
import type { FolderRepository } from "../../../../shared/features/volume-backups/backup-report.ts";
import type { CopyReport } from "../../../../shared/features/volume-copies/copy-report.ts";
import type { MoveReport } from "../../../../shared/features/volume-moves/move-report.ts";
import { isReady } from "../nodes.ts";

/** What the managers know without asking the node. */
export interface ClusterFacts {
  readonly node: ApiNode;
  readonly others: readonly ApiNode[];
  /** The id of the manager that this command talks to. */
  readonly selfId: string;
  readonly services: readonly ApiService[];
  /** Of all nodes, with those that have ended. */
  readonly tasks: readonly ApiTask[];
  readonly volumes: readonly VolumeReport[];
  readonly http: Pick<HttpReport, "Routes" | "Edges">;
}

/** What is stored on the node. */
export interface Holdings {
  readonly copies: readonly NodeCopy[];
  readonly repositories: readonly FolderRepository[];
  readonly engineVolumes: readonly ApiVolume[];
  /** The mounts of the running tasks' containers, by task id. */
  readonly mounts: ReadonlyMap<string, readonly ApiMount[]>;
  /** Images built on the node that services run without a digest, with the nodes that have them too. */
  readonly builtImages: ReadonlyMap<string, readonly string[]>;
  /** The node keeps these images for the cluster, and the manager that answers lacks them. */
  readonly keptImages: readonly string[];
}

export interface NodeCopy extends CopyReport {
  readonly Volume: string;
}

/** What the moves and the drain did to a copy of the cluster. */
export interface Rehearsal {
  readonly moves: readonly MoveReport[];
  /** Why volumes can't move. */
  readonly refusals: readonly string[];
  readonly services: readonly PlannedService[];
}

/** Another node with the same engine has the node's volumes, folders and images too. */
export function hasTwin({ node, others }: ClusterFacts): boolean {
  const machine = node.SkepMachine;
  return !!machine && others.some((other) => isReady(other) && other.SkepMachine === machine);
}

/** The volumes and folders whose home is the node. */
export function homesOn(facts: ClusterFacts): readonly VolumeReport[] {
  return hasTwin(facts) ? [] : facts.volumes.filter(({ NodeID }) => NodeID === facts.node.ID);
}

export function isFolder({ Homes }: VolumeReport): boolean {
  return Homes !== undefined;
}

export function tasksOn({ tasks, node }: ClusterFacts): readonly ApiTask[] {
  return tasks.filter(({ NodeID }) => NodeID === node.ID);
}

/** The services that have or had a task on the node. */
export function servicesOn(facts: ClusterFacts): readonly ApiService[] {
  const ids = new Set(tasksOn(facts).map(({ ServiceID }) => ServiceID));
  return facts.services.filter(({ ID }) => ids.has(ID));
}

/** The services that mount one of these volumes, wherever its home is. */
export function usersOf(facts: ClusterFacts, volumes: readonly string[]): readonly ApiService[] {
  const names = facts.volumes.flatMap(({ Name, Services }) =>
    volumes.includes(Name) ? Services : [],
  );
  return facts.services.filter(({ Spec }) => names.includes(Spec.Name ?? ""));
}

/** The mounts of the service's spec, and of its tasks on the node, which may have an earlier one. */
export function mountsOf(facts: ClusterFacts, { ID, Spec }: ApiService): readonly Mount[] {
  const own = tasksOn(facts).filter(({ ServiceID }) => ServiceID === ID);
  const specs = [Spec.TaskTemplate, ...own.map((task) => task.Spec)];
  return specs.flatMap((spec) => spec?.ContainerSpec?.Mounts ?? []);
}

/** What a node without an engine has, as far as its running tasks tell. */
export function mountedVolumes(facts: ClusterFacts): readonly ApiVolume[] {
  return tasksOn(facts)
    .filter(isRunning)
    .flatMap(({ Spec }) => Spec?.ContainerSpec?.Mounts ?? [])
    .flatMap(({ Type, Source = "" }) => {
      // A template's home has the expanded name.
      const isNamed = Type === "volume" && Source !== "" && !Source.includes("{{");
      return isNamed ? { Name: Source, Driver: "local" } : [];
    });
}

export function isRunning({ Status }: ApiTask): boolean {
  return Status.State === "running";
}
