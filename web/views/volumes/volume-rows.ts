/** Decides what the page says about a volume and about a move. */

import type { Advice } from "../../../shared/domain/advice.ts";
import type { VolumeReport } from "../../../shared/domain/api/volume-report.ts";
import type { MoveCause } from "../../../shared/domain/objects.ts";
import { dropWarning, stopWarning } from "../../../shared/features/volume-backups/backup-words.ts";
import type { MoveReport } from "../../../shared/features/volume-moves/move-report.ts";
import type { Tone } from "../../service-state.ts";
import { capitalized } from "../service/change-words.ts";
import { byTrouble } from "../trouble-first.ts";

export interface VolumeRow {
  readonly volume: VolumeReport;
  readonly state: { readonly word: string; readonly tone: Tone };
  /** Whole sentences about what is wrong. */
  readonly notes: readonly string[];
  readonly advice?: Advice;
  /** The newest size that a backup or a move has found. */
  readonly size?: {
    readonly bytes: number;
    readonly source: "backup" | "move";
    readonly at: string;
  };
}

const TONES: ReadonlyMap<string, Tone> = new Map([
  ["ready", "good"],
  ["new", "idle"],
  ["no home yet", "idle"],
  ["not local", "idle"],
  ["node drained", "warning"],
  ["node paused", "warning"],
]);

/** The volumes in trouble come first. */
export function volumeRows(
  volumes: readonly VolumeReport[],
  moves: readonly MoveReport[] = [],
): readonly VolumeRow[] {
  return volumes
    .map((volume): VolumeRow => {
      const notes = notesOf(volume);
      const size = sizeOf(volume, moves);
      const advice = adviceOf(volume);
      const state = stateOf(volume, notes.length > 0 || volume.Choice !== undefined);
      return { volume, state, notes, ...(advice && { advice }), ...(size && { size }) };
    })
    .sort((a, b) => byTrouble(a.state, b.state));
}

function stateOf({ State, Moving, Backup }: VolumeReport, hasNotes: boolean): VolumeRow["state"] {
  if (Moving !== undefined)
    return {
      word: `${Moving.IsRestore ? "Restoring on" : "Moving to"} ${Moving.To}`,
      tone: "busy",
    };
  const tone = TONES.get(State) ?? "critical";
  const trouble =
    (Backup?.Stopped && "Not backed up") ||
    (Backup?.Error && "Backup failed") ||
    (Backup?.Drop && "Backup shrank");
  if (State === "ready" && trouble) return { word: trouble, tone: "warning" };
  return { word: capitalized(State), tone: hasNotes && tone !== "critical" ? "warning" : tone };
}

function notesOf(volume: VolumeReport): readonly string[] {
  const { Name, Warning, StaysBecause, Move, Backup } = volume;
  return [
    Warning,
    StaysBecause ?? (Move?.Error && `The volume did not get to ${Move.To}: ${Move.Error}`),
    Backup?.Stopped && capitalized(stopWarning(Name, Backup.Stopped, Backup.Last !== undefined)),
    Backup?.Drop && capitalized(dropWarning(Name, Backup.Drop)),
    Backup?.Error && `The last backup failed: ${Backup.Error}`,
    Backup?.Warning && `The last backup succeeded, but ${Backup.Warning}`,
  ].flatMap((text) => text || []);
}

/** A choice has the last backup in its place among the copies. */
function adviceOf({ Choice, Backup }: VolumeReport): Advice | undefined {
  if (Choice !== undefined) return { ...Choice, intro: capitalized(Choice.intro ?? "") };
  if (Backup?.Restore === undefined) return undefined;
  const text = "If the data are lost for good, restore the last backup.";
  return { alternatives: [{ command: Backup.Restore, text, loses: "what was written since" }] };
}

function sizeOf({ Name, Backup }: VolumeReport, moves: readonly MoveReport[]): VolumeRow["size"] {
  // A move of several volumes knows only their sum.
  const move = moves.findLast(({ Volumes, Bytes }) => Volumes.join() === Name && Bytes > 0);
  const last = Backup?.Last;
  if (last && (move === undefined || Date.parse(last.Time) >= Date.parse(move.CreatedAt)))
    return { bytes: last.Bytes, source: "backup", at: last.Time };
  return move && { bytes: move.Bytes, source: "move", at: move.CreatedAt };
}

export const STEPS: Readonly<Record<MoveReport["Step"], readonly [word: string, tone: Tone]>> = {
  probing: ["Checking the nodes", "busy"],
  copying: ["Copying", "busy"],
  stopping: ["Stopping the tasks", "busy"],
  finishing: ["Copying the rest", "busy"],
  adopting: ["Switching over", "busy"],
  starting: ["Starting the tasks", "busy"],
  keeping: ["Done", "good"],
  undoing: ["Undoing", "warning"],
  failed: ["Given up", "warning"],
  probed: ["Checked", "idle"],
};

export const CAUSES: Readonly<Record<MoveCause, string>> = {
  command: "Asked for by a user",
  restore: "Restore from a backup",
  drain: "The node was drained",
  constraint: "A constraint has changed",
  rebalance: "Rebalancing",
  use: "A user chose another copy",
};
