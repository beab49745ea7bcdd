/** Reads what restic 0.14 to 0.19 prints, and names the tags that Skep gives its snapshots. */

import {
  HOWS,
  isSeries,
  isSnapshotId,
} from "../../../shared/features/volume-backups/backups-topic.ts";
import type { ListedFile } from "../../../shared/features/volume-backups/dumps.ts";
import { NEEDS_AZURE } from "../../../shared/features/volume-backups/repository.ts";
import type { MeasuredSnapshot } from "../../../shared/features/volume-backups/size-drop.ts";
import { jsonIn } from "../../../shared/util/json.ts";

/** A snapshot has this tag until Skep knows that it is whole. No restore uses such a snapshot. */
export const UNFINISHED_TAG = "skep-unfinished";
const SERIES_TAG = "skep-series=";
/** restic before 0.17 does not store a snapshot's size. */
const BYTES_TAG = "skep-bytes=";
const FILES_TAG = "skep-files=";
const DUMP_TAG = /^skep-dump=(\d{1,15}):(.+)$/;
const HOW_TAG = "skep-how=";
const SOUND_TAG = "skep-sound";
const NOTE_FOR_TAG = "skep-note-for=";
const NOTED_TAG = "skep-noted:";

export function seriesTag(series: string): string {
  return `${SERIES_TAG}${series}`;
}

export function finishedTags(snapshot: Omit<MeasuredSnapshot, "id" | "takenMs">): string {
  const { series, bytes, files, dumps = {}, isSound, how } = snapshot;
  return [
    seriesTag(series),
    `${BYTES_TAG}${bytes}`,
    ...(files === undefined ? [] : [`${FILES_TAG}${files}`]),
    // A dump's path has neither a comma nor white space.
    ...Object.entries(dumps).map(([dump, size]) => `skep-dump=${size}:${dump}`),
    ...(isSound ? [SOUND_TAG] : []),
    ...(how === undefined ? [] : [`${HOW_TAG}${how}`]),
  ].join(",");
}

/** The value of `--time`, for a restic whose time zone is UTC. */
export function resticTime(ms: number): string {
  return new Date(ms).toISOString().replace("T", " ").replace("Z", "");
}

export interface Listing {
  /** Oldest first. `original` is the id that the snapshot had before it got its tags. */
  readonly finished: readonly (MeasuredSnapshot & { readonly original: string })[];
  readonly unfinished: readonly string[];
}

export interface ResticSnapshot {
  readonly id: string;
  readonly time: string;
  readonly original?: string;
  readonly tags?: readonly string[] | null;
  /** The id of the note that holds these tags for the snapshot. */
  readonly note?: string;
}

/**
 * restic changes no tags while another machine has a lock, also a dead one. A note stands in for
 * that change: an unfinished snapshot whose own tags say which tags another snapshot should have.
 */
export function noteTags(id: string, tags: string): string {
  const noted = tags.split(",").map((tag) => `${NOTED_TAG}${tag}`);
  return [UNFINISHED_TAG, `${NOTE_FOR_TAG}${id}`, ...noted].join(",");
}

/** Gives each snapshot the tags of its note, and leaves that note out. */
export function withNotesApplied(all: readonly ResticSnapshot[]): readonly ResticSnapshot[] {
  const notes = all.filter(({ tags }) => tagValue(tags, NOTE_FOR_TAG));
  const applied = all.map((snapshot): ResticSnapshot => {
    const note = notes.find(({ tags }) =>
      snapshot.id.startsWith(`${tagValue(tags, NOTE_FOR_TAG)}`),
    );
    if (note === undefined) return snapshot;
    const tags = (note.tags ?? []).flatMap((tag) => tagValue([tag], NOTED_TAG) ?? []);
    return { ...snapshot, tags, note: note.id };
  });
  const used = new Set(applied.map(({ note }) => note));
  return applied.filter(({ id }) => !used.has(id));
}

