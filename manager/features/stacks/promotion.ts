/** Finds the version of a stack whose images another stack may take, which is one that has come up. */

import { refuseMissing } from "../../../shared/domain/api/refusals.ts";
import type { Service, StackVersion } from "../../../shared/domain/objects.ts";
import { wantedReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { isStopped } from "../../../shared/domain/specs/stopped.ts";
import { isWanted } from "../../../shared/domain/task-state.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { refuse } from "../../../shared/util/document.ts";
import { isSkipped, runsToAnEnd } from "../../orchestrator/one-shot.ts";
import { isOneOffJob } from "../../orchestrator/policy.ts";
import { isUpToDate } from "../../orchestrator/up-to-date.ts";
import type { ReadTx } from "../../store/types.ts";
import { membersOf, nameOf } from "./members.ts";
import { historyOfStack, isScaledFrom, runsAsIn } from "./versions.ts";

/** @param wanted by default, the version that runs */
export function versionToPromote(tx: ReadTx, stack: string, wanted?: number): StackVersion {
  const { versions, stored } = historyOfStack(tx, stack);
  const running = versions.at(-1) ?? refuseMissing("stack", stack);
  const history = `\`${sh`skep stack history ${stack}`}\` lists its versions`;
  const version = wanted === undefined ? running : versions.find((one) => one.version === wanted);
  if (version === undefined)
    refuse("", `${stack} has no version ${wanted}. ${history}`, "NOT_FOUND");
  // Whoever names no version means the last deploy, also if a service has gone back from that.
  const meant = wanted === undefined ? versions.slice(Math.max(stored - 1, 0)) : [version];
  for (const one of meant) {
    const why = faultInHistory(versions, one) ?? faultOfServices(tx, versions, one);
    if (why === undefined) continue;
    const ahead = `Name another one as ${stack}@VERSION: ${history}`;
    refuse(
      "",
      `version ${one.version} of ${stack} has not come up: ${why}. ${ahead}`,
      "FAILED_PRECONDITION",
    );
  }
  return version;
}

function faultInHistory(
  versions: readonly StackVersion[],
  asked: StackVersion,
): string | undefined {
  const number = asked.version;
  const skipping = versions.find(
    ({ version, goesBackTo = version }) =>
      number < version &&
      (goesBackTo < number || (goesBackTo === number && version === number + 1)),
  );
  if (skipping) return `it was failing or waiting when version ${skipping.version} replaced it`;
  const [before, after] = [-1, 1].map((step) => versions[versions.indexOf(asked) + step]);
  const undone = after?.services.find(
    ({ spec }) =>
      after.origin === "other-commands" && runsAsIn(before, spec) && !runsAsIn(asked, spec),
  );
  return undone && `${nameOf(undone)} has gone back from it`;
}

/** The history tells of a version once a deploy has replaced it. Until then, its services do. */
function faultOfServices(
  tx: ReadTx,
  versions: readonly StackVersion[],
  asked: StackVersion,
): string | undefined {
  const later = versions.slice(versions.indexOf(asked) + 1);
  if (later.some(({ origin }) => origin !== "other-commands")) return undefined;
  const down = membersOf(tx, "service", asked.stack).find(
    (service) => isScaledFrom(asked, service.spec) && !hasComeUp(tx, service),
  );
  return down && `${nameOf(down)} does not run with it`;
}

function hasComeUp(tx: ReadTx, service: Service): boolean {
  if (service.hold !== undefined || service.waitsFor !== undefined) return false;
  // A job with a schedule may not have been due yet, and a skipped one has completed before.
  if (service.schedule !== undefined || isSkipped(service)) return true;
  const tasks = tx.by("task", "service", service.id);
  const current = tasks.filter((task) => isUpToDate(tx, service, task));
  const isDone = current.some(({ status }) => status.state === "complete");
  if (isOneOffJob(service.spec)) return isDone;
  // A service without a restart policy may be a migration or a server.
  if (isDone && runsToAnEnd(service.spec)) return true;
  const isOff = service.spec.Mode?.Replicated !== undefined && wantedReplicas(service) === 0;
  if (isOff || isStopped(service) || service.updateStatus?.state.endsWith("completed")) return true;
  const wanted = tasks.filter(isWanted);
  const runs = wanted.some(({ status }) => status.state === "running");
  return runs && wanted.every((task) => current.includes(task));
}
