/** Says what the check of mounts has found, to a client and in the list of problems. */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { MountRecord, Service, VolumeHome } from "../../../shared/domain/objects.ts";
import { shownName, titleOf } from "../../../shared/domain/volumes/folders.ts";
import type { Content } from "../../../shared/domain/volumes/looks-topic.ts";
import { type Place, storagesOf } from "../../../shared/domain/volumes/storage.ts";
import type { Harm } from "../../../shared/node/judge.ts";
import { formatMinute } from "../../../shared/util/clock.ts";
import { type CommandLine, sh } from "../../../shared/util/command-line.ts";
import { formatBytes } from "../../../shared/util/size.ts";
import { shown } from "../../store/shown.ts";
import type { ReadTx } from "../../store/types.ts";
import { VOLUME_LABEL } from "../labels.ts";
import { recordsOf } from "../records.ts";
import { nodeWord } from "../recovery.ts";
import type { Predecessor } from "./awaiting.ts";
import { usedHomeOf } from "./records.ts";
import { databaseServedBy, stackOf } from "./twins.ts";
import type { OtherWriter } from "./writers.ts";

const MAX_HOSTS = 3;

export function acceptCommand(service: string): CommandLine {
  return sh`skep service accept-data ${service}`;
}

/** Like "the volume shop_data on node-2". */
export function whereText(tx: ReadTx, record: MountRecord): string {
  const hosts = hostsOf(tx, record);
  return `the ${titleOf(record.name)}${hosts === "" ? "" : ` on ${hosts}`}`;
}

/** Like " (1.2 GB, last written …)". It is empty if nobody has asked the node. */
export function contentText(content: Content | undefined): string {
  if (content?.kind === "missing") return " (it is missing there: moved, deleted or not mounted)";
  if (content?.kind === "unknown") return " (Skep could not check its contents)";
  if (content?.size === undefined) return "";
  const time = formatMinute(content.size.lastWriteMs);
  // A count that has stopped early may have seen a tiny part of the data.
  if (content.isPartial) return ` (last written ${time} or later)`;
  return ` (${formatBytes(content.size.bytes)}, last written ${time})`;
}

/** A harm stays the same while a task goes on writing, and if its node is slow to answer once. */
export function withoutSize(content: Content): Content {
  return { kind: content.kind === "missing" ? "missing" : "data" };
}

function hostsOf(tx: ReadTx, record: MountRecord): string {
  const nodes = record.nodeIds?.flatMap((id) => tx.get("node", id) ?? []);
  const names = nodes?.map(hostnameOf).sort() ?? [usedHomeOf(tx, record)?.hostname ?? ""];
  return names.slice(0, MAX_HOSTS).join(", ") || (nodes ? "a node that was removed" : "");
}

/** The command that takes the tasks to data on another node. */
export function useCommand(
  tx: ReadTx,
  { name, nodeIds = [] }: MountRecord,
): CommandLine | undefined {
  const [node] = nodeIds.flatMap((id) => tx.get("node", id) ?? []);
  return node && sh`skep volume use ${name} ${nodeWord(recordsOf(tx), node)}`;
}

/** A whole sentence, without its full stop. */
export function wayBack(tx: ReadTx, record: MountRecord): string {
  const use = useCommand(tx, record);
  if (use !== undefined) return `To use them: \`${use}\``;
  if (record.nodeIds !== undefined) return "To use them, let that machine join again";
  const part = record.subpath === "" ? "it" : `its folder ${record.subpath.slice(1)}`;
  if (record.needsImage)
    return `To use them, go back to the earlier image, or mount ${part} at the new VOLUME`;
  const exact = record.origin === undefined ? "" : " as an external volume";
  return `To use them, mount ${part} at ${record.target}${exact}`;
}

export function leftText(
  tx: ReadTx,
  service: string,
  record: MountRecord,
  content: Content,
): string {
  const { target, name, writer, nodeIds, needsImage } = record;
  if (nodeIds !== undefined) {
    const what = `${hostsOf(tx, record)} has a ${titleOf(name)}${contentText(content)}`;
    return `${service}: ${what}, but the task may run on another node, without those data`;
  }
  const whose =
    writer === service ? "its earlier data" : `the earlier data of ${shown(tx, "service", writer)}`;
  const what = needsImage
    ? `the image has its VOLUME at another path, so it may not read ${whose} at ${target}`
    : `${target} no longer has ${whose}`;
  const verb = content.kind === "missing" ? "were" : "stay";
  return `${service}: ${what}. They ${verb} in ${whereText(tx, record)}${contentText(content)}`;
}