const MIB_PER_UNIT: Readonly<Record<string, number>> = { MiB: 1, GiB: 2 ** 10, TiB: 2 ** 20 };

/** Reads the line of `restic prune` that says how much it rewrites. Less than a MiB counts as 0. */
export function parseRepackedMiB(line: string): number | undefined {
  const [, size, unit = ""] = /^to repack: +\d+ blobs \/ ([\d.]+) (\w+)/.exec(line) ?? [];
  return size === undefined ? undefined : Number(size) * (MIB_PER_UNIT[unit] ?? 0);
}

export function tagValue(tags: ResticSnapshot["tags"], prefix: string): string | undefined {
  return tags?.find((tag) => tag.startsWith(prefix))?.slice(prefix.length);
}

/** Leaves out the snapshots that others have made in the repository. */
export function listingOf(all: readonly ResticSnapshot[]): Listing {
  const finished = all.flatMap(({ id, time, original = id, tags }) => {
    const value = (prefix: string): string | undefined => tagValue(tags, prefix);
    const [series = "", bytes] = [value(SERIES_TAG), Number(value(BYTES_TAG))];
    const takenMs = Date.parse(time);
    const isValid = isSnapshotId(id) && isSeries(series) && Number.isSafeInteger(bytes);
    if (!(isValid && bytes >= 0 && takenMs >= 0)) return [];
    return [{ id, takenMs, bytes, series, original, ...measuresIn(tags ?? [], value(FILES_TAG)) }];
  });
  return {
    finished: finished.sort((a, b) => a.takenMs - b.takenMs),
    unfinished: all.filter(({ tags }) => tags?.includes(UNFINISHED_TAG)).map(({ id }) => id),
  };
}

function measuresIn(
  tags: readonly string[],
  files: string | undefined,
): Pick<MeasuredSnapshot, "files" | "dumps" | "isSound" | "how"> {
  const how = HOWS.find((one) => one === tagValue(tags, HOW_TAG));
  const dumps = tags.flatMap((tag) => {
    const [, size, dump] = DUMP_TAG.exec(tag) ?? [];
    return dump === undefined ? [] : [[dump, Number(size)]];
  });
  return {
    ...(files !== undefined && { files: Number(files) }),
    dumps: Object.fromEntries(dumps),
    isSound: tags.includes(SOUND_TAG),
    ...(how && { how }),
  };
}

