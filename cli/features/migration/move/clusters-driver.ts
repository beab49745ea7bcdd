/** Reads the facts of a group from both clusters and all engines, and does a step's writes. */

import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import type { ApiVolume } from "../../../../shared/domain/api/api-types.ts";
import {
  MIGRATING_PATH,
  type MigratingService,
  NODE_CALLS,
  NODES_PATH,
  STAGES_PATH,
} from "../../../../shared/features/migration/api.ts";
import { isBecause } from "../../../../shared/util/error-reason.ts";
import { asCliError, CliError, EXIT } from "../../../base/exit.ts";
import { framesOf } from "../../../base/frames.ts";
import type { ApiClient } from "../../../connection/api-client.ts";
import { type ConnectedNode, engineOfNode } from "../nodes-driver.ts";
import type { Group } from "../swarm/groups.ts";
import type { SwarmService } from "../swarm/snapshot.ts";
import { type Engine, named } from "../swarm/swarm-driver.ts";
import {
  type ClusterName,
  type Container,
  type Facts,
  type Member,
  type NodeFacts,
  type PlacedContainer,
  SERVICE_ID_LABEL,
} from "./facts.ts";
import { KEEPER_LABEL } from "./places.ts";
import { onlyInSkep, withRedeployed } from "./redeployed.ts";
import { ownOf } from "./status.ts";
import type { Write } from "./steps.ts";
import { isStranded } from "./stranded.ts";
import { awaitsStart } from "./swarm-slots.ts";

export interface Clusters {
  readonly skep: ApiClient;
  /** The engine of one of the Swarm's managers. */
  readonly swarm: Engine;
  readonly nodes: readonly ConnectedNode[];
}

const NODE_TIMEOUT_MS = 20_000;
const LOG_LINES = 10;

const filtered = (filters: object): { query: { filters: string } } => ({
  query: { filters: JSON.stringify(filters) },
});

/** Lists Skep's services that have moved or will move from these services of the Swarm. */
export async function counterpartsOf(
  skep: ApiClient,
  services: readonly SwarmService[],
): Promise<readonly MigratingService[]> {
  const imported = await skep.call(MIGRATING_PATH);
  if (services.every((service) => ownOf(imported, service) !== undefined)) return imported;
  return withRedeployed(imported, await skep.call("/services"), services);
}

/**
 * Reads the specs first, then the tasks, then the containers. So a task or a container that is
 * missing has not been missed: what could have started it was stopped before.
 *
 * @param to once the whole group is on its way there, this leaves out what only the refusals need
 */
