/** On the leader: keeps each waiting service's reason up to date, and releases the service. */

import { dependenciesOf } from "../../../shared/domain/labels/after-labels.ts";
import { sicknessOf } from "../../../shared/domain/nodes/node-sickness.ts";
import type { Hold, Service } from "../../../shared/domain/objects.ts";
import { isHeld } from "../../../shared/domain/specs/served-spec.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import { awaitedAttempts, waitForAttempts } from "../../orchestrator/attempts.ts";
import { chainOf, released, waiting, withHold } from "../../orchestrator/hold.ts";
import { type DutyOptions, runDuty } from "../../store/duty.ts";
import { nameKey } from "../../store/schema.ts";
import type { ReadTx } from "../../store/types.ts";
import { updateInParts } from "../../store/update-in-parts.ts";
import { countsDifferently } from "../problems/verdicts/verdicts.ts";
import { reasonToWait } from "./start-order.ts";
import { cancelSteps, stopForSteps } from "./steps.ts";
import { type Judgement, judgeHold } from "./update-order.ts";

export function releaseWaitingServices(options: DutyOptions, signal: AbortSignal): void {
  const { store, clock } = options;
  const waiters = new Map<ServiceId, Service>();
  /** The names of the services that the waiting ones wait for. */
  let awaited: ReadonlySet<string> = new Set();
  /** The services whose hold has ended, and whose steps may be left over. */
  const freed = new Set<ServiceId>();
  const put = (service: Service): void => {
    if (service.waitsFor === undefined && service.hold === undefined) waiters.delete(service.id);
    else waiters.set(service.id, service);
  };
  runDuty(options, signal, {
    load: (tx) => {
      waiters.clear();
      for (const service of tx.all("service")) put(service);
    },
    apply: ({ table, before, after }) => {
      if (table === "task") return awaited.has(nameKey((after ?? before).serviceName));
      if (table === "node") {
        const matters =
          countsDifferently(before, after) || sicknessOf(before) !== sicknessOf(after);
        return awaited.size > 0 && matters;
      }
      if (table !== "service") return false;
      if (after === undefined) waiters.delete(before.id);
      else put(after);
      if (after && before?.hold && !after.hold) freed.add(after.id);
      return true;
    },
    plan: (tx) => {
      awaited = new Set([...waiters.values()].flatMap((service) => namesOf(tx, service)));
      const outdated: ServiceId[] = [];
      let next: Instant | null = null;
      for (const before of waiters.values()) {
        const { service, wakeAt } = judge(tx, before, clock.now());
        if (differs(before, service)) outdated.push(before.id);
        if (wakeAt !== null) next = Math.min(next ?? wakeAt, wakeAt);
      }
      return { outdated, next };
    },
    execute: async ({ outdated, next }) => {
      const ids = [...freed];
      await updateInParts(store, ids, signal, (tx, id) => {
        const service = tx.get("service", id);
        if (service !== undefined) cancelSteps(tx, service);
      });
      for (const id of ids) freed.delete(id);
      await updateInParts(store, outdated, signal, (tx, id) => {
        const before = tx.get("service", id);
        if (before && hasLeft(tx, before)) return tx.remove("service", id);
        const after = before && judge(tx, before, clock.now()).service;
        if (!before || !after || !differs(before, after)) return;
        tx.update("service", after);
        stopForSteps(tx, after);
      });
      return next;
    },
    failure: "cannot release waiting services yet",
    neededBy: "cluster",
  });
}

function namesOf(tx: ReadTx, service: Service): readonly string[] {
  const { spec } = service;
  const named = [...dependenciesOf(spec), ...chainOf(tx, spec)].map((one) => one.service);
  return [...named, ...awaitedAttempts(tx, service).map((one) => one.serviceName)].map(nameKey);
}

function hasLeft(tx: ReadTx, service: Service): boolean {
  return service.hold?.isLeaving === true && awaitedAttempts(tx, service).length === 0;
}

function judgeAttempts(tx: ReadTx, service: Service, hold: Hold, now: Instant): Judgement {
  const left = awaitedAttempts(tx, service);
  if (left.length > 0) {
    const wait = waitForAttempts(left);
    const next = service.waitsFor === undefined ? service : waiting(service, wait);
    return { service: withHold(next, { ...hold, ...wait }), wakeAt: null };
  }
  const { attempts, endsWithAttempts, ...rest } = hold;
  if (!endsWithAttempts) return judgeHold(tx, service, rest, now);
  const { hold: _, ...unheld } = service;
  return judge(tx, isHeld(service) ? released(service) : unheld, now);
}

/** Returns the service with its present reason to wait. */
function judge(tx: ReadTx, service: Service, now: Instant): Judgement {
  if (service.hold?.attempts !== undefined) return judgeAttempts(tx, service, service.hold, now);
  if (service.hold !== undefined) return judgeHold(tx, service, service.hold, now);
  const { waitsFor, unmet, ...released } = service;
  const wait = waitsFor && reasonToWait(tx, service.spec);
  return { service: wait ? waiting(service, wait) : released, wakeAt: null };
}

/** The words name the unmet conditions, so comparing them is enough. */
function differs(before: Service, after: Service): boolean {
  const holdOf = ({ hold }: Service): Hold | undefined => hold && { ...hold, unmet: [] };
  return before.waitsFor !== after.waitsFor || !isSame(holdOf(before), holdOf(after));
}
