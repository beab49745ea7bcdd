/** Brings the volumes and folders back, one after the other. One that fails keeps no other away. */

import type { FinishedRecovery } from "../../../../shared/contract/cluster-state.ts";
import type { BodyOf } from "../../../../shared/contract/lookup.ts";
import { titleOf } from "../../../../shared/domain/volumes/folders.ts";
import {
  type MissingVolume,
  RECOVERY_PATH,
} from "../../../../shared/features/cluster-backups/recovery.ts";
import { shortSnapshotId } from "../../../../shared/features/volume-backups/backups-topic.ts";
import type { MoveReport } from "../../../../shared/features/volume-moves/move-report.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { formatBytes } from "../../../../shared/util/size.ts";
import { EXIT, RefusalError } from "../../../base/exit.ts";
import type { AnswerAt } from "../../../connection/api-client.ts";
import type { CliContext } from "../../../context/context.ts";
import { pollPatiently, progressPrinter } from "../../../context/follow-progress.ts";
import { MOVES_PATH } from "../../volume-moves/follow-move.ts";
import { sourceOf, twinOf, type VolumeStep } from "./plan.ts";
import { choiceText, dumpText, type Waiting } from "./words.ts";

type RecoveryCall = "survey" | "state" | "folder" | "nodes" | "volume";
type RecoveryRoute<Call extends RecoveryCall = RecoveryCall> = `POST /skep/v1/recovery/${Call}`;

/** A restore takes as long as its data need. skepd ends one that makes no progress. */
export function callRecovery<Call extends RecoveryCall>(
  context: CliContext,
  call: Call,
  body: BodyOf<RecoveryRoute<Call>>,
): Promise<AnswerAt<"POST", `/skep/v1/recovery/${Call}`>>;
export function callRecovery(
  context: CliContext,
  call: RecoveryCall,
  body: BodyOf<RecoveryRoute>,
): Promise<unknown> {
  const options = { method: "POST", body, signal: context.signal, timeoutMs: 0 } as const;
  return context.api().call(`${RECOVERY_PATH}/${call}`, options);
}

export interface VolumesJob {
  /** This machine's id. */
  readonly node: string;
  readonly steps: readonly VolumeStep[];
  /** True if the tasks may start on the volume, although only its dump is reliable. */
  readonly mayStart: (volume: MissingVolume) => boolean;
}

/** All folders are on the disk before a task starts, because a task may write into those inside its own. */
export async function bringVolumesBack(
  context: CliContext,
  job: VolumesJob,
): Promise<readonly Waiting[]> {
  const waiting = new Map<string, Waiting>();
  const attempt = async (
    { volume }: VolumeStep,
    work: () => Promise<string | undefined>,
  ): Promise<void> => {
    const reason = await work().catch((error: unknown) => {
      if (!(error instanceof RefusalError) || error.exitCode === EXIT.unavailable) throw error;
      return error.message;
    });
    if (reason !== undefined) waiting.set(volume.Name, { volume, reason });
  };
  for (const step of job.steps) await attempt(step, () => prepare(context, job, step, waiting));
  const lacking = [...waiting.values()].map(({ volume }) => volume.Path);
  for (const step of job.steps.filter(({ volume }) => !waiting.has(volume.Name))) {
    const inner = step.kind === "folder" && step.without.find((path) => lacking.includes(path));
    await attempt(step, async () =>
      inner ? `the folder ${inner} inside it is not back` : take(context, job, step),
    );
  }
  return [...waiting.values()];
}

/** @param twin see `twinOf` */
function doneText({ kind, volume: { Name, Snapshot } }: VolumeStep, twin?: string): string {
  if (twin !== undefined)
    return `Restored ${titleOf(Name)} with the backup of ${twin}, which has the same path.`;
  if (kind === "dump") return `The tasks of ${titleOf(Name)} may start.`;
  if (kind === "read-only") return `This machine has ${titleOf(Name)}.`;
  const from =
    Snapshot && ` (${formatBytes(Snapshot.Bytes)}) from snapshot ${shortSnapshotId(Snapshot.ID)}`;
  return `Restored ${titleOf(Name)}${from ?? ""}.`;
}

