/**
 * Finds the servers that listen on none of their published TCP ports. The problem is a warning, and
 * names no node, so that it stops no deploy and no upgrade.
 */

import type { Service, Task } from "../../../../shared/domain/objects.ts";
import { isOnLoopback, listenAdvice } from "../../../../shared/domain/task-reasons/listening.ts";
import { isWanted } from "../../../../shared/domain/task-state.ts";
import {
  CLOSED_PORTS_TOPIC,
  type ClosedPorts,
  tcpPortsIn,
} from "../../../../shared/features/problems/ports-topic.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import {
  type Finding,
  newFinding,
  ownedBy,
  type Scene,
  serviceSubject,
} from "../../../checks/finding.ts";
import {
  type NodeReports,
  nodeReports,
  type TaskReport,
  taskReportsIn,
} from "../../../checks/node-reports.ts";
import { counted, namesOf, sentence } from "../../../checks/wording.ts";
import { specOfTask } from "../services/service-tasks.ts";
import type { Verdicts } from "../verdicts/verdicts.ts";

export const CLOSED_PORTS: NodeReports<ClosedPorts> = nodeReports(CLOSED_PORTS_TOPIC);

/**
 * A task without a health check counts as running while its server still starts. `skep.start.timeout`
 * says nothing of that time, because a deploy sets it on every service.
 */
const START_MS = 60_000;

export function closedPortFindings(scene: Scene, verdicts: Verdicts): readonly Finding[] {
  const { tx } = scene;
  const closed = taskReportsIn(scene, CLOSED_PORTS).filter((report) => isClosed(scene, report));
  return [...Map.groupBy(closed, ({ task }) => task.serviceId)].flatMap(([id, alike]) => {
    const service = tx.get("service", id);
    const isServer = service && verdicts.standingOf(tx, service).facts.role === "server";
    const tasks = alike.map(({ task }) => task);
    const addresses = alike.flatMap(({ addresses = [] }) => addresses);
    return isServer ? findingOf(scene, service, tasks, addresses) : [];
  });
}

function isClosed({ tx, hasLasted }: Scene, { task, addresses }: TaskReport<ClosedPorts>): boolean {
  if (!isWanted(task)) return false;
  const spec = specOfTask(tx, task);
  // The routing mesh uses the task's address on the ingress network. The engine may use any.
  const isMesh = tcpPortsIn(spec).every(({ publishMode }) => publishMode !== "host");
  const ingress = task.networks
    .filter(({ networkId }) => tx.get("network", networkId)?.spec.Ingress)
    .flatMap((network) => network.addresses.map((one) => one.split("/")[0]));
  const isByIngress = isMesh && ingress.length > 0;
  if (addresses?.some((one) => (isByIngress ? ingress.includes(one) : !isOnLoopback(one))))
    return false;
  // A node that has not looked yet begins no problem, and its restart ends none.
  return hasLasted("closed-ports", task.id, addresses ? START_MS : Number.POSITIVE_INFINITY);
}

function findingOf(
  { tx, now }: Scene,
  service: Service,
  tasks: readonly Task[],
  addresses: readonly string[],
): Finding {
  const subject = serviceSubject(service);
  const published = tasks.slice(0, 1).flatMap((task) => tcpPortsIn(specOfTask(tx, task)));
  const ports = namesOf([...new Set(published.map(({ targetPort }) => String(targetPort)))]);
  const address = addresses.find((one) => !isOnLoopback(one)) ?? addresses[0];
  const where = `port ${ports}${address === undefined ? "" : `, except at ${address}`}`;
  const advice =
    address === undefined
      ? "see in its log where it listens, and publish that port"
      : listenAdvice(address);
  return newFinding({
    key: `closed-ports ${service.id}`,
    aliases: tasks.map(({ id }) => id),
    kind: "closed-ports",
    severity: "warning",
    title: `${subject.name} listens on none of its published ports`,
    cause: `In ${counted(tasks.length, "running task")}, nothing listens on ${where}.`,
    startedMs: now - START_MS,
    next: { text: sentence(advice), command: sh`skep service logs --tail 100 ${subject.name}` },
    services: [subject],
    ...ownedBy([service.owner]),
  });
}
