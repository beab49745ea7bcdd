/** Says what the check of mounts has found, to a client and in the list of problems. */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { MountRecord, VolumeHome } from "../../../shared/domain/objects.ts";
import { titleOf } from "../../../shared/domain/volumes/folders.ts";
import type { Content } from "../../../shared/domain/volumes/looks-topic.ts";
import { formatMinute } from "../../../shared/util/clock.ts";
import { type CommandLine, sh } from "../../../shared/util/command-line.ts";
import {
  advising,
  joinSentences,
  quotedCommand,
  type Sentence,
} from "../../../shared/util/sentence.ts";
import { formatBytes } from "../../../shared/util/size.ts";
import { shown } from "../../store/shown.ts";
import type { ReadTx } from "../../store/types.ts";
import { VOLUME_LABEL } from "../labels.ts";
import { recordsOf } from "../records.ts";
import { nodeWord } from "../recovery.ts";
import { usedHomeOf } from "./records.ts";
import type { Place } from "./storage.ts";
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
  if (content?.kind === "unknown") return " (Skep could not look inside)";
  if (content?.size === undefined) return "";
  const bytes = formatBytes(content.size.bytes);
  const time = formatMinute(content.size.lastWriteMs);
  return content.isPartial
    ? ` (at least ${bytes}, last written ${time} or later)`
    : ` (${bytes}, last written ${time})`;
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
export function wayBack(tx: ReadTx, record: MountRecord): Sentence {
  const use = useCommand(tx, record);
  if (use !== undefined) return advising`To use them: ${quotedCommand(use)}`;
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
  isGuarded: boolean,
): Sentence {
  const { target, name, writer, nodeIds, needsImage } = record;
  const back = wayBack(tx, record);
  if (nodeIds !== undefined) {
    const what = `${hostsOf(tx, record)} has a ${titleOf(name)}${contentText(content)}`;
    return advising`${service}: ${what}, but the task may run on another node, without those data. ${back}`;
  }
  const whose =
    writer === service ? "its earlier data" : `the earlier data of ${shown(tx, "service", writer)}`;
  const what = needsImage
    ? `the image has its VOLUME at another path, so it may not read ${whose} at ${target}`
    : `${target} no longer has ${whose}`;
  const verb = content.kind === "missing" ? "were" : "stay";
  const where = `${service}: ${what}. They ${verb} in ${whereText(tx, record)}${contentText(content)}`;
  if (!isGuarded) return where;
  const example = content.example ? [`A container may have written ${content.example}`] : [];
  return joinSentences([where, ...example, back], ". ");
}

/** Says which tasks lack the data. `held` comes from `contentText`. */
export function splitCause(
  { target, name, origin }: Place,
  home: VolumeHome | undefined,
  held: string,
): string {
  return origin === undefined
    ? `the ${titleOf(name)} is on ${home?.hostname ?? "one node"}${held}, and tasks on other nodes have one of their own at ${target}`
    : `only the first replica has the data at ${target}${held}, and each other one has its own`;
}

export function splitRemedy({ origin }: Place, home: VolumeHome | undefined): string {
  return origin === undefined
    ? `Run one replica, or add the constraint node.hostname==${home?.hostname ?? "NODE"}`
    : "Run one replica, or mount shared storage there";
}

export function splitText(
  service: string,
  place: Place,
  home: VolumeHome | undefined,
  content: Content | undefined,
): string {
  return `${service}: several tasks split the data: ${splitCause(place, home, contentText(content))}. ${splitRemedy(place, home)}`;
}

export function writerText(
  tx: ReadTx,
  service: string,
  { name }: Place,
  { other, sign }: OtherWriter,
): string {
  const Name = shown(tx, "service", other.spec.Name);
  const what =
    sign !== "twin"
      ? `${Name}, which the file no longer has, still writes the ${titleOf(name)}`
      : `the service ${Name} writes the ${titleOf(name)} too, with the same image and command`;
  const rename =
    sign !== "twin"
      ? `To rename it, deploy with --prune: ${service} then starts when ${Name} has ended`
      : `If ${service} replaces it, remove it now`;
  return (
    `${service}: ${what}. Two writers destroy the data of most databases. ${rename}. ` +
    `If both may write, add the label ${VOLUME_LABEL.name}=shared`
  );
}
