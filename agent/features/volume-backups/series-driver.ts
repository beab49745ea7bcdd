/** Adds a snapshot to a series in its repository, and removes old ones: for a volume, or for the cluster. */
import { Readable } from "node:stream";
import type {
  BackupTarget,
  KeepRule,
} from "../../../shared/features/volume-backups/backups-topic.ts";
import { refusal } from "../../volumes/volume-store-driver.ts";
import { lossText, repositoryFault } from "./decisions.ts";
import {
  FEW_RETRIES,
  Restic,
  type ResticCall,
  ResticError,
  type ResticHost,
  SHORT_CALL,
} from "./restic-driver.ts";
import {
  type Listing,
  listingOf,
  noteTags,
  parseMessage,
  parseRepackedMiB,
  type ResticSnapshot,
  seriesTag,
} from "./restic-output.ts";
import { moveUnusedKeys } from "./unfinished-init-driver.ts";

export type OnBytes = (doneBytes: number, totalBytes: number) => void;

export interface Pass extends Pick<ResticCall, "cwd" | "input" | "accepts" | "onBusy"> {
  /** These follow `restic backup --json`. */
  readonly args: readonly string[];
  readonly onBytes: OnBytes;
}

export interface MadeSnapshot {
  /** restic before 0.15 prints only its beginning. */
  readonly id: string;
  readonly bytes: number;
  readonly files: number;
  /** What the repository did not have yet. */
  readonly addedBytes: number;
}

const STALLED_MS = 15 * 60_000;
/** restic's `prune` is silent while it downloads. */
const PRUNE_PATIENCE_MS = 60 * 60_000;

export class Series {
  readonly restic: Restic;
  /** All snapshots of the repository, as `open`, `finish` or `relist` has last read them. */
  snapshots: readonly ResticSnapshot[] = [];
  readonly #target: BackupTarget;
  /** The snapshot that `finish` has returned. */
  #finishedId: string | undefined;

  private constructor(restic: Restic, target: BackupTarget) {
    this.restic = restic;
    this.#target = target;
  }

  /** Checks the tools and the password. Makes the repository for a first backup. */
  static async open(host: ResticHost, target: BackupTarget, signal: AbortSignal): Promise<Series> {
    const series = new Series(await Restic.open(host, target.access), target);
    let history: Listing["finished"] | undefined;
    try {
      history = (await series.relist(signal)).finished;
    } catch (error) {
      if (!isAbsence(error)) throw error;
    }
    const fault = repositoryFault(target, history);
    if (fault !== undefined) throw refusal(fault);
    if (history === undefined) {
      await requirePlace(host, target, signal);
      await moveUnusedKeys(target.access.location);
      await series.restic.run(["init"], SHORT_CALL, signal);
    } else await series.restic.unlock(target.deadHosts, signal);
    return series;
  }

  async relist(signal: AbortSignal): Promise<Listing> {
    this.snapshots = await this.restic.snapshots(signal);
    return listingOf(this.snapshots);
  }

  /** Makes a snapshot, which is no backup before `finish`. */
  async pass({ args, onBytes, ...call }: Pass, signal: AbortSignal): Promise<MadeSnapshot> {
    let position = "";
    let made: MadeSnapshot | undefined;
    const onLine = (line: string): boolean => {
      const message = parseMessage(line);
      if (message?.message_type === "summary" && message.snapshot_id !== undefined) {
        const { total_bytes_processed: bytes = 0, total_files_processed: files = 0 } = message;
        made = { id: message.snapshot_id, bytes, files, addedBytes: message.data_added ?? 0 };
      }
      if (message?.message_type !== "status") return false;
      const { bytes_done = 0, files_done = 0, total_bytes = 0 } = message;
      onBytes(bytes_done, total_bytes);
      const before = position;
      position = `${bytes_done} ${files_done} ${total_bytes}`;
      return position !== before;
    };
    const watched = { ...call, patienceMs: STALLED_MS, onLine };
    await this.restic.run(["backup", "--json", ...args], watched, signal);
    if (made === undefined) throw new ResticError("restic named no snapshot");
    return made;
  }

