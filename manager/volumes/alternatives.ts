/** Words each way to go on with a task's volumes as an alternative: what it does, and what it loses. */

import type { Advice, Alternative } from "../../shared/domain/advice.ts";
import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import type { VolumeCopy, VolumeHome } from "../../shared/domain/objects.ts";
import { shownName, titleOf } from "../../shared/domain/volumes/folders.ts";
import { formatSecond, type Instant } from "../../shared/util/clock.ts";
import { type CommandLine, sh } from "../../shared/util/command-line.ts";
import { paragraphOf } from "../../shared/util/plain-text.ts";
import { formatBytes } from "../../shared/util/size.ts";
import { isDisputed } from "./copies.ts";
import { isLost, type VolumeRecords } from "./records.ts";
import { dataTimeOf, emptyStartOf, isTheVolume, type Source } from "./recovery.ts";

/** One way to go on. */
export interface Way {
  readonly sources: readonly Source[];
  /** Empty if no command can do it, as for a folder's backup. */
  readonly line: CommandLine;
}

/** What a way does with one volume. */
interface Step {
  readonly does: string;
  readonly loses?: string;
  /** True if nothing tells how new these data are. */
  readonly isUndated?: true;
}

/**
 * @param ways the one with the newest data first
 * @param isFirstSafe true if the first way loses no write that the managers know of
 */
export function alternativesOf(
  records: VolumeRecords,
  ways: readonly Way[],
  isFirstSafe: boolean,
): readonly Alternative[] {
  const stepsOf = ({ sources }: Way): readonly Step[] =>
    sources.flatMap((source) => stepOf(records, source) ?? []);
  const withData = ways.filter(({ sources }) =>
    sources.some((one) => one.kind !== "nothing" && stepOf(records, one) !== undefined),
  );
  const isRanked =
    withData.length > 1 && (isFirstSafe || !ways.flatMap(stepsOf).some((one) => one.isUndated));
  return ways
    .filter(({ line }) => line !== "")
    .map((way) => {
      const isFirst = way === ways[0];
      const rank = isFirst ? "These are the newest data within reach." : "These data are older.";
      const { text, loses } = wordsOf(stepsOf(way));
      return {
        command: way.line,
        text: isRanked && withData.includes(way) ? `${text} ${rank}` : text,
        ...(loses !== "" && !(isFirst && isFirstSafe) && { loses }),
      };
    });
}

/** The last resort. */
export function emptyStart(records: VolumeRecords, names: readonly string[]): Alternative {
  const { text, loses } = wordsOf([withoutData(records, names)]);
  return { command: emptyStartOf(records, names), text, ...(loses !== "" && { loses }) };
}

/**
 * Completes the advice on a task's volumes with what a person must make sure of first.
 *
 * @param last comes after the others, unless it is among them
 */
export function choiceOf(
  records: VolumeRecords,
  homes: readonly VolumeHome[],
  advice: Advice | undefined,
  last?: Alternative,
): Advice {
  const { intro, alternatives: others = [] } = advice ?? {};
  const isNew = last !== undefined && others.every(({ command }) => command !== last.command);
  const alternatives = isNew ? [...others, last] : others;
  const down = homes.find(({ nodeId }) => records.nodeOf(nodeId)?.status.state === "down");
  const caution = down
    ? `Continue only if ${down.hostname} is off for good.`
    : homes.some(({ fault }) => fault !== undefined) && "Continue only if you can't bring it back.";
  const givesUp = alternatives[0]?.loses || homes.some(({ id }) => records.isReplicated(id));
  const text = paragraphOf([intro, givesUp && caution]);
  return { ...(text !== "" && { intro: text }), alternatives };
}

/** Ends the advice on lost volumes with their empty start. */
export function dataChoice(
  records: VolumeRecords,
  homes: readonly VolumeHome[],
  advice: Advice,
): Advice {
  const lost = homes.filter((home) => isLost(records, home)).map(({ id }) => id);
  return choiceOf(records, homes, advice, emptyStart(records, lost));
}

function wordsOf(steps: readonly Step[]): { readonly text: string; readonly loses: string } {
  const losses = new Set(steps.flatMap(({ loses }) => loses ?? []));
  const all = [...new Set(steps.map(({ does }) => does))].join(", and ");
  return {
    text: `${all.charAt(0).toUpperCase()}${all.slice(1)}.`,
    loses: [...losses].join(", and "),
  };
}

/** Returns undefined for a volume that simply stays with its task. */
function stepOf(records: VolumeRecords, source: Source): Step | undefined {
  const name = shownName(source.name);
  switch (source.kind) {
    case "home":
      if (!isDisputed(records, source.name)) return undefined;
      return {
        does: `continue with ${name} as it is on ${hostnameOf(source.node)}`,
        loses: `what was written to ${name} on other nodes`,
        isUndated: true,
      };
    case "rejoined":
      return {
        does: `use ${name} on ${hostnameOf(source.node)}, which has joined again`,
        loses: `the data of ${name}, unless that machine still has them`,
        isUndated: true,
      };
    case "copy":
      return copyStep(records, source.copy);
    case "backup": {
      const note =
        source.last === undefined
          ? `, which \`${sh`skep volume snapshots ${name}`}\` shows last`
          : source.precedesDrop
            ? " (later ones are far smaller)"
            : "";
      return dated(`restore the backup of ${name}`, source.last?.takenMs, note);
    }
    case "nothing":
      return withoutData(records, [source.name]);
  }
}

function copyStep(records: VolumeRecords, copy: VolumeCopy): Step {
  const { role, volume, hostname, size, isInUse, swarmService, copiedMs } = copy;
  if (isTheVolume(records, copy)) return { does: `use ${volume} itself, which ${hostname} has` };
  const does = `use the ${role === "old" ? "old " : ""}copy of ${volume} on ${hostname}`;
  if (isInUse) {
    const user = swarmService ? `a Docker Swarm runs ${swarmService}` : "a container still runs";
    return {
      does: `${does}, with which ${user}`,
      loses: `what was written to ${volume} elsewhere`,
    };
  }
  const atMs = (size ?? copiedMs) === undefined ? undefined : dataTimeOf(records, copy);
  return dated(does, atMs, size && ` (${formatBytes(size.bytes)})`);
}

/** A backup often follows a move within a minute, so the time has its seconds. */
function dated(does: string, atMs: Instant | undefined, note: string = ""): Step {
  const loses = "what was written later";
  return atMs === undefined
    ? { does: `${does}${note}`, loses, isUndated: true }
    : { does: `${does} from ${formatSecond(atMs)}${note}`, loses };
}

function withoutData(records: VolumeRecords, names: readonly string[]): Step {
  const titles = [...new Set(names.map(titleOf))].join(" and ");
  if (names.every((name) => records.isReplicated(name)))
    return { does: `start with an empty ${titles}, which the other replicas fill` };
  return {
    does: `start without the data of ${titles}`,
    loses: `all that was written to ${titles}`,
  };
}
