/**
 * Decides whether a changed spec needs new tasks; scaling does not. If only the placement changed,
 * the task's node decides. In a stack, tasks take a new restart policy as they run.
 */

import { isHostImage } from "../../shared/domain/images/host-image.ts";
import { apiAccessOf } from "../../shared/domain/labels/api-access.ts";
import { isInStack } from "../../shared/domain/labels/service-labels.ts";
import { fixedAddressesOf } from "../../shared/domain/network/fixed-addresses.ts";
import { boundHostPorts } from "../../shared/domain/network/port-bindings.ts";
import type { Node, Service, Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { nodeMeets } from "../../shared/domain/specs/constraint.ts";
import { keepUnchanged } from "../../shared/domain/specs/same-spec.ts";
import { hasRoutes, taskPortsOf } from "../../shared/features/sites/labels.ts";
import { cached } from "../../shared/util/cached.ts";
import { publishesIngress } from "../allocator/needs.ts";
import { restartRulesOf } from "./policy.ts";

export type SpecChange = "none" | "restart" | "placement" | "task";

export function compareSpecs(task: ServiceSpec, written: ServiceSpec): SpecChange {
  if (changesFirstPort(task, written)) return "task";
  // Clients sort lists and fill in defaults, as `docker service update` does with mounts.
  const current = keepUnchanged(task, written);
  if (!deepEqual(task.EndpointSpec ?? {}, current.EndpointSpec ?? {})) return "task";
  // A container keeps the socket that it was created with.
  if (apiAccessOf(task) !== apiAccessOf(current)) return "task";
  // A container keeps its addresses too. The mesh changes those of ingress ports in place.
  if (!deepEqual(boundHostPorts(task), boundHostPorts(current))) return "task";
  if (!deepEqual(fixedAddressesOf(task), fixedAddressesOf(current))) return "task";
  if (changesRoutePorts(task, current)) return "task";
  const { Placement: was, RestartPolicy: oldRestart, ...old } = task.TaskTemplate ?? {};
  const { Placement: is, RestartPolicy: restart, ...wanted } = current.TaskTemplate ?? {};
  // A template without networks uses the service's.
  const oldNetworks = old.Networks ?? task.Networks ?? [];
  const wantedNetworks = wanted.Networks ?? current.Networks ?? [];
  if (!deepEqual(oldNetworks, wantedNetworks)) return "task";
  if (!deepEqual({ ...old, Networks: [] }, { ...wanted, Networks: [] })) return "task";
  const isSameRestart =
    deepEqual(oldRestart, restart) || deepEqual(restartRulesOf(task), restartRulesOf(current));
  if (!isSameRestart && !isInStack(current)) return "task";
  if (!deepEqual(was ?? {}, is ?? {})) return "placement";
  return isSameRestart ? "none" : "restart";
}

/** A process reads the first port from `PORT`. */
function changesFirstPort(task: ServiceSpec, current: ServiceSpec): boolean {
  if (!isHostImage(current.TaskTemplate?.ContainerSpec?.Image)) return false;
  return !deepEqual(task.EndpointSpec?.Ports?.[0], current.EndpointSpec?.Ports?.[0]);
}

/**
 * A task can't join or leave the ingress network. New ports need new tasks too, so that the old
 * ones serve until a task is known to listen there. Hosts and paths change in place.
 */
function changesRoutePorts(task: ServiceSpec, current: ServiceSpec): boolean {
  if (hasRoutes(task) === hasRoutes(current)) {
    return hasRoutes(task) && !deepEqual(taskPortsOf(task), taskPortsOf(current));
  }
  // A process has only the ports that it was started with.
  return !publishesIngress(current) || isHostImage(current.TaskTemplate?.ContainerSpec?.Image);
}

/** By service, then by the task's spec version, because many tasks share it. */
const compared: WeakMap<Service, Map<number, SpecChange>> = new WeakMap();

/** Returns the service's spec of an earlier version, or undefined if it is gone. */
type SpecOf = (specVersion: number) => ServiceSpec | undefined;

/** Says how the service's spec has changed since the task was made. */
export function changeSince(service: Service, { specVersion }: Task, specOf: SpecOf): SpecChange {
  if (specVersion === service.specVersion) return "none";
  // A run that has failed, or that a rollback has abandoned, must not stand in for the next one.
  if (specVersion <= (service.spentVersion ?? 0)) return "task";
  const changes = cached(compared, service, () => new Map<number, SpecChange>());
  return cached(changes, specVersion, (): SpecChange => {
    const spec = specOf(specVersion);
    return spec === undefined ? "task" : compareSpecs(spec, service.spec);
  });
}

export function isDirty(
  service: Service,
  task: Task,
  specOf: SpecOf,
  node: Node | undefined,
): boolean {
  const change = changeSince(service, task, specOf);
  if (change !== "placement") return change === "task";
  // The removal of its node is no reason to run a completed task again.
  if (node === undefined) return task.status.state !== "complete";
  return !nodeMeets(service.spec.TaskTemplate?.Placement?.Constraints, node);
}

/** Zero means no grace period, absent the default. */
const ZERO_COUNTS: ReadonlySet<string> = new Set(["StopGracePeriod"]);
/** Clients may write these out. */
const DEFAULTS: ReadonlyMap<string, unknown> = new Map<string, unknown>([
  ["Isolation", "default"],
  ["Runtime", "container"],
  ["Mode", "vip"],
  ["PublishMode", "ingress"],
  ["Protocol", "tcp"],
]);

/**
 * As in Swarm, absent and empty fields are equal, because clients send specs back with fields that
 * they left out before.
 */
export function deepEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (isEmpty(a) && isEmpty(b)) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (Array.isArray(a) !== Array.isArray(b)) return false;
  if (Array.isArray(a) && Array.isArray(b)) {
    return a.length === b.length && a.every((item, at) => deepEqual(item, b[at]));
  }
  return sameFields(a as Fields, b as Fields);
}

type Fields = Readonly<Record<string, unknown>>;

function sameFields(a: Fields, b: Fields): boolean {
  for (const key of new Set([...Object.keys(a), ...Object.keys(b)])) {
    const [left, right] = [field(a, key), field(b, key)];
    if (ZERO_COUNTS.has(key) ? left !== right : !deepEqual(left, right)) return false;
  }
  return true;
}

function field(fields: Fields, key: string): unknown {
  const value = fields[key] ?? undefined;
  return value === DEFAULTS.get(key) ? undefined : value;
}

function isEmpty(value: unknown): boolean {
  if (value === undefined || value === null || value === "" || value === 0 || value === false) {
    return true;
  }
  if (Array.isArray(value)) return value.length === 0;
  if (typeof value !== "object") return false;
  return Object.entries(value).every(
    ([key, inner]) =>
      inner === undefined ||
      inner === DEFAULTS.get(key) ||
      (!ZERO_COUNTS.has(key) && isEmpty(inner)),
  );
}
