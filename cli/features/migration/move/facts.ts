/** What the two clusters and the engines say about one group. Each step is decided on this alone. */

import type {
  ApiMount,
  ApiNode,
  ApiTask,
  ApiVolume,
} from "../../../../shared/domain/api/api-types.ts";
import type { VolumeReport } from "../../../../shared/domain/api/volume-report.ts";
import type { Migration } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import type { Way } from "../swarm/choice.ts";
import { isLive } from "../swarm/snapshot.ts";

export type ClusterName = "swarm" | "skep";

export const TITLES: Readonly<Record<ClusterName, string>> = { swarm: "the Swarm", skep: "Skep" };

/** A service in one of the two clusters. */
export interface Side {
  readonly id: string;
  readonly version: number;
  readonly spec: ServiceSpec;
  readonly tasks: readonly ApiTask[];
  /** Failures before this time belong to an earlier start. */
  readonly updatedAt?: string | undefined;
}

export interface Member {
  readonly name: string;
  /** How the service would move now. Once it is on its way, `migration.way` counts. */
  readonly choice: Way;
  readonly swarm: Side & {
    readonly isUpdating: boolean;
    /** The published ports, with those that the Swarm chose. */
    readonly chosenPorts?: readonly number[];
  };
  readonly skep: Side;
  readonly migration: Migration;
}

/** As an engine lists it. */
export interface Container {
  readonly Id: string;
  readonly ImageID: string;
  readonly State: string;
  readonly Labels: Readonly<Record<string, string>>;
  readonly Mounts: readonly ApiMount[];
}

export interface NodeFacts {
  /** The node's id in Skep. */
  readonly id: string;
  readonly swarmId: string | undefined;
  readonly hostname: string;
  /** `SkepMachine` of the API. A host name proves nothing, because a cloned machine has it too. */
  readonly machine?: string | undefined;
  /** With a trouble, the two lists are empty. */
  readonly trouble?: string;
  readonly containers: readonly Container[];
  /** The ids of Skep's services whose published ports this node leads to Skep. */
  readonly takenOver: readonly string[];
  /** Read only before a way begins, and before the Swarm starts. */
  readonly engineVolumes?: readonly ApiVolume[];
  /** By name or id. Two images with the same layers and settings have the same text. */
  readonly images?: Readonly<Record<string, string>>;
}

export interface Facts {
  readonly members: readonly Member[];
  readonly nodes: readonly NodeFacts[];
  readonly swarmNodes: readonly ApiNode[];
  /** What `skep volume ls` lists. Read only when `engineVolumes` is. */
  readonly volumes?: readonly VolumeReport[];
  /** The names of both clusters' networks, by id. Read only before a way begins, like `images`. */
  readonly networks?: Readonly<Record<string, string>>;
  /** The specs of Skep's services that can't go back, in any group. Read when `networks` is. */
  readonly onlyInSkep?: readonly ServiceSpec[];
}

export interface PlacedContainer extends Container {
  readonly node: NodeFacts;
}

export const SERVICE_ID_LABEL = "com.docker.swarm.service.id";

function recordOf({ nodes }: Facts, id: string | undefined): NodeFacts | undefined {
  return nodes.find((node) => id !== undefined && (node.id === id || node.swarmId === id));
}

/**
 * A machine that has joined again, as after a restore of the cluster, answers as its new node.
 * @param id the node's id in either cluster
 */
export function nodeOf(facts: Facts, id: string | undefined): NodeFacts | undefined {
  const own = recordOf(facts, id);
  if (own?.trouble === undefined || !own.machine) return own;
  return facts.nodes.find(({ machine, trouble }) => machine === own.machine && !trouble) ?? own;
}

/** False if the task's own node does not answer, so that its state may be outdated. */
export function isReported(facts: Facts, { NodeID }: ApiTask): boolean {
  return recordOf(facts, NodeID)?.trouble === undefined;
}

export function containersWith(facts: Facts, label: string, value: string): PlacedContainer[] {
  return facts.nodes.flatMap((node) =>
    node.containers
      .filter(({ Labels }) => Labels[label] === value)
      .map((one) => ({ ...one, node })),
  );
}

/** In every other state, such as paused or restarting, a container may still write. */
export function mayWrite({ State }: Container): boolean {
  return !["created", "exited", "dead", "removing"].includes(State);
}

/** The tasks that run, or that their cluster is about to start. */
export function wantedTasks({ tasks }: Side): readonly ApiTask[] {
  return tasks.filter((task) => isLive(task) && ["ready", "running"].includes(task.DesiredState));
}

/** True if the service's command is meant to end. */
export function mayComplete({ TaskTemplate }: ServiceSpec): boolean {
  return (TaskTemplate?.RestartPolicy?.Condition ?? "any") !== "any";
}

export function wayOf({ migration, choice }: Member): Way {
  return migration.way ?? choice;
}

export function namesOf(members: readonly Pick<Member, "name">[]): string {
  return members.map(({ name }) => name).join(", ");
}
