/**
 * Tells a person where the data of a task's lost or disputed volumes are: in a copy on some node, or
 * else in a backup. A backup comes first only if it is newer than every copy.
 *
 * INVARIANT: the first command line ends the task's wait, however many commands that takes.
 */

import type { Advice } from "../../shared/domain/advice.ts";
import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import { isAnswering } from "../../shared/domain/nodes/node-absence.ts";
import type { VolumeCopy, VolumeHome } from "../../shared/domain/objects.ts";
import { freeCopyAdvice } from "../../shared/domain/task-reasons/volumes.ts";
import { parseFolderName, shownName } from "../../shared/domain/volumes/folders.ts";
import { formatMinute, type Instant } from "../../shared/util/clock.ts";
import { type CommandLine, inOrder } from "../../shared/util/command-line.ts";
import { paragraphOf } from "../../shared/util/plain-text.ts";
import { formatBytes } from "../../shared/util/size.ts";
import { alternativesOf, emptyStart, type Way } from "./alternatives.ts";
import { canAnswer, isDisputed } from "./copies.ts";
import { describeBackups } from "./last-backup.ts";
import { isLost, type VolumeRecords } from "./records.ts";
import {
  bringsData,
  commandsFor,
  copiesWithData,
  emptyStartOf,
  isTheVolume,
  isUsable,
  type Source,
  sourcesOf,
  unmeasuredCopies,
} from "./recovery.ts";
import { SILENCE_IT } from "./sole-writers.ts";

export interface VolumeAdvice extends Advice {
  /** All of it as one paragraph, for a task's error and the API's `Advice`. */
  readonly text: string;
  /** When an age in the text changes. */
  readonly until?: Instant;
  /** The first command line of the text, if it loses no write that the managers know of. */
  readonly safeCommand?: CommandLine;
  /** The way with the newest data, unless it starts a volume empty: where they are, and its command. */
  readonly first?: { readonly text: string; readonly command: CommandLine };
  /** The empty start, if other replicas have the data. */
  readonly refillCommand?: CommandLine;
  /**
   * True while data are on their way or being measured, or their machine still answers. That is no
   * time to offer an empty start.
   */
  readonly isPending?: true;
}

/** For each of a task's volumes, what it could go on with. */
type Choices = readonly (readonly Source[])[];

/** Each volume takes its newest source, unless it has one of the preferred kind. */
function wayOf(records: VolumeRecords, choices: Choices, preferred?: Source["kind"]): Way {
  const sources = choices.flatMap(
    (own) => own.find(({ kind }) => kind === preferred) ?? own[0] ?? [],
  );
  return { sources, line: inOrder(commandsFor(records, sources)) };
}

/** The way with the newest data, and then those of these kinds that differ from it. */
function waysOf(
  records: VolumeRecords,
  choices: Choices,
  kinds: readonly Source["kind"][],
): readonly [Way, ...Way[]] {
  const best = wayOf(records, choices);
  const others = kinds
    .map((kind) => wayOf(records, choices, kind))
    .filter(({ sources }) => sources.some((one) => !best.sources.includes(one)));
  return [best, ...others];
}

function copiesIn({ sources }: Way): readonly VolumeCopy[] {
  return sources.flatMap((one) => (one.kind === "copy" ? one.copy : []));
}

/** Like `host-2 has an old copy of data (1.20 GiB, last written 2026-03-01 04:00 UTC)`. */
export function whoHas(copies: readonly VolumeCopy[]): string {
  const describe = ({ role, volume, size, isInUse, swarmService }: VolumeCopy): string => {
    const measured =
      size && `${formatBytes(size.bytes)}, last written ${formatMinute(size.lastWriteMs)}`;
    const inSwarm = swarmService && `a Docker Swarm runs ${swarmService} with it`;
    const facts = inSwarm ?? (isInUse ? "a container still runs with it" : measured);
    return `${role === "old" ? "an old" : "a"} copy of ${volume}${facts ? ` (${facts})` : ""}`;
  };
  return [...Map.groupBy(copies, ({ nodeId }) => nodeId).values()]
    .map((own) => `${own[0]?.hostname} has ${own.map(describe).join(" and ")}`)
    .join(", and ");
}