  /** Gives a snapshot the tags that let a restore use it. It may get another id by that. */
  async finish(
    id: string,
    tags: string,
    signal: AbortSignal,
  ): Promise<Listing["finished"][number]> {
    // restic writes a copy with the tags, and then removes the snapshot. A storage that refuses
    // the removal makes old versions fail, so the list decides.
    let failure: unknown = new ResticError("restic did not tag the new snapshot");
    await this.#tag(id, tags, signal).catch((error: unknown) => {
      failure = error;
    });
    if (failure instanceof ResticError && failure.trouble === "locked") {
      const args = ["--force", "--tag", noteTags(id, tags), "--stdin", "--stdin-filename", "note"];
      await this.pass({ args, input: Readable.from([id]), onBytes: () => {} }, signal);
    }
    const { finished } = await this.relist(signal);
    const found = finished.find(({ original }) => original.startsWith(id));
    if (found === undefined) throw failure;
    this.#finishedId = found.id;
    return found;
  }

  #tag(id: string, tags: string, signal: AbortSignal): Promise<void> {
    return this.restic.run(["tag", "--no-lock", "--set", tags, id], SHORT_CALL, signal);
  }

  /** The rule sees only real tags. The newest backup keeps its note, because the leader has its id. */
  async #replaceNotes(signal: AbortSignal): Promise<void> {
    const newest = this.#finishedId ?? listingOf(this.snapshots).finished.at(-1)?.id;
    for (const { id, tags, note } of this.snapshots) {
      if (note === undefined || id === newest) continue;
      await this.#tag(id, (tags ?? []).join(","), signal);
      await this.restic.run(["forget", note], SHORT_CALL, signal);
    }
  }

  /**
   * Removes the snapshots with these ids, and those of the series that the rule does not keep.
   * @param freesData false leaves their data in the repository, because finding those is slow
   */
  async prune(
    keep: KeepRule | undefined,
    ids: readonly string[],
    signal: AbortSignal,
    freesData = true,
  ): Promise<void> {
    await this.#replaceNotes(signal);
    const rule = Object.entries(keep ?? {}).flatMap(([unit, n]) => [`--keep-${unit}`, `${n}`]);
    const byRule = ["--group-by", "", "--tag", seriesTag(this.#target.series), ...rule];
    const choices = [keep === undefined ? [] : byRule, ids].filter(({ length }) => length > 0);
    for (const choice of choices) {
      const isLast = freesData && choice === choices.at(-1);
      const prune = isLast ? ["--prune", "--cleanup-cache"] : [];
      const call = { patienceMs: PRUNE_PATIENCE_MS, maxRetries: isLast ? Infinity : FEW_RETRIES };
      await this.restic.run(["forget", ...prune, ...choice], call, signal);
    }
  }

  /**
   * `forget --prune` would free nothing unless it removes a snapshot itself.
   * @returns false if the limit may have left work for another call
   */
  async freeData(maxRepackMiB: number | undefined, signal: AbortSignal): Promise<boolean> {
    const limit = maxRepackMiB === undefined ? [] : ["--max-repack-size", `${maxRepackMiB}M`];
    let repackedMiB = 0;
    const onLine = (line: string): boolean => {
      repackedMiB = parseRepackedMiB(line) ?? repackedMiB;
      return true;
    };
    const call = { patienceMs: PRUNE_PATIENCE_MS, onLine };
    await this.restic.run(["prune", "--cleanup-cache", ...limit], call, signal);
    // restic stops before the file that would exceed the limit.
    return repackedMiB < (maxRepackMiB ?? Infinity) / 2;
  }
}

/** A place that has lost the other volumes' repositories is most often a disk that is not mounted. */
async function requirePlace(
  host: ResticHost,
  { name, access, neighbours = [] }: BackupTarget,
  signal: AbortSignal,
): Promise<void> {
  for (const { location } of neighbours) {
    const restic = await Restic.open(host, { ...access, location });
    // A neighbour may have another password or login, so only its plain absence counts.
    if (!(await restic.list(signal).then(() => false, isAbsence))) return;
  }
  const [first] = neighbours;
  if (first !== undefined) throw refusal(lossText(name, first.name, "is gone from the same place"));
}

function isAbsence(error: unknown): boolean {
  return error instanceof ResticError && error.trouble === "no repository";
}
