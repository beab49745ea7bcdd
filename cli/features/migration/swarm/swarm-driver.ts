/** Reads a Docker Swarm through a manager's engine. It sends only GET requests. */

import type { EnginePath } from "../../../../shared/contract/docker.ts";
import type { KnownPath } from "../../../../shared/contract/lookup.ts";
import type {
  ApiInfo,
  ApiNetwork,
  ApiNode,
  ApiService,
  ApiTask,
  ApiVolume,
} from "../../../../shared/domain/api/api-types.ts";
import { overlayOfEngineNetwork } from "../../../../shared/domain/network/engine-names.ts";
import type { HealthConfig } from "../../../../shared/domain/spec.ts";
import { compareNames } from "../../../../shared/util/compare-names.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import type { ApiClient } from "../../../connection/api-client.ts";
import {
  hostnameOf,
  type ImageFacts,
  liveTasksOf,
  type SwarmService,
  type SwarmSnapshot,
} from "./snapshot.ts";

/** Paths have no version, so each engine answers in its newest. */
export type Engine = Pick<ApiClient, "call">;

/** Returns the engine of another node of the Swarm, or undefined if there is no way to it. */
export type EngineOfNode = (node: ApiNode) => Engine | undefined;

export async function readSwarm(
  engine: Engine,
  engineOf: EngineOfNode = () => undefined,
): Promise<SwarmSnapshot> {
  const get = async <Path extends string>(path: KnownPath<"GET", Path>) =>
    withoutNulls(await engine.call<Path, "GET">(path));
  const list = async <Path extends string>(path: KnownPath<"GET", Path>) =>
    (await get<Path>(path)) ?? [];
  const manager = managerOf(await get("/info"));
  // The engine lists only containers' services and tasks unless it is asked for another runtime.
  const runtime = (name: string): string =>
    `filters=${encodeURIComponent(JSON.stringify({ runtime: [name] }))}`;
  const [cluster, nodes, containers, plugins, tasks, attachments] = await Promise.all([
    get("/swarm"),
    list("/nodes"),
    list("/services?status=true"),
    list(`/services?${runtime("plugin")}`),
    list("/tasks"),
    list(`/tasks?${runtime("attachment")}`),
  ]);
  // These come after the services, so that everything that a service names is there.
  const [networks, configs, secrets, { Volumes = [] }] = await Promise.all([
    list("/networks"),
    list("/configs"),
    list("/secrets"),
    engine.call<{ Volumes?: ApiVolume[] }>("/volumes").then(withoutNulls),
  ]);
  const services = sorted([...containers, ...plugins].map(named), ({ Spec }) => Spec.Name);
  const ofSwarm = networks.filter(({ Scope }) => Scope === "swarm");
  for (const id of unlistedNetworks(services, ofSwarm)) ofSwarm.push(await get(`/networks/${id}`));
  const engines = new Map(
    nodes.map((node) => [node.ID, node.ID === manager.nodeId ? engine : engineOf(node)]),
  );
  const images: Record<string, ImageFacts> = {};
  for (const service of containers.map(named)) {
    const facts = await readImage(service, liveTasksOf({ tasks }, service), engine, engines);
    if (facts !== undefined) images[service.ID] = facts;
  }
  // A snapshot may be printed or saved, so it holds no join token.
  const { JoinTokens: _tokens, ...withoutTokens } = cluster;
  return {
    cluster: withoutTokens,
    manager,
    nodes: sorted(nodes, hostnameOf),
    services,
    tasks,
    attachments,
    networks: sorted(ofSwarm, ({ Name }) => Name),
    engineSubnets: networks
      .filter(({ Name }) => overlayOfEngineNetwork(Name) === undefined)
      .flatMap(({ IPAM }) => IPAM?.Config ?? [])
      .flatMap((p) => p.Subnet ?? []),
    configs: sorted(configs, ({ Spec }) => Spec.Name),
    secrets: sorted(secrets, ({ Spec }) => Spec.Name),
    volumes: sorted(Volumes, ({ Name }) => Name),
    images,
  };
}