/** Says where the way's data come from. */
function describeWay(way: Way, now?: Instant): Pick<VolumeAdvice, "text" | "until"> {
  const copies = copiesIn(way);
  const saved = way.sources.filter((one) => one.kind === "backup");
  const backups = saved.length === 0 ? undefined : describeBackups(saved, now);
  const lacking = way.sources.flatMap(({ kind, name }) =>
    kind === "nothing" ? shownName(name) : [],
  );
  const isNews = copies.every((copy) => copy.isDisputed);
  const news = isNews ? ", which is newer than the backup that the cluster was restored from" : "";
  const rejoined = way.sources.filter((one) => one.kind === "rejoined");
  const paths = [...new Set(rejoined.map(({ name }) => shownName(name)))].join(", ");
  const sentences = [
    rejoined[0] && `${hostnameOf(rejoined[0].node)} has joined again, and may still have ${paths}.`,
    copies.length > 0 && `${whoHas(copies)}${news}.`,
    backups?.text,
    lacking.length > 0 &&
      `There is ${backups ? "none" : "no copy or backup"} of ${lacking.join(", ")}.`,
  ];
  return { ...backups, text: paragraphOf(sentences) };
}

/** Names each volume's newest copy if that is out of reach. */
function awayText(records: VolumeRecords, choices: Choices): string | undefined {
  const away = choices
    .flatMap(([best, second]) => (best && (second || best.kind === "nothing") ? best.name : []))
    .flatMap((name) => copiesWithData(records, name).slice(0, 1))
    .filter((copy) => !isUsable(records, copy));
  if (away.length === 0) return undefined;
  const busy = away.filter(({ nodeId }) => canAnswer(records.nodeOf(nodeId)));
  const hosts = [...new Set(busy.map(({ hostname }) => hostname))].join(", ");
  const remedy = hosts && ` ${freeCopyAdvice(hosts)}.`;
  return `${whoHas(away)}, but can't offer that now.${remedy}`;
}

function isHomeDown(records: VolumeRecords, { sources }: Way): boolean {
  return sources.some(
    ({ kind, home }) =>
      kind !== "home" && home && records.nodeOf(home.nodeId)?.status.state === "down",
  );
}

/** A person has asked for data already, and every other command would be refused. */
function arrivalAdvice(records: VolumeRecords, names: readonly string[]): VolumeAdvice | undefined {
  const move = names
    .flatMap((name) => records.movesOf(name))
    .find((one) => bringsData(records, one));
  return move && pending(`The data are on their way to ${move.targetHostname}.`);
}

function pending(text: string): VolumeAdvice {
  return { text, intro: text, alternatives: [], isPending: true };
}

/** The machine has the newest data, and may still write. No other way is offered while it answers. */
function answeringAdvice(
  records: VolumeRecords,
  homes: readonly VolumeHome[],
): VolumeAdvice | undefined {
  const node = homes.map(({ nodeId }) => records.nodeOf(nodeId)).find(isAnswering);
  return (
    node && pending(`The data are on ${hostnameOf(node)}, which still answers. ${SILENCE_IT}.`)
  );
}

/** A replica copies newer data from the others than an old copy or a backup has. */
function refillAdvice(records: VolumeRecords, lost: readonly string[]): VolumeAdvice | undefined {
  const isFound = (name: string): boolean =>
    copiesWithData(records, name).some(
      (one) => isUsable(records, one) && isTheVolume(records, one),
    );
  if (!lost.every((name) => records.isReplicated(name) && !isFound(name))) return undefined;
  const start = emptyStart(records, lost);
  const text = "The other replicas have the data, and fill an empty volume.";
  return { text, alternatives: [start], refillCommand: start.command };
}

/** No command goes by a guess at which data are the newest. */
function measuringAdvice(records: VolumeRecords, choices: Choices): VolumeAdvice | undefined {
  const copies = choices.flatMap((own) => {
    const offered = own.find(({ kind }) => kind === "copy");
    if (offered === undefined) return [];
    const hasRival =
      own.some(({ kind }) => kind === "home" || kind === "backup") ||
      copiesWithData(records, offered.name).length > 1;
    return hasRival ? unmeasuredCopies(records, offered.name) : [];
  });
  if (copies.length === 0) return undefined;
  const text = `${whoHas(copies)}. Skep names the newest data once it has measured that. To choose sooner, take a copy from \`skep volume ls\` with the command "skep volume use".`;
  return pending(text);
}

/**
 * For all volumes of one task. Returns undefined unless one is lost, and there is more to say than
 * that the task can start without it.
 *
 * @param now undefined for a text without ages, which stays true
 */
