/** Says what it means that an address accepts no connection. */
import { isOnLoopback, listenAdvice } from "../../shared/domain/task-reasons/listening.ts";
import type { Address } from "./addresses.ts";
import type { StackProgress } from "./stack-progress.ts";

export type Reach =
  | { readonly kind: "open" }
  | { readonly kind: "untried" }
  | { readonly kind: "closed"; readonly why: string }
  /** Compose would reach the task, and the routing mesh never will. So the deploy has failed. */
  | { readonly kind: "misbound"; readonly why: string };

const SILENT: Reach = { kind: "closed", why: "accepts no connection from this machine" };

export function listensForAll(listeners: readonly string[] = []): boolean {
  return listeners.some((one) => ["0.0.0.0", "::"].includes(one));
}

/**
 * @param listeners the addresses at which the task behind the port listens, if its node has told
 * @param fromHere what this machine has seen, which counts if the task listens as it should
 */
export function reachOf(
  { behind }: Address,
  listeners: readonly string[] | undefined,
  fromHere: Reach = SILENT,
): Reach {
  if (behind === undefined || listeners === undefined) return fromHere;
  const { task, port, isMesh } = behind;
  const [first] = listeners.toSorted((a, b) => Number(isOnLoopback(a)) - Number(isOnLoopback(b)));
  if (first === undefined) {
    return { kind: "closed", why: `accepts no connection: nothing listens on port ${port} yet` };
  }
  const ingress = (task.NetworksAttachments ?? [])
    .filter(({ Network }) => Network.Spec?.Ingress === true)
    .flatMap(({ Addresses = [] }) => Addresses.map((one) => one.split("/")[0]));
  if (listensForAll(listeners) || listeners.some((one) => ingress.includes(one))) return fromHere;
  // The engine may send a host-mode port to that very address.
  if (!isMesh && !isOnLoopback(first) && fromHere.kind === "untried") return fromHere;
  const why = `listens on port ${port} only at ${first}; ${listenAdvice(first)}`;
  return isMesh && !isOnLoopback(first)
    ? { kind: "misbound", why: `its published port does not answer. The task ${why}` }
    : { kind: "closed", why: `accepts no connection: the task ${why}` };
}

export function withMisbound(
  progress: StackProgress,
  reaches: ReadonlyMap<Address, Reach>,
): StackProgress {
  const services = progress.services.map((service) => {
    for (const [{ serviceId, behind }, reach] of reaches) {
      if (serviceId !== service.id || reach.kind !== "misbound") continue;
      return { ...service, state: "failed", text: reach.why, task: behind?.task } as const;
    }
    return service;
  });
  return services.some(({ state }) => state === "failed")
    ? { outcome: "failed", services }
    : progress;
}