/** Reads a line of `ls --json`. A snapshot has the volume's folder at its top. */
export function parseListedFile(line: string): ListedFile | undefined {
  if (!line.startsWith("{")) return undefined;
  const { type, path = "", size = 0, mtime } = JSON.parse(line);
  if (type !== "file") return undefined;
  return { path: path.replace(/^\/[^/]*\//, ""), bytes: size, changedMs: Date.parse(mtime) };
}

/** A line of `--json`. */
export interface ResticMessage {
  readonly message_type?: string;
  readonly message?: string;
  readonly item?: string;
  readonly error?: { readonly message?: string; readonly Err?: unknown };
  readonly snapshot_id?: string;
  readonly data_added?: number;
  readonly bytes_done?: number;
  readonly files_done?: number;
  readonly bytes_restored?: number;
  readonly total_bytes?: number;
  readonly total_bytes_processed?: number;
  readonly total_files_processed?: number;
}

/** Returns undefined for a line of plain text. */
export function parseMessage(line: string): ResticMessage | undefined {
  // Old versions clear the terminal's line before a status.
  const start = line.indexOf('{"message_type"');
  return start < 0 ? undefined : (jsonIn(line.slice(start)) as ResticMessage | undefined);
}

const ENOENT = 2;

/** Returns the text of a line of standard error. */
export function complaintIn(line: string): string {
  const message = parseMessage(line);
  if (message === undefined) return line.trim();
  const { error, item } = message;
  // Old versions print an error's number instead of its text.
  const ofNumber = error?.Err === ENOENT ? "no such file or directory" : "it can't be read";
  return message.message ?? error?.message ?? `${item}: ${ofNumber}`;
}

export function isVanishedFile(complaint: string): boolean {
  return complaint.includes("no such file or directory");
}

/** The last line of a backup that lacks some files. It says nothing that the others don't. */
export function isIncompleteNote(complaint: string): boolean {
  return complaint.includes("at least one source file could not be read");
}

export function isRetry(complaint: string): boolean {
  return complaint.includes("returned error, retrying");
}

export type Trouble = "no repository" | "wrong password" | "locked" | "other";

/** Goes by the texts, because restic before 0.17 exits with 1 for all of these. */
export function troubleIn(complaints: readonly string[]): Trouble {
  const text = complaints.join("\n");
  if (text.includes("wrong password or no key found")) return "wrong password";
  if (text.includes("repository is already locked")) return "locked";
  const isMissing =
    /repository does not exist|unable to open config file.*(no such file|(file|key|bucket|blob|container|object|>) does( not|n't) exist|not ?found|\b404\b)/i;
  // Azure's client prints the server's answer on later lines.
  const isMissingOnAzure = /unable to open config file.*^RESPONSE 404\b/ms;
  return isMissing.test(text) || isMissingOnAzure.test(text) ? "no repository" : "other";
}

const ADVICE: Readonly<Record<Exclude<Trouble, "locked" | "other">, string>> = {
  "no repository": "the volume has no repository there",
  "wrong password":
    "wrong password: the secret of skep.backup.password does not open the repository",
};

function lockText(complaint: string): string {
  const [, host] = /already locked.* by PID \d+ on (\S+)/.exec(complaint) ?? [];
  const [, time] = /lock was created at (\d{4}-\S+ \d\d:\d\d)/.exec(complaint) ?? [];
  const holder = host && time ? `, on ${host} at ${time}` : "";
  return (
    `another restic has locked the repository${holder}. If that one has died, its lock expires after 30 minutes, ` +
    "or at once with `restic unlock --remove-all`"
  );
}

/** `repositoryName` begins the names of a stack's repositories in the cluster's place so. */
const TEAMS_REPOSITORY = /\/_[^/]+\.[^/]+$/;
const TEAMS_PASSWORD =
  "wrong password: the stack's password comes from that of the cluster's backups, and does not open the repository. " +
  "An admin adds it with `restic key add`, or names the earlier secret with " +
  "`skep backup schedule --password`";

/** restic prints Go's stack after an error that it did not expect: a function, and then its file. */
const STACK_FRAME = /^\S+\n\s*\S+\.(go|s):\d+$/gm;

/** After this warning restic lists the other snapshots, and exits with 0. */
export function isAboutUnreadableSnapshot(warning: string): boolean {
  return /could not load|failed to load|^Ignoring /i.test(warning);
}

/** The result may still hold secrets. */
export function explain(complaints: readonly string[], location = ""): string {
  const trouble = troubleIn(complaints);
  if (trouble === "wrong password" && TEAMS_REPOSITORY.test(location)) return TEAMS_PASSWORD;
  if (trouble === "locked") return lockText(complaints.join("\n"));
  if (trouble !== "other") return ADVICE[trouble];
  if (location.startsWith("azure:") && complaints.join().includes("invalid backend"))
    return NEEDS_AZURE;
  const texts = complaints
    .join("\n")
    .replace(STACK_FRAME, "")
    .split("\n")
    .filter((text) => text !== "" && !isIncompleteNote(text))
    .map((text) => text.replace(/^Fatal: /, "").replace(/, retrying after [^:]+/, ""));
  const lines = [...new Set(texts)].slice(-3).join("\n");
  return `restic: ${lines.replace(/\s*Is there a repository at.*/s, "").replaceAll("\n", "; ")}`;
}

/** Returns a number that grows with the version, such as 14 for 0.14.0. */
export function parseVersion(text: string): number {
  const [, major = 0, minor = 0] = /^restic (\d+)\.(\d+)/.exec(text) ?? [];
  return Number(major) * 1000 + Number(minor);
}