export function recoveryAdvice(
  records: VolumeRecords,
  homes: readonly VolumeHome[],
  now?: Instant,
): VolumeAdvice | undefined {
  const lost = homes.filter((home) => isLost(records, home)).map(({ id }) => id);
  if (lost.length === 0) return undefined;
  const arrival = arrivalAdvice(
    records,
    homes.map(({ id }) => id),
  );
  const simple = arrival ?? answeringAdvice(records, homes) ?? refillAdvice(records, lost);
  if (simple !== undefined) return simple;
  const choices = homes.map((home) => sourcesOf(records, home.id, home));
  const measuring = measuringAdvice(records, choices);
  if (measuring !== undefined) return measuring;
  const ways = waysOf(records, choices, ["copy", "backup"]);
  const losesNothing = ({ sources }: Way): boolean =>
    sources.every(
      (one) => one.kind === "home" || (one.kind === "copy" && isTheVolume(records, one.copy)),
    );
  const bringsAll = ({ sources, line }: Way): boolean =>
    line !== "" && sources.every(({ kind }) => kind !== "nothing");
  const isEmptyStart = ({ sources, line }: Way): boolean => {
    const lacking = sources.flatMap(({ kind, name }) => (kind === "nothing" ? name : []));
    return line === emptyStartOf(records, lacking);
  };
  const offered = ways.filter((way) => !isEmptyStart(way));
  const texts = offered.map((way) => {
    const facts = describeWay(way, now);
    const kinds = way.sources
      .filter(({ name, kind }) => kind === "rejoined" || !parseFolderName(name))
      .map(({ kind }) => kind);
    const verb =
      kinds.includes("copy") || kinds.includes("rejoined")
        ? "To use that"
        : kinds.includes("backup")
          ? "To restore it"
          : "To continue";
    const when =
      isHomeDown(records, way) && !losesNothing(way) ? "If the node is off for good" : verb;
    const text = `${facts.text} ${when}: \`${way.line}\`.`;
    return way.line ? { ...facts, text } : facts;
  });
  const away = awayText(records, choices);
  const text = paragraphOf([away, ...texts.map((one) => one.text)]);
  if (text === "") return undefined;
  const until = Math.min(...texts.flatMap((one) => one.until ?? []));
  return {
    text,
    ...listOf(records, offered, losesNothing(ways[0]), away),
    ...(Number.isFinite(until) && { until }),
    ...(bringsAll(ways[0]) && {
      first: { text: describeWay(ways[0]).text, command: ways[0].line },
    }),
    ...(losesNothing(ways[0]) && { safeCommand: ways[0].line }),
  };
}

/** Asks which data the tasks with these volumes shall use, after a restore of the cluster. */
export function disputeAdvice(
  records: VolumeRecords,
  names: readonly string[],
): VolumeAdvice | undefined {
  const disputed = names.filter((name) => isDisputed(records, name));
  if (disputed.length === 0) return undefined;
  const arrival = arrivalAdvice(records, names);
  if (arrival !== undefined) return arrival;
  const choices = names.map((name) => sourcesOf(records, name, records.homeOf(name)));
  const measuring = measuringAdvice(records, choices);
  if (measuring !== undefined) return measuring;
  const ways = waysOf(records, choices, ["copy", "home", "nothing"]);
  const texts = ways.map((way) => {
    const decided = way.sources.filter(({ name }) => disputed.includes(name));
    const [first] = decided;
    if (
      way.sources.every(
        ({ kind, name }) => kind === "nothing" || (kind === "home" && !disputed.includes(name)),
      )
    )
      return `To start without it: \`${way.line}\`.`;
    const isAtHome = first?.kind === "home" && decided.every(({ kind }) => kind === "home");
    const what = isAtHome ? `the data on ${hostnameOf(first.node)}` : "it";
    const goOn = `To continue with ${what}: \`${way.line}\`.`;
    return paragraphOf([describeWay(way).text, goOn]);
  });
  const away = awayText(records, choices);
  // Tasks may have written at a home that has not set the volume aside.
  const isRival = (one: Source, name: string): boolean =>
    one.kind === "home" &&
    !records.recordedCopiesOf(name).some((copy) => copy.isDisputed && copy.nodeId === one.node.id);
  const isSafe =
    away === undefined &&
    choices.every(([best, ...others]) => {
      if (best === undefined || others.length === 0) return best?.kind !== "nothing";
      const isNewest =
        best.kind === "copy" && (best.copy.isDisputed || isTheVolume(records, best.copy));
      return isNewest && !others.some((one) => isRival(one, best.name));
    });
  const text = paragraphOf([away, ...texts]);
  return {
    text,
    ...listOf(records, ways, isSafe, away),
    ...(isSafe && { safeCommand: ways[0].line }),
  };
}

/** The data that no command can bring are named before the list. */
function listOf(
  records: VolumeRecords,
  ways: readonly Way[],
  isFirstSafe: boolean,
  away: string | undefined,
): Advice {
  const facts = ways.filter(({ line }) => line === "").map((way) => describeWay(way).text);
  const intro = paragraphOf([away, ...facts]);
  return { ...(intro && { intro }), alternatives: alternativesOf(records, ways, isFirstSafe) };
}
