/** Reads the homes of a group's volumes and folders, and holds them against the nodes' volumes. */

import type { ApiTask, ApiVolume } from "../../../../shared/domain/api/api-types.ts";
import type { VolumeReport } from "../../../../shared/domain/api/volume-report.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { isPerNode } from "../../../../shared/domain/specs/service-mode.ts";
import { faultText } from "../../../../shared/domain/task-reasons/volumes.ts";
import {
  folderName,
  parseFolderName,
  shownName,
  titleOf,
} from "../../../../shared/domain/volumes/folders.ts";
import { isLocalDriver, localVolumesOf } from "../../../../shared/domain/volumes/local-volumes.ts";
import {
  CREATOR_LABEL,
  createdIdentity,
  faultOf,
  MISSING,
  markedIdentity,
  UNMARKED,
} from "../../../../shared/domain/volumes/volume-identity.ts";
import type { SeenHome } from "../../../../shared/features/migration/api.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { paragraphOf } from "../../../../shared/util/plain-text.ts";
import { type Facts, type Member, type NodeFacts, nodeOf } from "./facts.ts";
import { foldersOf } from "./places.ts";
import { firstOf } from "./steps.ts";
import { replicasOf, settled } from "./swarm-spec.ts";

/** A local volume, or a folder that the service may write. */
export interface Store {
  /** The name of its home. */
  readonly name: string;
  readonly isFolder: boolean;
  /** False if several replicas mount the name, so that each node has a volume of its own. */
  readonly isSingle: boolean;
}

/** The states of `skep volume ls` in which a volume has no data at a home. */
const HOMELESS: readonly string[] = ["no home yet", "new", "not local"];

export function storesOf(member: Member, spec: ServiceSpec, slot: number): readonly Store[] {
  if (isPerNode(spec)) return [];
  const isAlone = (spec.Mode?.ReplicatedJob?.MaxConcurrent ?? replicasOf(spec)) <= 1;
  const volumes = localVolumesOf(spec, member.skep.id, slot)
    .filter(({ folder }) => folder === undefined)
    .map(({ name, perSlot }) => ({ name, isFolder: false, isSingle: isAlone || perSlot }));
  const folders = foldersOf(spec)
    .map((path) => folderName({ service: member.name, path, writes: true }))
    .map((name) => ({ name, isFolder: true, isSingle: isAlone }));
  return [...volumes, ...folders];
}

/** Lists the slots from 1 on. */
export function slotsUpTo(length: number): readonly number[] {
  return Array.from({ length }, (_, index) => index + 1);
}

function reportOf({ volumes = [] }: Facts, name: string): VolumeReport | undefined {
  return volumes.find(({ Name, Homes = [Name] }) => Homes.includes(name));
}

/** Undefined unless a task has used the volume at its home. */
export function homeOf(facts: Facts, name: string): VolumeReport | undefined {
  const report = reportOf(facts, name);
  if (!report?.NodeID || HOMELESS.includes(report.State)) return undefined;
  return { ...report, NodeID: nodeOf(facts, report.NodeID)?.id ?? report.NodeID };
}

function volumeOn({ engineVolumes }: NodeFacts, name: string): ApiVolume | undefined {
  return engineVolumes?.find(
    ({ Name, Driver, Options }) => Name === name && isLocalDriver(Driver, Options ?? undefined),
  );
}

/** The nodes whose engines have a local volume of this name. */
export function holdersOf({ nodes }: Facts, name: string): readonly NodeFacts[] {
  return nodes.filter((node) => volumeOn(node, name) !== undefined);
}

export function hostnamesOf(nodes: readonly NodeFacts[]): string {
  return nodes.map(({ hostname }) => hostname).join(" and ");
}

/** Returns the node of the slot's newest task that had a container. */
export function lastNodeOf(
  facts: Facts,
  tasks: readonly ApiTask[],
  slot: number,
): NodeFacts | undefined {
  const [last] = tasks
    .filter(({ Slot, Status }) => Slot === slot && Status.ContainerStatus?.ContainerID)
    .sort((a, b) => Date.parse(b.Status.Timestamp ?? "") - Date.parse(a.Status.Timestamp ?? ""));
  return nodeOf(facts, last?.NodeID);
}

