/** Words the verdicts on automatic restores, for problems and `skep status --without`. */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { MoveLoss } from "../../../shared/domain/objects.ts";
import type { NextStep } from "../../../shared/domain/verdict/problem.ts";
import {
  acceptCommand,
  backupCommand,
} from "../../../shared/features/volume-backups/backup-words.ts";
import { formatSecond, type Instant } from "../../../shared/util/clock.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { formatGoDuration } from "../../../shared/util/duration.ts";
import { MINUTE_MS } from "../../../shared/util/time-units.ts";
import { counted, namesOf, reasonText } from "../../checks/wording.ts";
import { RESTORE_LABEL } from "../../volumes/labels.ts";
import { isUnderWay } from "../../volumes/under-way.ts";
import type { Fault, LossVerdict } from "./decide.ts";
import type { Assessment } from "./facts.ts";
import { namesIn } from "./groups.ts";

/** Like "volume data" or "volumes data and logs". */
export function volumesText(names: readonly string[]): string {
  return `${names.length === 1 ? "volume" : "volumes"} ${namesOf(names)}`;
}

/** A machine that others have reached after its last heartbeat has probably served until then. */
export function lastSignOf({ untilMs, reachedMs = 0 }: MoveLoss): Instant {
  return Math.max(untilMs, reachedMs);
}

/** Rounds up, because it is a bound. */
export function lostText(loss: MoveLoss, untilMs: Instant = lastSignOf(loss)): string {
  const lostMs = untilMs - loss.fromMs;
  return `up to ${counted(Math.max(1, Math.ceil(lostMs / MINUTE_MS)), "minute")} of writes`;
}

export function homeOf({ group }: Assessment): string {
  return group.node === undefined ? group.volumes[0].home.hostname : hostnameOf(group.node);
}

type Obstacle = Exclude<LossVerdict, "moving" | "ready" | "waiting" | "restore">;

/** Each text continues "because". */
export const REASONS: Readonly<Record<Obstacle, (one: Assessment) => string>> = {
  never: () => "skep.failover is never",
  rebooting: (one) => `the reboot of ${homeOf(one)} is planned`,
  rejoined: (one) => `the machine of ${homeOf(one)} has joined again with the data`,
  cancelled: () => "the restore was cancelled",
  unfit: ({ facts }) => facts.unfit ?? "",
  "cluster-restored": () => "the cluster was restored after the last backup",
  "no-backup": ({ facts }) =>
    `no backup with a pause has the present data of ${namesOf(facts.withoutBackup)} yet`,
  shrunk: ({ facts }) => `the last backup of ${namesOf(facts.shrunk)} is far smaller than before`,
  "mixed-runs": () => "the last backups of one task's volumes are from different runs",
  "stored-there": (one) => `the backups are stored on ${homeOf(one)}: ${one.facts.storedThere}`,
  "too-old": (one) => {
    const { currentMs, maxAgeMs, heardMs, isLost } = one.facts;
    // For a node that was removed while it was up, that time is the present.
    const since =
      isLost && one.group.node
        ? `, but ${homeOf(one)} may have written until ${formatSecond(heardMs)}`
        : "";
    return `the last backup is from ${formatSecond(currentMs)}, and ${RESTORE_LABEL.name} allows an age of ${formatGoDuration(maxAgeMs)}${since}`;
  },
  "no-quorum": (one) => `the managers have no quorum without ${homeOf(one)}`,
  "no-target": ({ facts }) => `no other node can take over: ${facts.noTarget}`,
  idle: () => "no task needs the data now",
  reached: (one) => `the machine of ${homeOf(one)} still answers ${namesOf(one.facts.reachedBy)}`,
};

/** Says what makes a restore possible again, while the home is up. */
export function remedyFor(fault: Fault, one: Assessment): NextStep {
  const { group, facts } = one;
  const [first = ""] = [...facts.withoutBackup, ...facts.shrunk, ...namesIn(group)];
  const error = group.volumes.map(({ record }) => record?.outcome?.error).find(Boolean);
  const backUp = (text: string): NextStep => ({
    text: error
      ? `The last backup failed: ${reasonText(error)} Fix that, and make a backup.`
      : text,
    command: backupCommand(first),
  });
  const inspect = (text: string): NextStep => ({
    text,
    command: sh`skep service inspect ${group.services.map(({ id, spec }) => spec.Name ?? id)}`,
  });
  switch (fault) {
    case "unfit":
      return inspect(`Change that, or remove the label ${RESTORE_LABEL.name}.`);
    case "cluster-restored":
    case "no-backup":
      return backUp("Wait for the next backup, or make one now.");
    case "too-old":
      return backUp(
        "Make a backup now. If this returns, back up more often, or allow a greater age.",
      );
    case "shrunk":
      return {
        text: "Check the data. If the smaller size is right, accept it.",
        command: acceptCommand("size", first),
      };
    case "mixed-runs":
      return backUp(
        "Give the services that share volumes the same backup labels, and make a backup.",
      );
    case "stored-there":
      return inspect("Keep the backups on another machine, at an address that all nodes reach.");
    case "no-quorum":
      return {
        text: "Run three managers, or keep the service on a worker.",
        command: sh`skep node ls`,
      };
    case "no-target":
      return {
        text: "Add a node, or let the service run on another one.",
        command: sh`skep node ls`,
      };
  }
}

/** Says in one sentence, without its full stop, what becomes of the volumes of a lost home. */
export function outlookOf(one: Assessment): string | undefined {
  const { verdict, facts, group, failures } = one;
  const what = volumesText(namesIn(group));
  if (verdict === "ready") return undefined;
  if (verdict === "moving") {
    const move = group.moves.find(isUnderWay);
    return (
      move?.loss &&
      `Skep is restoring ${what} on ${move.targetHostname}, which loses ${lostText(move.loss)}`
    );
  }
  if (verdict !== "waiting" && verdict !== "restore")
    return `Skep does not restore ${what} automatically, because ${REASONS[verdict](one)}`;
  const when = formatSecond(facts.dueMs);
  const failed = failures.at(-1);
  if (failed !== undefined)
    return `Skep tries again at ${when} to restore ${what}. The last try failed: ${failed.error}`;
  const lost = lostText(one.loss);
  return `Unless ${homeOf(one)} returns by ${when}, Skep restores ${what} automatically, which loses ${lost}`;
}
