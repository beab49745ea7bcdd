/**
 * Holds back what a write has given to a stack's services, while attempts of its steps are under
 * way (attempts.ts). It compares the services before and after the write, so the rule is the same
 * for a deploy, a rollback and a new secret.
 */

import { dependenciesOf } from "../../shared/domain/labels/after-labels.ts";
import { ownerOfStep } from "../../shared/domain/labels/step-label.ts";
import type { Hold, Service, Task } from "../../shared/domain/objects.ts";
import { isHeld, servedSpec } from "../../shared/domain/specs/served-spec.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { awaitedBy } from "../../shared/domain/verdict/facts.ts";
import { mountsOf } from "../../shared/domain/volumes/kept-mounts.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { nameKey } from "../store/schema.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";
import { awaitedAttempts, CUT_SHORT, hasBegun, isUnderWay, waitForAttempts } from "./attempts.ts";
import { compareSpecs } from "./dirty.ts";
import { servesNothing, waiting, withHold, yieldPorts } from "./hold.ts";
import { runsToAnEnd } from "./one-shot.ts";
import { isOneOffJob } from "./policy.ts";

/** A stack before a write. */
export interface Attempts {
  readonly services: readonly Service[];
  /** The steps' tasks that are under way. Some may not have begun. */
  readonly tasks: readonly Task[];
}

function stepsAmong(services: readonly Service[]): readonly Service[] {
  const awaited = new Set(services.flatMap(({ spec }) => awaitedBy(spec)));
  return services.filter(
    ({ spec }) =>
      runsToAnEnd(spec) && (ownerOfStep(spec) !== undefined || awaited.has(nameKey(spec.Name))),
  );
}

export function attemptsAmong(tx: ReadTx, services: readonly Service[]): Attempts {
  // The tasks of a first start that still waits can get no node.
  const steps = stepsAmong(services).filter(({ waitsFor }) => waitsFor === undefined);
  const own = steps.flatMap(({ id }) => tx.by("task", "service", id));
  const earlier = services.flatMap((service) => awaitedAttempts(tx, service));
  const all = [...own.filter((task) => isUnderWay(tx, task)), ...earlier];
  const tasks = [...new Map(all.map((task) => [task.id, task])).values()];
  return { services, tasks };
}

/** True for a step whose attempt has begun, and for the services that this step depends on. */
export function isNeeded({ services, tasks }: Attempts, { id, spec }: Service): boolean {
  const begun = services.filter((one) => tasks.some((t) => t.serviceId === one.id && hasBegun(t)));
  const named = begun.flatMap((step) => dependenciesOf(servedSpec(step)));
  return (
    tasks.some(({ serviceId }) => serviceId === id) ||
    named.some(({ service }) => nameKey(service) === nameKey(spec.Name))
  );
}

/** Takes the place of a removal. `holdForAttempts` completes the hold. */
export function leaving(service: Service, now: Instant): Service {
  const hold = { ...(service.hold ?? newHold(now)), isLeaving: true };
  if (isHeld(service)) return { ...service, hold };
  return { ...service, hold, previousSpec: service.spec, previousSpecVersion: service.specVersion };
}

function newHold(sinceMs: Instant): Hold {
  const flags = { isIdle: false, expectsUpdates: false, isStuck: false, endsWithAttempts: true };
  return { sinceMs, reason: "", ...flags };
}

/**
 * If the write changes a step that is under way, all its new tasks wait. Otherwise only the other
 * steps wait, and the services that a running step may use: its dependencies, and those with data.
 *
 * @param after the stack's services after the write, also those that are leaving
 * @param endsSteps stops the attempts. The new version still waits until they have stopped
 * @returns the attempts that something waits for
 */
export function holdForAttempts(
  tx: WriteTx,
  before: Attempts,
  after: readonly Service[],
  now: Instant,
  endsSteps = false,
): readonly Task[] {
  const earlier = new Map(before.services.map((one) => [one.id, one]));
  const isChanged = ({ id, specVersion, jobIteration }: Service): boolean =>
    earlier.get(id)?.specVersion !== specVersion || earlier.get(id)?.jobIteration !== jobIteration;
  const isReplaced = (step: Service): boolean => isChanged(step) || endsSteps || isHeld(step);
  const replaced = after.filter(
    (one) => before.tasks.some(({ serviceId }) => serviceId === one.id) && isReplaced(one),
  );
  const attempts = before.tasks.filter(
    (task) => hasBegun(task) || !isWanted(task) || replaced.some(({ id }) => id === task.serviceId),
  );
  if (attempts.length === 0) return [];
  const ended = endsSteps ? attempts.filter(hasBegun) : [];
  for (const task of ended) tx.update("task", { ...task, ...CUT_SHORT });
  const left = attempts.flatMap(({ id }) => tx.get("task", id) ?? []);
  const steps = [...replaced, ...stepsAmong(after)];
  const hasMounts = (one: Service): boolean => mountsOf(servedSpec(one)).length > 0;
  const mayDisturb = (one: Service): boolean =>
    replaced.length > 0 ||
    (isChanged(one) && (steps.includes(one) || isNeeded(before, one) || hasMounts(one)));
  const held = after.filter(
    (one) =>
      replaced.includes(one) ||
      one.hold?.isLeaving ||
      (getsTasks(earlier.get(one.id), one) && mayDisturb(one)),
  );
  const specs = after.map(({ spec }) => spec);
  for (const service of held) {
    const isIdle = steps.includes(service) || isOneOffJob(service.spec);
    const next = heldFor(left, earlier.get(service.id), service, isIdle, now);
    tx.update("service", yieldPorts(next, specs));
  }
  return held.length > 0 ? left : [];
}

/** True if the service is about to get tasks that it did not have before the write. */
function getsTasks(was: Service | undefined, service: Service): boolean {
  if (was === undefined || was.jobIteration !== service.jobIteration) return true;
  if (was.hold?.isIdle || service.hold !== undefined) return true;
  const change = compareSpecs(servedSpec(was), service.spec);
  return change === "task" || change === "placement";
}

function heldFor(
  attempts: readonly Task[],
  was: Service | undefined,
  service: Service,
  isCommand: boolean,
  now: Instant,
): Service {
  const wait = waitForAttempts(attempts);
  const own = service.hold ?? newHold(now);
  const isIdle =
    isCommand || own.isIdle || was?.hold?.isIdle === true || (!!was && servesNothing(was));
  const ports = was?.hold?.hasNewPorts && { hasNewPorts: true };
  const ids = attempts.map(({ id }) => id);
  const hold = { ...own, ...ports, ...wait, isIdle, isStuck: false, attempts: ids };
  if (was === undefined || service.waitsFor !== undefined)
    return waiting({ ...service, hold }, wait);
  // The old tasks keep their ports.
  const endpoint = !hold.hasNewPorts && was.endpoint && { endpoint: was.endpoint };
  return withHold({ ...service, ...endpoint }, hold);
}