function managerOf({ Swarm, DockerRootDir }: Partial<ApiInfo>): SwarmSnapshot["manager"] {
  const { NodeID = "", LocalNodeState = "inactive", ControlAvailable } = Swarm ?? {};
  if (LocalNodeState === "active" && ControlAvailable === true) {
    return { nodeId: NodeID, dataRoot: DockerRootDir ?? "/var/lib/docker" };
  }
  const reasons: Readonly<Record<string, string>> = {
    active: "is a worker of its Swarm. Run this command on a manager",
    inactive: "is in no Docker Swarm. Run this command on a manager of the Swarm",
    locked: "is in a locked Swarm. Run `docker swarm unlock` first",
  };
  const reason = reasons[LocalNodeState] ?? `is not ready: its Swarm is "${LocalNodeState}"`;
  throw new CliError(EXIT.failed, `this machine's engine ${reason}`);
}

/** The Swarm has ids of its own for `host` and `bridge`, and leaves these out of its list. */
function unlistedNetworks(
  services: readonly SwarmService[],
  listed: readonly ApiNetwork[],
): ReadonlySet<string> {
  const targets = services
    .flatMap(({ Spec }) => [...(Spec.TaskTemplate?.Networks ?? []), ...(Spec.Networks ?? [])])
    .flatMap(({ Target }) => Target ?? []);
  return new Set(targets.filter((id) => !listed.some(({ Id, Name }) => id === Id || id === Name)));
}

interface Inspected {
  readonly Config?: { readonly Volumes?: object; readonly Healthcheck?: HealthConfig };
}

/**
 * A digest names the same image on every node, so one engine's answer is enough. A tag may name
 * another image on each node, so each container must be seen.
 */
async function readImage(
  { Spec }: SwarmService,
  live: readonly ApiTask[],
  own: Engine,
  engines: ReadonlyMap<string, Engine | undefined>,
): Promise<ImageFacts | undefined> {
  const image = Spec.TaskTemplate?.ContainerSpec?.Image ?? "";
  const isPinned = image.includes("@");
  const started = live.filter(({ Status }) => Status.ContainerStatus?.ContainerID);
  const seen = await Promise.all(
    started.map(({ NodeID = "", Status }) =>
      inspect(engines.get(NodeID), `/containers/${Status.ContainerStatus?.ContainerID}/json`),
    ),
  );
  if (!isPinned && seen.includes(undefined)) return undefined;
  // In the middle of an update, containers have another image than the spec.
  const isUniform = started.every((task) => task.Spec?.ContainerSpec?.Image === image);
  if (!isUniform && seen.includes(undefined)) return undefined;
  if (!seen.some(Boolean)) seen.push(await inspect(own, `/images/${image}/json`));
  const configs = seen.flatMap((one) => (one === undefined ? [] : [one.Config ?? {}]));
  if (configs.length === 0) return undefined;
  return {
    volumes: [...new Set(configs.flatMap(({ Volumes = {} }) => Object.keys(Volumes)))].sort(),
    healthcheck: configs[0]?.Healthcheck,
  };
}

/** Undefined if the engine lacks the object or does not answer. The caller then assumes data. */
async function inspect(
  engine: Engine | undefined,
  path: EnginePath,
): Promise<Inspected | undefined> {
  try {
    return engine && withoutNulls(await engine.call<Inspected>(path));
  } catch (error) {
    if (error instanceof CliError && error.exitCode !== EXIT.interrupted) return undefined;
    throw error;
  }
}

/** Go writes `null` for an empty list or map, and the types know only absent fields. */
function withoutNulls<Answer>(answer: Answer): Answer {
  return JSON.parse(JSON.stringify(answer), (key, value) =>
    value === null && key !== "" ? undefined : value,
  );
}

export function named(service: ApiService): SwarmService {
  return { ...service, Spec: { ...service.Spec, Name: service.Spec.Name ?? "" } };
}

function sorted<One>(list: readonly One[], nameOf: (one: One) => string): One[] {
  return list.toSorted((a, b) => compareNames(nameOf(a), nameOf(b)));
}