/** Puts a folder's files in place. Resolves with why the volume can't come back, if it can't. */
async function prepare(
  context: CliContext,
  job: VolumesJob,
  step: VolumeStep,
  waiting: ReadonlyMap<string, Waiting>,
): Promise<string | undefined> {
  const { Name, Path: path, Snapshot } = step.volume;
  if (step.kind === "wait") return step.reason;
  if (step.kind === "ask") return choiceText(step.volume, context.now());
  if ("inside" in step && step.inside !== undefined && waiting.has(step.inside))
    return `it is inside ${titleOf(step.inside)}, which is not back`;
  if (step.kind === "folder" && sourceOf(step, job.steps) === undefined) {
    context.note(`${escapedLine(`Restoring ${titleOf(Name)}`)}\n`);
    const body = { Name, Snapshot: Snapshot?.ID ?? "", Without: step.without };
    await callRecovery(context, "folder", body);
  }
  if (step.kind !== "part" && step.kind !== "read-only") return undefined;
  // A backup has an empty folder where another disk was mounted.
  const { HasContent } = await context.api().call("/skep/v1/path", { query: { path } });
  if (HasContent) return undefined;
  return step.kind === "part"
    ? `it has no backup, and that of ${titleOf(step.inside)} has no files there`
    : "it has no backup. Put its files on this machine";
}

/** Gives the cluster the volume. Resolves with why its tasks wait on, if they do. */
async function take(
  context: CliContext,
  job: VolumesJob,
  step: VolumeStep,
): Promise<string | undefined> {
  const { volume, kind } = step;
  const { Name, Snapshot, Secrets, Move, Dump } = volume;
  const Start = job.mayStart(volume);
  const From = sourceOf(step, job.steps);
  const FromHow = job.steps.find((one) => one.volume.Name === From)?.volume.Snapshot?.How;
  const tell = (): Promise<MoveReport | FinishedRecovery> =>
    callRecovery(context, "volume", {
      Node: job.node,
      Name,
      Snapshot,
      Secrets,
      From,
      FromHow,
      Start,
    });
  if (kind === "dump" && !Start) return dumpText(volume);
  // An earlier run may have begun the restore without the word to start.
  let isHeld = Dump !== undefined && Snapshot !== undefined && (!Start || Move !== undefined);
  if (kind === "restore") {
    const begun = Move === undefined ? await tell() : { ID: Move };
    const error = "ID" in begun ? await follow(context, volume, begun.ID) : undefined;
    if (error !== undefined) return error;
  } else {
    const answer = await tell();
    isHeld = "IsHeld" in answer && answer.IsHeld === true;
  }
  context.write(`${escapedLine(doneText(step, twinOf(step, job.steps)))}\n`);
  return isHeld ? dumpText(volume) : undefined;
}

/** Ends when the home has changed, because the tasks may still wait for other volumes. */
async function follow(
  context: CliContext,
  { Name, Snapshot }: MissingVolume,
  id: string,
): Promise<string | undefined> {
  const show = progressPrinter(context);
  const hint = "the restore continues; run the same command again";
  const { signal } = context;
  const last = await pollPatiently(context, hint, {
    ask: () => context.api().call(`${MOVES_PATH}/${id}`, { signal }),
    until: (move) => move.Error !== undefined || ["starting", "keeping"].includes(move.Step),
    meanwhile: (move) => {
      const amount = `${formatBytes(move.BytesDone)} of ${formatBytes(move.Bytes || (Snapshot?.Bytes ?? 0))}`;
      show("restore", `Restoring ${titleOf(Name)}: ${move.Waits ?? amount}`);
    },
  }).finally(() => show("", ""));
  return last.Error;
}
