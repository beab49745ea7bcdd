/**
 * The invariant `done`: no command exits with 0 and then stays undone. Only what the operator or a
 * fault has done to the machines excuses a wait. What Skep says about the wait does not count.
 */
import { isDeepStrictEqual } from "node:util";
import { isStopped } from "../../../../shared/domain/specs/stopped.ts";
import { eventually, isAtRest } from "./alarms.ts";
import type { DataCluster } from "./data-cluster.ts";
import type { Operator } from "./operator.ts";

/** After these, a task may wait for data that no node has, or for a person's choice. */
export const DISTURBING: readonly string[] = [
  "destroy",
  "rejoin",
  "node-rm",
  "retire",
  "restore-cluster",
  "docker-run",
];

/** True if every host is a node that takes tasks. */
function isWhole({ hosts, store }: DataCluster): boolean {
  return hosts.every(({ isOn, isCutOff, nodeId }) => {
    const node = store.view((tx) => tx.get("node", nodeId));
    const isActive = (node?.spec.Availability ?? "active") === "active";
    return isOn && !isCutOff && node?.status.state === "ready" && isActive;
  });
}

/** True if the machines run what was last accepted. */
function isDone(cluster: DataCluster): boolean {
  const services = cluster.store.view((tx) => [...tx.all("service")]);
  const isIdle = (one): boolean => isStopped(one) || one.spec.Mode.Replicated?.Replicas === 0;
  if (!services.some(isIdle)) return isAtRest(cluster);
  const wanted = services.flatMap((one) =>
    isIdle(one) ? [] : Array(one.spec.Mode.Replicated?.Replicas).fill(one.spec.Name),
  );
  const running = cluster.hosts.flatMap(({ machine }) => machine.running);
  return isDeepStrictEqual(wanted.sort(), running.sort());
}

/** Call it before a step. The returned function checks what that step has left. */
export function promiseOf(operator: Operator, isAlsoDone = () => true): () => Promise<void> {
  const { cluster } = operator;
  const isExcused = (): boolean =>
    operator.isDisturbed || operator.setup === "swarm" || !isWhole(cluster);
  // A change of a service that waits already may wait on.
  const mayWait = isExcused() || !isDone(cluster);
  return async () => {
    if (mayWait || isExcused()) return;
    if (await eventually(operator, () => isDone(cluster) && isAlsoDone())) return;
    const errors = cluster.store.view((tx) => [...tx.all("task")].map(({ status }) => status.err));
    const detail = [...new Set(errors.filter(Boolean))].join(" ");
    cluster.ledger.violate("done", "a command exits with 0 and stays undone", detail);
  };
}
