/** Reads the sources of a lost node's volumes, and brings the volumes back from them. */

import type { VolumeReport } from "../../../../shared/domain/api/volume-report.ts";
import type { MoveReport } from "../../../../shared/features/volume-moves/move-report.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { surveyCopies } from "../../../api/survey.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import type { CliContext } from "../../../context/context.ts";
import { askPatiently, pollPatiently, progressPrinter } from "../../../context/follow-progress.ts";
import { chooseSnapshot, doubtOf } from "../../volume-backups/choose-snapshot.ts";
import { listSnapshots } from "../../volume-backups/restore.ts";
import { MOVES_PATH, successText } from "../../volume-moves/follow-move.ts";
import { MoveProgress, volumesText } from "../../volume-moves/move-progress.ts";
import { isDown, nameOf } from "../nodes.ts";
import { type ClusterFacts, homesOn } from "../retire/facts.ts";
import { readCluster } from "../retire/read-driver.ts";
import { AGAIN } from "../retire/retire-driver.ts";
import {
  anchorOf,
  backedUp,
  groupsOf,
  isAgreed,
  type Reading,
  titleOf,
  type VolumeStep,
  volumeSteps,
} from "./lost-data.ts";

const VOLUMES = "/skep/v1/volumes";
export const SURVEY_MS = 60_000;

export type Readings = ReadonlyMap<string, Reading>;

/** Has a manager look for each snapshot, so that the plan promises none that is gone. */
export async function readBackups(context: CliContext, facts: ClusterFacts): Promise<Readings> {
  const readings = new Map<string, Reading>();
  for (const volume of backedUp(facts))
    readings.set(volume.Name, await readBackup(context, volume));
  return readings;
}

async function readBackup(context: CliContext, { Name, Source }: VolumeReport): Promise<Reading> {
  const id = Source?.Kind === "backup" ? Source.Snapshot : undefined;
  try {
    const list = await listSnapshots(context, Name, {}, id);
    const snapshot = chooseSnapshot(Name, list, id, context.now());
    const doubt = doubtOf(Name, snapshot, list);
    return { snapshot, doubt: doubt?.isRisky ? doubt.text : undefined };
  } catch (error) {
    if (!isOwnFailure(error)) throw error;
    return { error: error.message };
  }
}

function isOwnFailure(error: unknown): error is CliError {
  const codes: readonly number[] = [EXIT.failed, EXIT.notFound];
  return error instanceof CliError && codes.includes(error.exitCode);
}

export interface VolumesJob {
  readonly nodeId: string;
  readonly successorId: string;
  readonly agreed: readonly VolumeStep[];
  readonly readings: Readings;
}

/**
 * Takes one step after each look, because the leader may restore a volume meanwhile. A volume that
 * fails keeps no other away. Resolves with the last look, in which nothing was left to do.
 */
export async function bringVolumesBack(
  context: CliContext,
  job: VolumesJob,
): Promise<readonly VolumeStep[]> {
  // The new machine may be the old one, with the volumes still on its disk.
  await askPatiently(context, AGAIN, () => surveyCopies(context, undefined, SURVEY_MS));
  const failures = new Map<string, string>();
  // Each step takes at least one volume off the node.
  const maxSteps = homesOn(await lookAtRest(context, job.nodeId)).length;
  for (let taken = 0; ; taken++) {
    const facts = await lookAtRest(context, job.nodeId);
    const steps = volumeSteps(facts, job.readings);
    const isOpen = ({ kind, volume }: VolumeStep): boolean =>
      kind !== "leave" && !failures.has(volume.Name);
    const [group] = groupsOf(steps.filter(isOpen));
    if (group === undefined) {
      const errors = [...new Set(steps.flatMap(({ volume }) => failures.get(volume.Name) ?? []))];
      if (errors.length === 0) return steps;
      const stays = `${escapedLine(nameOf(facts.node))} stays in the cluster`;
      const lines = errors.map((error) => escapedLine(error));
      throw new CliError(
        EXIT.failed,
        `${lines.join("\n")}\n${stays}. When that is fixed, ${AGAIN}.`,
      );
    }
    if (taken >= maxSteps)
      throw new CliError(EXIT.failed, `the volumes have changed meanwhile; ${AGAIN}`);
    try {
      await takeStep(context, job, facts, group);
    } catch (error) {
      if (!isOwnFailure(error)) throw error;
      for (const { volume } of group) failures.set(volume.Name, error.message);
    }
  }
}

