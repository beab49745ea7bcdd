/**
 * Writes a stack's services. Each service is checked against the state in which all the others have
 * their new specs, so their order does not matter: two of them may swap a port.
 */

import type { Service, SpecRevision } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { keepUnchanged } from "../../../shared/domain/specs/same-spec.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import { checkService } from "../../control/service-checks.ts";
import { admitted, askedBy, removeService } from "../../control/service-writes.ts";
import { withoutUndeployed } from "../../control/undeployed.ts";
import {
  type Attempts,
  attemptsAmong,
  holdForAttempts,
  isNeeded,
  leaving,
} from "../../orchestrator/attempt-writes.ts";
import { hasBegun, IF_IT_HANGS } from "../../orchestrator/attempts.ts";
import { keepRevision, withRoomInHistory } from "../../orchestrator/history.ts";
import { yieldPorts } from "../../orchestrator/hold.ts";
import {
  changedService,
  newService,
  type ServiceWithRevision,
} from "../../orchestrator/next-spec.ts";
import { withStatus } from "../../orchestrator/update-status.ts";
import type { WriteTx } from "../../store/types.ts";
import { mayExceedLimit, withinTaskLimit } from "../../task-limit/limit-writes.ts";
import { ranImageOf, withRanImage } from "../../volumes/ran-images.ts";
import { membersOf, nameOf } from "./members.ts";
import type { StackWrite } from "./outcome.ts";

export interface WantedService {
  /** It names networks and files by id. */
  readonly spec: ServiceSpec;
  readonly stored: Service | undefined;
  readonly login: Uint8Array | undefined;
  /** The spec as a deploy's client has sent it. */
  readonly file?: ServiceSpec;
  /** This deploy has given `stored` the anonymous volumes of its task, which is a change too. */
  readonly isAdopted?: boolean;
  /** Say what becomes of its anonymous volumes. */
  readonly notices?: readonly string[];
  /** For a spec without a digest: the image that its tasks get. Empty for the tag's newest. */
  readonly ranImage?: string;
}

export interface Reason {
  readonly kind: "deploy" | "rollback";
  /** What the services' own histories say. */
  readonly cause: string;
}

interface Planned {
  readonly service: Service;
  readonly revision: SpecRevision;
  readonly stored: Service | undefined;
}

export function removeServices(
  write: StackWrite,
  attempts: Attempts,
  isUnwanted: (service: Service) => boolean,
): readonly Service[] {
  const { tx, stack, outcome, features, now } = write;
  const removed = membersOf(tx, "service", stack).filter(isUnwanted);
  for (const service of removed) {
    if (isNeeded(attempts, service)) {
      for (const { beforeRemove } of features) beforeRemove?.(tx, service);
      put(tx, leaving(service, now));
    } else removeService(tx, service.id, features);
    outcome.note("remove", "service", nameOf(service), service.id);
  }
  return removed;
}

export function attemptsOf({ tx, stack }: StackWrite): Attempts {
  return attemptsAmong(tx, membersOf(tx, "service", stack, true));
}

/** Ends a deploy or a rollback: its new version waits for the steps that are under way. */
export function awaitSteps(write: StackWrite, before: Attempts, endsSteps: boolean): void {
  const { tx, stack, outcome, now } = write;
  if (before.tasks.length === 0 || outcome.refusals.length > 0) return;
  const after = membersOf(tx, "service", stack, true);
  const running = holdForAttempts(tx, before, after, now, endsSteps).filter(hasBegun);
  for (const name of new Set(running.map(({ serviceName }) => serviceName))) {
    outcome.warn("service", name, [`it still runs, and this version waits for it. ${IF_IT_HANGS}`]);
  }
}

export function isUnchanged({ spec, stored, isAdopted }: WantedService): boolean {
  if (stored === undefined || isAdopted || stored.hold?.isLeaving) return false;
  return keepUnchanged(stored.spec, spec) === stored.spec;
}

/** Writes the services that differ. The caller reports on those that do not. */
export function writeServices(
  write: StackWrite,
  wanted: readonly WantedService[],
  reason: Reason,
): void {
  const { tx, outcome, client } = write;
  const specs = wanted.map(({ spec }) => spec);
  const planned = wanted.map((one) => {
    const { service, revision } = plan(write, one, reason);
    return { service: yieldPorts(service, specs), revision, stored: one.stored };
  });
  const accepted = tx.rehearse(() => {
    const staged = planned.filter(({ service, revision }) =>
      outcome.attempt("service", nameOf(service), () => {
        put(tx, service);
        keepRevision(tx, revision);
        return true;
      }),
    );
    const mayExceed = mayExceedLimit(tx, write.memory);
    return staged.flatMap(
      (one) =>
        outcome.attempt("service", nameOf(one.service), () =>
          tx.rehearse(() => admit(write, one, reason, mayExceed)),
        ) ?? [],
    );
  });
  for (const { service, revision, stored } of accepted) {
    put(tx, { ...service, specSince: tx.index });
    keepRevision(tx, askedBy(revision, client));
    outcome.note(
      stored === undefined ? "create" : "update",
      "service",
      nameOf(service),
      service.id,
    );
  }
}

function plan(write: StackWrite, wanted: WantedService, reason: Reason): ServiceWithRevision {
  const { stored, login } = wanted;
  const { now } = write;
  if (stored === undefined) return newService(write.newId() as ServiceId, wanted.spec, login, now);
  const spec = keepUnchanged(stored.spec, wanted.spec);
  const origin = reason.kind === "rollback" && ({ origin: "manual-rollback" } as const);
  const changed = changedService(stored, spec, login, now, { cause: reason.cause, ...origin });
  const { ranImage = ranImageOf(changed.service, changed.service.specVersion) } = wanted;
  const pinned = { ...changed, service: withRanImage(changed.service, ranImage || undefined) };
  const next = withRoomInHistory(write.tx, withoutUndeployed(write.tx, pinned));
  if (reason.kind === "deploy") return next;
  // A version that has run needs no canary. Without rules for a rollback those of an update hold,
  // so that a service that starts its new tasks first also goes back without a gap.
  const { canary, ...service } = next.service;
  const hasRules = spec.RollbackConfig !== undefined;
  return {
    ...next,
    service: hasRules ? withStatus(service, "rollback_started", reason.cause, now) : service,
  };
}

/** Takes the service's own change back, because checks expect the state before their service's write. */
function admit(
  write: StackWrite,
  planned: Planned,
  { kind }: Reason,
  mayExceed: ReturnType<typeof mayExceedLimit>,
): Planned {
  const { tx, outcome, features, memory, now, views } = write;
  const { stored } = planned;
  const { id, spec } = planned.service;
  if (stored === undefined) tx.remove("service", id);
  else put(tx, stored);
  const warnings = checkService(tx, spec, stored, features, now, views);
  const asked = {
    service: planned.service,
    stored,
    isRollback: kind === "rollback",
    stack: kind,
    now,
  };
  const service = admitted(tx, asked, features);
  if (mayExceed(planned.service, service)) withinTaskLimit(id, memory, () => put(tx, service))(tx);
  else put(tx, service);
  outcome.warn("service", nameOf(service), warnings);
  return { ...planned, service };
}

/** The transaction has read the service itself, so the write cannot be out of sequence. */
export function put(tx: WriteTx, service: Service): void {
  const present = tx.get("service", service.id);
  if (present === undefined) tx.create("service", service);
  else tx.update("service", { ...service, meta: present.meta });
}
