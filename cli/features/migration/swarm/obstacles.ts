/** Finds what a Swarm has and Skep can't take over. */

import type { ApiNetwork, ApiNode } from "../../../../shared/domain/api/api-types.ts";
import { isHostImage } from "../../../../shared/domain/images/host-image.ts";
import { NODE_LOCAL_DRIVERS } from "../../../../shared/domain/network/node-local.ts";
import { plainLine } from "../../../../shared/util/plain-text.ts";
import {
  hostnameOf,
  isPredefined,
  liveTasksOf,
  mountsOf,
  networksOf,
  type SwarmService,
  type SwarmSnapshot,
} from "./snapshot.ts";

export type ObjectKind =
  "cluster" | "node" | "network" | "volume" | "secret" | "config" | "service";

export interface Remark {
  readonly kind: ObjectKind;
  readonly name: string;
  /** Continues a sentence after the object's kind and name. */
  readonly text: string;
}

export function remarkLine({ kind, name, text }: Remark): string {
  const subject = kind === "cluster" ? "the Swarm" : `${kind} ${name}`;
  return plainLine(`${subject} ${text}`);
}

export function obstaclesOf(swarm: SwarmSnapshot): readonly Remark[] {
  const about = (kind: ObjectKind, name: string, text: string | undefined): readonly Remark[] =>
    text === undefined ? [] : [{ kind, name, text }];
  const externalCas = swarm.cluster.Spec.CAConfig?.ExternalCAs ?? [];
  return [
    ...externalCas.flatMap(({ URL }) =>
      about("cluster", swarm.cluster.ID, `has the external CA ${URL}. Skep uses a CA of its own`),
    ),
    ...swarm.nodes
      .filter(isWindows)
      .flatMap((node) => about("node", hostnameOf(node), "runs Windows, and Skep needs Linux")),
    ...swarm.networks.flatMap((one) => about("network", one.Name, networkObstacle(one))),
    ...swarm.volumes
      .filter(({ ClusterVolume }) => ClusterVolume !== undefined)
      .flatMap(({ Name, Driver }) => about("volume", Name, `needs the CSI plugin ${Driver}`)),
    ...swarm.services.flatMap((one) =>
      about("service", one.Spec.Name, serviceObstacle(swarm, one)),
    ),
  ];
}

export function isWindows({ Description }: ApiNode): boolean {
  return Description?.Platform?.OS === "windows";
}

export function networkObstacle(network: ApiNetwork): string | undefined {
  const { Driver = "", IPAM } = network;
  if (isPredefined(network)) return undefined;
  const isBuiltIn = Driver === "overlay" || NODE_LOCAL_DRIVERS.has(Driver);
  if (!isBuiltIn) return `needs the network plugin ${Driver}`;
  const addresses = IPAM?.Driver || "default";
  return addresses === "default" ? undefined : `needs the address plugin ${addresses}`;
}

/** Names that differ in Skep, so that a task would find an empty volume. */
const CHANGING_NAME = /\.(?:(?:Node|Service|Task)\.ID|Task\.Name)\b/;

export function serviceObstacle(swarm: SwarmSnapshot, service: SwarmService): string | undefined {
  const { ContainerSpec: container, Placement } = service.Spec.TaskTemplate ?? {};
  if (container === undefined) return "installs a plugin, and Skep runs only containers";
  const systems = (Placement?.Platforms ?? []).map(({ OS }) => OS);
  const windows = new Set(swarm.nodes.filter(isWindows).map(({ ID }) => ID));
  const runsOnWindows = liveTasksOf(swarm, service).some(({ NodeID = "" }) => windows.has(NodeID));
  if (runsOnWindows || (systems.includes("windows") && !systems.includes("linux"))) {
    return "runs on Windows";
  }
  if (isHostImage(container.Image)) {
    return `has the image ${container.Image}, which in Skep means a process of the machine`;
  }
  for (const { Type, Source = "" } of mountsOf(service)) {
    if (Type === "cluster") return `mounts the CSI volume ${Source}`;
    if (CHANGING_NAME.test(Source)) return `mounts ${Source}, and that name is another in Skep`;
  }
  const network = networksOf(swarm, service).find(networkObstacle);
  return network && `is on the network ${network.Name}, which ${networkObstacle(network)}`;
}