export async function look(clusters: Clusters, group: Group, to?: ClusterName): Promise<Facts> {
  const { skep, swarm } = clusters;
  const swarmIds = group.members.map(({ service }) => service.ID);
  const [imported, services, swarmNodes, skepNodes] = await Promise.all([
    counterpartsOf(
      skep,
      group.members.map(({ service }) => service),
    ),
    swarm.call("/services", filtered({ id: swarmIds })),
    swarm.call("/nodes"),
    skep.call("/nodes"),
  ]);
  const pairs = group.members.map(({ service: { ID, Spec }, way }) => {
    const own = imported.find(({ Migration }) => Migration.swarmId === ID);
    const theirs = services.find((service) => service.ID === ID);
    if (own && theirs) return { own, theirs, way };
    const why = theirs ? "is not imported: run `skep migrate import`" : "is gone from the Swarm";
    throw new CliError(EXIT.failed, `${Spec.Name} ${why}`);
  });
  const [swarmTasks, skepTasks] = await Promise.all([
    swarm.call("/tasks", filtered({ service: swarmIds })),
    skep.call("/tasks", filtered({ service: pairs.map(({ own }) => own.ID) })),
  ]);
  const members = pairs.map(
    ({ own, theirs, way }): Member => ({
      name: own.Name,
      choice: way,
      migration: own.Migration,
      skep: {
        id: own.ID,
        version: own.Version,
        spec: own.Spec,
        tasks: skepTasks.filter((t) => t.ServiceID === own.ID),
      },
      swarm: {
        id: theirs.ID,
        version: theirs.Version.Index,
        spec: theirs.Spec,
        updatedAt: theirs.UpdatedAt,
        isUpdating: !(theirs.UpdateStatus?.State ?? "completed").endsWith("completed"),
        chosenPorts: (theirs.Endpoint?.Ports ?? []).flatMap((port) => port.PublishedPort ?? []),
        tasks: swarmTasks.filter(({ ServiceID }) => ServiceID === theirs.ID),
      },
    }),
  );
  const mayBegin =
    to === undefined ||
    members.some((one) => one.migration.heading !== to || isStranded(one, clusters.nodes));
  const mayStart =
    to === "swarm" && members.some((one) => one.migration.stage === "held" && awaitsStart(one));
  const wanted = { volumes: mayBegin || mayStart, imagesOf: mayBegin ? members : [] };
  const homes = wanted.volumes && {
    volumes: await skep.call("/skep/v1/volumes"),
  };
  const known = mayBegin && {
    networks: {
      ...(await networksOf(skep, members, "skep")),
      ...(await networksOf(swarm, members, "swarm")),
    },
    onlyInSkep: onlyInSkep(
      imported,
      await skep.call("/services"),
      (await swarm.call("/services")).map(named),
    ),
  };
  const nodes = await Promise.all(
    clusters.nodes.map((node) => {
      const isUp = skepNodes.some(({ ID, Status }) => ID === node.id && Status.State !== "down");
      return isUp ? lookAtNode(skep, node, wanted) : troubled(node, "is down");
    }),
  );
  return { members, nodes, swarmNodes, ...homes, ...known };
}

/** Asks for each network, because no list has `host` and `bridge` with the ids that specs have. */
async function networksOf(
  api: Engine,
  members: readonly Member[],
  cluster: ClusterName,
): Promise<Record<string, string>> {
  const ids = members
    .map((member) => member[cluster].spec)
    .flatMap(({ TaskTemplate, Networks = [] }) => [...(TaskTemplate?.Networks ?? []), ...Networks])
    .flatMap(({ Target }) => Target ?? []);
  const named = [...new Set(ids)].map(async (id) => {
    const { Name } = await api.call(`/networks/${id}`);
    return [id, Name];
  });
  return Object.fromEntries(await Promise.all(named));
}

function troubled({ id, swarmId, hostname, machine }: ConnectedNode, trouble: string): NodeFacts {
  return { id, swarmId, hostname, machine, trouble, containers: [], takenOver: [] };
}

async function lookAtNode(
  skep: ApiClient,
  node: ConnectedNode,
  wanted: { readonly volumes: boolean; readonly imagesOf: readonly Member[] },
): Promise<NodeFacts> {
  const { id, swarmId, hostname, machine, engine, trouble } = node;
  if (engine === undefined) return troubled(node, trouble ?? "does not answer");
  try {
    const timeoutMs = NODE_TIMEOUT_MS;
    const [listed, takenOver] = await Promise.all([
      engine.call<readonly Container[]>("/containers/json", { query: { all: true }, timeoutMs }),
      skep.call(`${NODES_PATH}/${id}${NODE_CALLS.ports}`, { timeoutMs }),
    ]);
    const containers = listed
      .map((one) => ({ ...one, Labels: one.Labels ?? {}, Mounts: one.Mounts ?? [] }))
      .filter(({ Labels }) => SERVICE_ID_LABEL in Labels || KEEPER_LABEL in Labels);
    const stored = wanted.volumes && (await lookAtDisk(engine, wanted.imagesOf, containers));
    return { id, swarmId, hostname, machine, containers, takenOver, ...stored };
  } catch (error) {
    const known = asCliError(error);
    if (known === undefined) throw error;
    return troubled(node, `does not answer (${known.message})`);
  }
}

