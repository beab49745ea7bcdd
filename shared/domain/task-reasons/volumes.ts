/**
 * Why a task waits for its data. A reason names a volume by its name and a folder by its path, as
 * users do. The name of a folder's home would tell which service it belongs to.
 */

import { sh } from "../../util/command-line.ts";
import { paragraphOf, shellWord } from "../../util/plain-text.ts";
import { shownName, titleOf } from "../volumes/folders.ts";
import type { VolumeFault } from "../volumes/volume-identity.ts";
import type { FilterName } from "./placement.ts";
import { followedBy, taskTitle, type WordsTable, waitsForEndOf } from "./words-table.ts";

interface OnNode {
  readonly volumes: readonly string[];
  readonly hostname: string;
  /** The node's id, if the managers wrote the reason. */
  readonly node?: string;
}

interface AtHome extends OnNode {
  /** Why that node does not take the task, for people. Absent if the node was removed. */
  readonly refusal?: string;
  readonly filter?: FilterName;
}

/** `fault` is that of the first volume. The others have one too. */
interface FaultReason extends OnNode {
  readonly kind: "volume-fault";
  readonly fault: VolumeFault;
  /** Set if the node's own note holds the task back, and no home. Deleting this file ends the wait. */
  readonly noteFile?: string;
  /** The mount point that has lost its file system. */
  readonly unmounted?: string;
}

export type VolumeReason =
  | ({ readonly kind: "home" } & AtHome)
  /** The home's node is about to take the task. */
  | ({ readonly kind: "home-soon" } & AtHome)
  | {
      readonly kind: "split-homes";
      readonly volumes: readonly string[];
      /** One for each volume. */
      readonly hostnames: readonly string[];
    }
  | FaultReason
  /** `run` names a one-off run. A node names no node, because the writer is its own. */
  | ({
      readonly kind: "earlier-writer";
      readonly volumes: readonly string[];
      readonly task?: string;
      readonly run?: string;
    } & Partial<OnNode>)
  /** A container of the task's service that an earlier node or a Docker Swarm has started. */
  | ({
      readonly kind: "leftover-writer";
      /** Like "container web.1.x". */
      readonly writer: string;
      /** The service's name, if a Docker Swarm runs the container. */
      readonly swarmService?: string;
      readonly volumes: readonly string[];
    } & Partial<OnNode>)
  /** A container uses another copy of the volume. */
  | ({ readonly kind: "copy-in-use" } & OnNode)
  | ({ readonly kind: "outdated-copy" } & OnNode)
  | ({ readonly kind: "volume-moving"; readonly isRestore?: true } & OnNode)
  | { readonly kind: "disputed"; readonly volumes: readonly string[] }
  | { readonly kind: "dump-only"; readonly volumes: readonly string[] }
  | { readonly kind: "not-recovered"; readonly volumes: readonly string[] }
  | { readonly kind: "nodes-unheard" };

/** A node that answers sets a copy aside as soon as no container uses it. */
export function freeCopyAdvice(hosts: string): string {
  return `First remove the containers on ${hosts} that use it, if any do`;
}

/** For whatever can't go on while the node has an outdated copy under the volume's name. */
export function putAwayReason(hostname: string, name: string): string {
  return `waits until ${hostname} has put away its outdated copy of volume ${name}. ${freeCopyAdvice(hostname)}`;
}

export function faultSentence({
  volumes: [first = ""],
  fault,
  hostname,
  unmounted,
}: FaultReason): string {
  if (unmounted !== undefined)
    return `${titleOf(first)} on ${hostname} was on a file system that is no longer mounted at ${unmounted}.`;
  return fault === "missing"
    ? `${titleOf(first)} is gone from ${hostname}.`
    : `${titleOf(first)} on ${hostname} is not the one that had the data.`;
}

function remedyOf(fault: VolumeFault): string {
  return fault === "missing"
    ? "Bring it back, or start on an empty one"
    : "Bring that one back, or start on this one";
}

