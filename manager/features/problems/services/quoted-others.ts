/** Finds the troubles of a team whose cause may name another stack's task or service. */

import { dependenciesOf } from "../../../../shared/domain/labels/after-labels.ts";
import { readTaskText } from "../../../../shared/domain/migration/task-texts.ts";
import type { Service } from "../../../../shared/domain/objects.ts";
import { isUpdateFailure } from "../../../../shared/domain/specs/update-reason.ts";
import { isKind, type TaskReason } from "../../../../shared/domain/task-reasons/reason.ts";
import { reasonOf } from "../../../../shared/domain/task-reasons/reason-of.ts";
import { isTerminal } from "../../../../shared/domain/task-state.ts";
import type { ReadTx } from "../../../store/types.ts";
import type { Trouble } from "./trouble.ts";

/** A cause quotes the error of a task that waits, that of its evidence, or the reason of a hold or a pause. */
export function quotesOthers(tx: ReadTx, service: Service, { kind, evidence }: Trouble): boolean {
  const { id, spec, owner, hold, updateStatus } = service;
  if (owner === undefined || kind === "crash-loop") return false;
  const statuses = tx
    .by("task", "service", id)
    .filter((task) => !isTerminal(task.status.state) || task.id === evidence?.task)
    .map(({ status }) => status);
  const isInSpec = (name: string): boolean =>
    dependenciesOf(spec).some((one) => one.service === name);
  const why = updateStatus?.reason;
  const quoted = (kind === "update" && isUpdateFailure(why) && why.detail) || "";
  return [...statuses.map(reasonOf), readTaskText(quoted, "")]
    .flatMap((reason) => servicesIn(tx, reason))
    .concat((hold?.unmet ?? []).map((one) => one.service))
    .filter((name) => !isInSpec(name))
    .some((name) => tx.by("service", "name", name).some((other) => other.owner !== owner));
}

function servicesIn(tx: ReadTx, reason: TaskReason | undefined): readonly string[] {
  if (isKind(reason, "cannot-take-over", "no-longer-fits")) return servicesIn(tx, reason.obstacle);
  if (reason?.kind === "services") return reason.dependencies.map(({ service }) => service);
  if (reason?.kind === "earlier-writer" && reason.run !== undefined) return [reason.run];
  if (reason?.kind === "address-in-use") return reason.taskName?.split(".", 1) ?? [];
  if (!isKind(reason, "earlier-writer", "device-in-use") || !reason.task) return [];
  return tx.byIdPrefix("task", reason.task, 1).map(({ serviceName }) => serviceName);
}