async function lookAtDisk(
  engine: Engine,
  members: readonly Member[],
  containers: readonly Container[],
): Promise<Pick<NodeFacts, "engineVolumes" | "images">> {
  const options = { timeoutMs: NODE_TIMEOUT_MS };
  const names = members.flatMap(({ swarm, skep }) =>
    containers
      .filter(({ Labels }) => Labels[SERVICE_ID_LABEL] === skep.id)
      .flatMap(({ ImageID }) => [
        ImageID,
        swarm.spec.TaskTemplate?.ContainerSpec?.Image ?? ImageID,
      ]),
  );
  const images: Record<string, string> = {};
  for (const name of new Set(names)) {
    try {
      const image = await engine.call<Record<string, unknown>>(`/images/${name}/json`, options);
      images[name] = JSON.stringify([image["RootFS"], image["Config"]]);
    } catch (error) {
      if (asCliError(error)?.exitCode !== EXIT.notFound) throw error;
    }
  }
  const { Volumes } = await engine.call<{ Volumes: ApiVolume[] | null }>("/volumes", options);
  return { engineVolumes: Volumes ?? [], images };
}

export async function logOf({ skep }: Clusters, { node, Id }: PlacedContainer): Promise<string[]> {
  const path = `${NODES_PATH}/${node.id}${NODE_CALLS.engine}/containers/${Id}/logs` as const;
  const query = { stdout: true, stderr: true, tail: LOG_LINES };
  try {
    const signal = AbortSignal.timeout(NODE_TIMEOUT_MS);
    const bytes = await buffer(await skep.stream(path, { query, signal }));
    // Docker 20.10 does not say whether a log has frames. A frame begins with its stream's number.
    const isFramed = bytes.length >= 8 && bytes.readUInt32LE(0) <= 2;
    const parts: Buffer[] = [];
    for await (const { data } of framesOf(Readable.from([bytes]), isFramed)) parts.push(data);
    return Buffer.concat(parts).toString().split(/\r?\n/).filter(Boolean);
  } catch (error) {
    if (asCliError(error) === undefined) throw error;
    return [];
  }
}

export async function write({ skep, swarm }: Clusters, write: Write): Promise<unknown> {
  const method = "POST";
  switch (write.kind) {
    case "stages":
      return skep.call(STAGES_PATH, { method, body: write.changes });
    case "hold":
      return skep.call(MIGRATING_PATH, { method, body: write.service });
    case "swarmService":
    case "swarmNode": {
      const path =
        `/${write.kind === "swarmNode" ? "nodes" : "services"}/${write.id}/update` as const;
      return swarm.call(path, { method, query: { version: write.version }, body: write.spec });
    }
    case "keep":
      return engineOfNode(skep, write.nodeId).call("/containers/create", {
        method,
        body: keeperOf(write),
      });
    case "remove":
      return removeContainer(engineOfNode(skep, write.nodeId), write);
  }
}

function keeperOf({ image, service, volume }: Extract<Write, { kind: "keep" }>): object {
  const mount = { Type: "volume", Source: volume, Target: "/skep-kept", ReadOnly: true };
  return {
    Image: image,
    Entrypoint: ["/never-started"],
    Labels: { [KEEPER_LABEL]: service },
    HostConfig: { NetworkMode: "none", Mounts: [{ ...mount, VolumeOptions: { NoCopy: true } }] },
  };
}

/** `v` deletes the empty volumes that the image gave a keeper, and none that is mounted by name. */
async function removeContainer(
  engine: Engine,
  { id, isKeeper }: Extract<Write, { kind: "remove" }>,
): Promise<void> {
  try {
    await engine.call(`/containers/${id}`, { method: "DELETE", query: { v: isKeeper } });
  } catch (error) {
    // Its cluster may be removing it too.
    const isGoing = isBecause(error, "removal-under-way");
    if (!isGoing && asCliError(error)?.exitCode !== EXIT.notFound) throw error;
  }
}
