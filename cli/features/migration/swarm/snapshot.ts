/** What a Docker Swarm's manager tells about the Swarm, with the API's field names. */

import type {
  ApiFile,
  ApiNetwork,
  ApiNode,
  ApiService,
  ApiSwarm,
  ApiTask,
  ApiVolume,
} from "../../../../shared/domain/api/api-types.ts";
import { STACK_LABEL } from "../../../../shared/domain/labels/service-labels.ts";
import type {
  ConfigSpec,
  HealthConfig,
  Mount,
  ServiceSpec,
} from "../../../../shared/domain/spec.ts";
import { isTerminal, type TaskState } from "../../../../shared/domain/task-state.ts";
import { isJob as isJobSpec } from "../../../api/api-verdict.ts";
import { withoutKeptVolumes } from "../move/kept-volumes.ts";

export interface SwarmService extends ApiService {
  readonly Spec: ServiceSpec & { readonly Name: string };
}

/** What a service's image adds to its spec. */
export interface ImageFacts {
  /** The paths of the image's `VOLUME` lines. */
  readonly volumes: readonly string[];
  readonly healthcheck: HealthConfig | undefined;
}

export interface SwarmSnapshot {
  readonly cluster: Omit<ApiSwarm, "JoinTokens">;
  /** The manager that answered. `dataRoot` is its engine's folder, such as /var/lib/docker. */
  readonly manager: { readonly nodeId: string; readonly dataRoot: string };
  /** Nodes are sorted by host name, and other objects by name. */
  readonly nodes: readonly ApiNode[];
  /** This includes the services that run a plugin instead of a container. */
  readonly services: readonly SwarmService[];
  readonly tasks: readonly ApiTask[];
  /** One for each container of `docker run` that is on an attachable network. */
  readonly attachments: readonly ApiTask[];
  /** This includes ingress, and `host` and `bridge` if a service uses them. */
  readonly networks: readonly ApiNetwork[];
  /** The subnets of the networks of the manager's engine: the Swarm's and its own, not Skep's. */
  readonly engineSubnets: readonly string[];
  readonly configs: readonly ApiFile<ConfigSpec>[];
  readonly secrets: readonly ApiFile[];
  /** The cluster's volumes, and the local ones of the manager that answered. */
  readonly volumes: readonly ApiVolume[];
  /** By the service's id. A service is missing if no engine that was asked knows its image. */
  readonly images: Readonly<Record<string, ImageFacts>>;
}

export function stackOf({ Spec }: Pick<ApiService, "Spec">): string | undefined {
  return Spec.Labels?.[STACK_LABEL];
}

export function hostnameOf(node: ApiNode): string {
  return node.Description?.Hostname ?? node.ID;
}

export function isJob({ Spec }: SwarmService): boolean {
  return isJobSpec(Spec);
}

/** True for the engines' own networks, which each node has under these names. */
export function isPredefined({ Name }: Pick<ApiNetwork, "Name">): boolean {
  return Name === "host" || Name === "bridge";
}

/** The networks that the spec names. Clients before API 1.25 wrote them beside the template. */
export function networksOf(swarm: SwarmSnapshot, { Spec }: SwarmService): readonly ApiNetwork[] {
  const attached = Spec.TaskTemplate?.Networks?.length ? Spec.TaskTemplate.Networks : Spec.Networks;
  return (attached ?? []).flatMap(
    ({ Target }) => swarm.networks.find(({ Id, Name }) => Id === Target || Name === Target) ?? [],
  );
}

/** As the user wrote them: a service that went back names the volumes that were anonymous. */
export function mountsOf({ Spec }: Pick<ApiService, "Spec">): readonly Mount[] {
  return withoutKeptVolumes(Spec).TaskTemplate?.ContainerSpec?.Mounts ?? [];
}

export function isEngineSocket(path: string): boolean {
  return path === "/var/run/docker.sock" || path === "/run/docker.sock";
}

/** True if the task has a container that may run, or will get one. */
export function isLive({ Status }: ApiTask): boolean {
  return !isTerminal(Status.State as TaskState);
}

export function liveTasksOf(
  { tasks }: Pick<SwarmSnapshot, "tasks">,
  { ID }: SwarmService,
): readonly ApiTask[] {
  return tasks.filter((task) => task.ServiceID === ID && isLive(task));
}
