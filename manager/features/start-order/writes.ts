/** Applies the order to a client's writes: refuses circles, and says how long a service must wait. */

import {
  AFTER_LABEL,
  dependenciesOf,
  updateDependenciesOf,
} from "../../../shared/domain/labels/after-labels.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { isHeld } from "../../../shared/domain/specs/served-spec.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { refuse, show } from "../../../shared/util/document.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import type { ServiceWrite } from "../../api/feature.ts";
import { keepRevision } from "../../orchestrator/history.ts";
import { chainOf, released, waiting } from "../../orchestrator/hold.ts";
import { restartedService } from "../../orchestrator/next-spec.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { meetsNow } from "./present-spec.ts";
import { jobsToRunAgain, withCompletions } from "./runs.ts";
import { findCircle, reasonToWait } from "./start-order.ts";
import { keepYieldTime, rivalStepsOf } from "./steps.ts";

export function admit(tx: ReadTx, write: ServiceWrite): Service {
  if (mayCloseCircle(write)) refuseCircle(tx, write.service.spec);
  if (write.stored === undefined) return admitNew(tx, write);
  const next = withCompletions(tx, write.stack === "rollback" ? unheld(write) : write);
  const service = keepYieldTime(tx, next, write.stored);
  const { hold } = service;
  if (hold === undefined || hold === write.stored.hold || write.stack !== undefined) return service;
  return { ...service, hold: { ...hold, expectsUpdates: true } };
}

function admitNew(tx: ReadTx, { service, stack }: ServiceWrite): Service {
  const { hold, spec } = service;
  if (hold === undefined) {
    const wait = reasonToWait(tx, spec);
    return wait === undefined ? service : waiting(service, wait);
  }
  // A job that has completed already is from an earlier deploy, and this deploy may update it.
  const hasOldRun = chainOf(tx, spec).some(
    ({ service: name, condition }) =>
      condition === "completed" &&
      tx.by("service", "name", name).some((job) => meetsNow(tx, job, condition)),
  );
  const expectsUpdates = stack === undefined && hasOldRun;
  return waiting({ ...service, hold: { ...hold, expectsUpdates } }, hold);
}

/** A rollback waits for nothing, but it does not start a service that has never been released. */
function unheld(write: ServiceWrite): ServiceWrite {
  const { hold, ...service } = write.service;
  return { ...write, service: isHeld(write.service) ? released(write.service) : service };
}

/** A service that has started waits for no other, so the order that it keeps blocks nothing. */
function mayCloseCircle({ service, stored, isRollback }: ServiceWrite): boolean {
  if (stored === undefined || stored.waitsFor !== undefined) return true;
  const changes = (of: typeof dependenciesOf): boolean =>
    !isSame(of(service.spec), of(stored.spec));
  const beginsToWait =
    updateDependenciesOf(service.spec).length > 0 && changes(updateDependenciesOf);
  return !isRollback && (changes(dependenciesOf) || beginsToWait);
}

function refuseCircle(tx: ReadTx, spec: ServiceSpec): void {
  const circle = findCircle(tx, spec);
  if (circle === undefined) return;
  const field = `Labels[${show(AFTER_LABEL.name)}]`;
  refuse(field, `these services would wait for each other: ${circle}`);
}

/** A step that the file has dropped may still exist, but it does not run again. */
function awaitsRivalStep(tx: ReadTx, owner: Service): boolean {
  return rivalStepsOf(tx, owner).some(
    (step) =>
      !meetsNow(tx, step, "completed") &&
      chainOf(tx, owner.spec).some(({ service }) => service === step.spec.Name),
  );
}

/** Returns the jobs that run again, and the services that start again after their steps. */
export function afterDeploy(
  tx: WriteTx,
  ids: readonly ServiceId[],
  now: Instant,
): readonly ServiceId[] {
  const read = (): readonly Service[] => ids.flatMap((id) => tx.get("service", id) ?? []);
  const restart = (stored: Service): void => {
    const next = restartedService(stored, now, "another run for a deploy");
    const write = { service: next.service, stored, isRollback: false, now };
    tx.update("service", { ...admit(tx, { ...write, stack: "deploy" }), specSince: tx.index });
    keepRevision(tx, next.revision);
  };
  // Only a held service makes way for its step, which has changed or failed, or still waits.
  const owners = read().filter((one) => !one.hold && awaitsRivalStep(tx, one));
  for (const owner of owners) restart(owner);
  const jobs = jobsToRunAgain(tx, read(), now);
  for (const job of jobs) restart(job);
  // This deploy overrules the rollbacks before it, and no later call belongs to it.
  for (const service of read()) {
    if (service.hold === undefined) continue;
    const { settledIndex, endsWithAttempts, ...rest } = service.hold;
    const isFree = endsWithAttempts && updateDependenciesOf(service.spec).length === 0;
    const hold = { ...rest, ...(isFree && { endsWithAttempts }) };
    tx.update("service", { ...service, hold: { ...hold, sinceMs: now, expectsUpdates: false } });
  }
  return [...owners, ...jobs].map(({ id }) => id);
}