/** Says how to keep the data, and how to leave them on purpose. Every client can do both. */
export function leftAhead(
  tx: ReadTx,
  service: Service,
  record: MountRecord,
  content: Content,
): string {
  const example = content.example ? [`A container may have written ${content.example}`] : [];
  const line = isRenamedVolume(service, record)
    ? `, or give the new volume the line "name: ${record.name}" in the file`
    : "";
  const leave = sh`skep volume leave ${shownName(record.name)}`;
  const without = `To continue without them, first run \`${leave}\`, which deletes nothing`;
  const home = usedHomeOf(tx, record);
  // The data are at their home, and only the remaining replica is not.
  const back =
    home && record.nodeIds?.includes(home.nodeId)
      ? `To use them, first run \`${sh`skep service scale ${`${record.service}=0`}`}\``
      : `${wayBack(tx, record)}${line}`;
  return [...example, back, without].join(". ");
}

/** True if a stack's file has another plain volume in the place of the record's. */
function isRenamedVolume(service: Service, record: MountRecord): boolean {
  const isPlain = (place: Place): boolean =>
    place.origin === undefined && place.device === undefined && place.subpath === "";
  const next = storagesOf(service).find(({ target }) => target === record.target);
  if (record.stack === "" || !next?.local || next.local.perSlot) return false;
  return next.name !== record.name && isPlain(next) && isPlain(record);
}

/** Says which tasks lack the data. `held` comes from `contentText`. */
export function splitCause(
  { target, name, origin }: Place,
  home: VolumeHome | undefined,
  held: string,
): string {
  return origin === undefined
    ? `the ${titleOf(name)} is on ${home?.hostname ?? "one node"}${held}, and tasks on other nodes get a separate one at ${target}`
    : `only the first replica has the data at ${target}${held}, and each other one has its own`;
}

export function splitRemedy({ origin }: Place, home: VolumeHome | undefined): string {
  return origin === undefined
    ? `Run one replica, or add the constraint node.hostname==${home?.hostname ?? "NODE"}`
    : "Run one replica, or mount shared storage there";
}

export function splitHarm(
  service: string,
  place: Place,
  home: VolumeHome | undefined,
  content: Content | undefined,
): Omit<Harm, "name"> {
  const textWith = (held: string): string =>
    `${service}: its tasks would not all see the same data: ${splitCause(place, home, held)}`;
  const consent = `If each may have its own data, add the label ${VOLUME_LABEL.name}=anywhere`;
  const ahead = `${splitRemedy(place, home)}. ${consent}`;
  return { text: textWith(contentText(content)), essence: textWith(""), ahead };
}

const TWO_WRITERS = "Two writers destroy the data of most databases";
const SHARING = `If both may write, add the label ${VOLUME_LABEL.name}=shared`;

export function writerText(
  tx: ReadTx,
  service: string,
  { name }: Place,
  { other, sign }: OtherWriter,
): string {
  const Name = shown(tx, "service", other.spec.Name);
  const database = databaseServedBy(other.spec);
  const why = database ? `both run ${database}` : "the two differ only by their names";
  const what =
    sign === "twin"
      ? `the service ${Name} writes the ${titleOf(name)} too, and ${why}`
      : `${Name}, which the file no longer has, still writes the ${titleOf(name)}`;
  return `${service}: ${what}. ${TWO_WRITERS}`;
}

export function writerAhead(tx: ReadTx, { spec }: Service, { other, sign }: OtherWriter): string {
  const [name, stack] = [shown(tx, "service", other.spec.Name), stackOf(other.spec)];
  if (sign !== "twin")
    return `To rename it, deploy with --prune: ${spec.Name} then starts when ${name} has ended. ${SHARING}`;
  if (name !== other.spec.Name) return SHARING;
  const isOtherStack = stack && stackOf(spec) && stack !== stackOf(spec);
  const sameStack = isOtherStack ? `To update ${name}, deploy under the stack name ${stack}. ` : "";
  const prune = stack && stack === stackOf(spec) ? "deploy with --prune, or " : "";
  return `${sameStack}To replace it, ${prune}first run \`${sh`skep service rm ${name}`}\`, which keeps the data. ${SHARING}`;
}

/** For 0.7.0: the rest of this file describes the wait of awaiting.ts. */
export function predecessorText({ name, storage }: Predecessor): string {
  const what = `${name}, which writes the ${titleOf(storage)} too and seems to be the same program`;
  return `waits for the end of the service ${what}. ${TWO_WRITERS}`;
}

export const REPLACING: string = `If it replaces that service, deploy with --prune, or remove that one. ${SHARING}`;

/** Follows the name of the service or the task that waits. */
export function awaitingText(predecessor: Predecessor): string {
  return `${predecessorText(predecessor)}. ${REPLACING}`;
}