/**
 * Says why the home does not have the data. Its state shows only what Skep's last task found.
 * @param nodeId where the next task starts. Away from the home, any volume of the name will do
 */
export function faultOfHome(facts: Facts, name: string, nodeId?: string): string | undefined {
  const home = homeOf(facts, name);
  if (home === undefined) return undefined;
  const { State, Node, NodeID, Identity = "", Copies, Advice } = home;
  const node = nodeOf(facts, nodeId ?? NodeID);
  const isHome = (node?.id ?? nodeId ?? NodeID) === NodeID;
  const advice = Copies && "`skep volume ls` lists its other copies.";
  // A node that is drained in Skep, or has joined again, still has its volumes for the Swarm.
  const answers = node !== undefined && node.trouble === undefined;
  if (isHome && State !== "ready" && !(State.startsWith("node ") && answers)) {
    if (State === "missing" || State === "replaced") return faultText(name, State, Node, advice);
    if (State === "node removed" && Advice) return `${Node} was removed, and ${Advice}`;
    const forget = `To continue without its data: \`${sh`skep volume forget ${shownName(name)}`}\``;
    const fact = `${titleOf(name)} has its home on ${Node} (${State}).`;
    // The managers advise nothing if the home's machine is known to have joined again.
    const hasCopy = State === "node removed" && holdersOf(facts, name).length > 0;
    const use = sh`skep volume forget ${name} && skep volume use ${name} NODE`;
    const copy = hasCopy && `To continue with a node's copy: \`${use}\`.`;
    return paragraphOf([fact, advice, copy, forget]);
  }
  if (node?.engineVolumes === undefined || parseFolderName(name) !== undefined) return undefined;
  const volume = volumeOn(node, name);
  const check = { name, mustExist: true, identity: isHome ? Identity : "", oneWriter: false };
  const fault = faultOf(check, volume === undefined ? MISSING : identityOf(volume));
  return fault && faultText(name, fault, node.hostname, advice);
}

function identityOf({ Labels, CreatedAt = "" }: ApiVolume): string {
  const creator = Labels?.[CREATOR_LABEL];
  if (creator !== undefined) return markedIdentity(creator);
  const createdMs = Date.parse(CreatedAt);
  return Number.isFinite(createdMs) ? createdIdentity(createdMs) : UNMARKED;
}

/** All that either spec mounts, in any slot that the member has or had. */
function namesOf(member: Member): readonly string[] {
  const { swarm, skep, migration } = member;
  const names = [settled(swarm.spec), skep.spec].flatMap((spec) =>
    slotsUpTo(Math.max(1, replicasOf(spec), migration.places.length)).flatMap((slot) =>
      storesOf(member, spec, slot).map(({ name }) => name),
    ),
  );
  return [...new Set(names)];
}

/** Names a volume whose home is about to change, or that a restored cluster is in doubt about. */
export function unsettledVolume(facts: Facts, member: Member): string | undefined {
  return firstOf(namesOf(member), (name) => {
    const report = reportOf(facts, name);
    if (report?.State === "disputed") {
      const forget = sh`skep volume forget ${name}`;
      return member.migration.stage === "held"
        ? `volume ${name} has newer data than Skep's managers know of. To continue with the Swarm's data: \`${forget}\``
        : report.Advice;
    }
    if (report?.Move === undefined || report.Move.Error !== undefined) return undefined;
    const remedy = `wait for the end of that, or run \`${sh`skep volume move --cancel ${name}`}\``;
    return `volume ${name} is ${report.State}: ${remedy}`;
  });
}

/** The managers refuse to begin if one of these homes has changed since this look. */
export function seenHomes(facts: Facts, member: Member): readonly SeenHome[] {
  if (facts.volumes === undefined || member.migration.heading !== undefined) return [];
  return namesOf(member).map((Name) => ({ Name, NodeID: reportOf(facts, Name)?.NodeID ?? "" }));
}