/** @param advice whole sentences about other copies and backups, which come before an empty start */
function faultWords(reason: FaultReason, advice = ""): string {
  const forget =
    reason.noteFile === undefined
      ? `\`skep volume forget ${reason.volumes.join(" ")}\``
      : `\`rm ${shellWord(reason.noteFile)}\` on that node`;
  return `${followedBy(faultSentence(reason), " ", advice)} ${remedyOf(reason.fault)} with ${forget}`;
}

/** For a move or a migration that meets the fault before any task does. */
export function faultText(
  name: string,
  fault: VolumeFault,
  hostname: string,
  advice?: string,
): string {
  const volumes = [shownName(name)];
  const fact = faultSentence({ kind: "volume-fault", volumes, fault, hostname });
  const remedy = `${remedyOf(fault)} with \`${sh`skep volume forget ${volumes}`}\``;
  return paragraphOf([fact, advice, remedy]);
}

function titlesOf(volumes: readonly string[]): string {
  return volumes.map(titleOf).join(", ");
}

function homeText({ volumes, hostname, refusal = "it was removed" }: AtHome): string {
  const what = volumes.length === 1 ? titlesOf(volumes) : `volumes ${volumes.join(", ")}`;
  return `${what} on ${hostname} (${refusal})`;
}

function writerText(writer: string, volumes: readonly string[], advice: string): string {
  const text = `${waitsForEndOf(writer)}, which may still write ${titlesOf(volumes)}`;
  return followedBy(text, ". ", advice);
}

/** The page's first load has these words, and not the others. */
export const CHOICE_WORDS: Pick<WordsTable<VolumeReason>, "home" | "split-homes" | "disputed"> = {
  home: (home, advice) => followedBy(`waits for ${homeText(home)}.`, " ", advice),
  "split-homes": ({ volumes, hostnames }, advice) => {
    const places = volumes.map((volume, at) => `${volume} on ${hostnames[at]}`);
    return followedBy(`its volumes have different homes: ${places.join(", ")}.`, " ", advice);
  },
  disputed: (_, advice) => followedBy("waits for your decision", ": ", advice),
};

export const VOLUME_WORDS: Omit<WordsTable<VolumeReason>, keyof typeof CHOICE_WORDS> = {
  "home-soon": (home) => `waits a moment for ${homeText(home)}`,
  "volume-fault": faultWords,
  "earlier-writer": ({ volumes, task, run, hostname }, advice) => {
    const writer = run === undefined ? taskTitle(task) : `the one-off run ${run}`;
    return writerText(followedBy(writer, " on ", hostname), volumes, advice);
  },
  "leftover-writer": ({ volumes, writer, swarmService, hostname }) =>
    writerText(
      writer,
      volumes,
      swarmService === undefined
        ? `If an earlier node has left it, stop it on ${hostname}`
        : `A Docker Swarm runs it. Run \`skep migrate back ${swarmService}\`, or scale it to 0 there`,
    ),
  "copy-in-use": ({ volumes, hostname }, advice) =>
    writerText(`a container on ${hostname}`, volumes, advice),
  "outdated-copy": ({ volumes, hostname }) => putAwayReason(hostname, volumes.join(", ")),
  "volume-moving": ({ volumes, isRestore, hostname }) =>
    `waits while ${titlesOf(volumes)} ${isRestore ? "is being restored on" : "moves to"} ${hostname}`,
  "dump-only": ({ volumes }) =>
    `waits for your word on ${titlesOf(volumes)}, of which only the dump is reliable. \`skep recover\` says what to do`,
  "not-recovered": ({ volumes }) =>
    `waits for ${titlesOf(volumes)}, which the recovered cluster has not got back. ` +
    "`skep recover` goes on, or says why it can't. " +
    `To start without the data: \`skep volume forget ${volumes.map(shellWord).join(" ")}\``,
  "nodes-unheard": () =>
    "waits a moment for the nodes to report their volumes to the restored cluster",
};