/** Waits for the moves and restores that an earlier run, a person or the leader has begun. */
async function lookAtRest(context: CliContext, nodeId: string): Promise<ClusterFacts> {
  const show = progressPrinter(context);
  const moving = (facts: ClusterFacts): VolumeReport | undefined =>
    homesOn(facts).find(({ Moving }) => Moving !== undefined);
  const facts = await pollPatiently(context, AGAIN, {
    ask: () => readCluster(context, nodeId),
    until: (now) => moving(now) === undefined || !isDown(now.node),
    meanwhile: (now) =>
      show("move", `waiting for the volume ${moving(now)?.Name}, which is ${moving(now)?.State}`),
  }).finally(() => show("", ""));
  refuseIfBack(facts);
  return facts;
}

export function refuseIfBack({ node }: ClusterFacts): void {
  if (isDown(node)) return;
  const again = "Run the command again, which then moves the data that are still there";
  throw new CliError(EXIT.failed, `${escapedLine(nameOf(node))} is back. ${again}`);
}

/** Copies come first, because they decide the node. Empty volumes come last, so that no task starts early. */
async function takeStep(
  context: CliContext,
  { agreed, successorId }: VolumesJob,
  facts: ClusterFacts,
  group: readonly VolumeStep[],
): Promise<void> {
  for (const step of group) {
    if (step.kind === "obstacle") throw new CliError(EXIT.failed, step.why);
    if (isAgreed(step, agreed)) continue;
    throw new CliError(
      EXIT.failed,
      `the ${titleOf(step.volume)} would lose more than the plan said`,
    );
  }
  const used = group.find((step) => step.kind === "use");
  const restored = group.filter((step) => step.kind === "restore");
  if (used !== undefined) {
    const { NodeID: Node, Copy } = used.copy;
    const body = { Names: [used.volume.Name], Node, Copies: Copy === undefined ? [] : [Copy] };
    const { Move } = await context.api().call(`${VOLUMES}/use`, { method: "POST", body });
    if (Move === undefined)
      throw new CliError(EXIT.failed, `the copy on ${used.copy.Node} is gone`);
    await followToSwitch(context, Move);
  } else if (restored.length > 0) {
    const Volumes = restored.map(({ volume, snapshot }) => ({ ...snapshot, Name: volume.Name }));
    const Node = anchorOf(facts, group)?.NodeID ?? successorId;
    const body = { Volumes, Node, HomeIsOff: true };
    const move = await context.api().call(`${VOLUMES}/restore`, { method: "POST", body });
    await followToSwitch(context, move);
  } else {
    const body = { Names: group.flatMap(({ volume }) => volume.Homes ?? volume.Name) };
    await context.api().call(`${VOLUMES}/forget`, { method: "POST", body });
    for (const { kind, volume } of group) {
      const how = kind === "refill" ? ", and the other replicas fill it" : "";
      context.write(`${escapedLine(`The ${titleOf(volume)} starts empty${how}`)}.\n`);
    }
  }
}

/** Ends when the home has changed, because the tasks may wait for other volumes. Ctrl-C cancels nothing. */
async function followToSwitch(context: CliContext, { ID }: MoveReport): Promise<void> {
  const show = progressPrinter(context);
  const progress = new MoveProgress();
  const { signal } = context;
  const move = await pollPatiently(context, AGAIN, {
    ask: () => context.api().call(`${MOVES_PATH}/${ID}`, { signal }),
    until: ({ Step, Error: error }) =>
      error !== undefined || ["starting", "keeping"].includes(Step),
    meanwhile: (now) => show(now.Step, progress.lineOf(now, context.now())),
  }).finally(() => show("", ""));
  if (move.Error !== undefined)
    throw new CliError(EXIT.failed, `cannot bring ${volumesText(move)} back: ${move.Error}`);
  context.write(successText(move));
}
