/** Makes one finding of a node that `skep node reboot` has taken, and of the gaps that it expects. */

import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import {
  queuedRebootOf,
  type Reboot,
  rebootCommand,
  rebootOf,
} from "../../../../shared/domain/nodes/node-reboot.ts";
import type { Node } from "../../../../shared/domain/objects.ts";
import type { ProblemKind, Subject } from "../../../../shared/domain/verdict/problem.ts";
import { formatMinute, type Instant } from "../../../../shared/util/clock.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { compareNames } from "../../../../shared/util/compare-names.ts";
import type { NodeId, TaskId } from "../../../../shared/util/ids.ts";
import { gauge, type MetricFamily } from "../../../../shared/util/metrics.ts";
import {
  type Finding,
  newFinding,
  nodeSubject,
  type Scene,
  serviceSubject,
} from "../../../checks/finding.ts";
import type { ReadTx } from "../../../store/types.ts";
import type { DutyView } from "../../../topics/duty-views.ts";
import type { LeaderTopic } from "../../../topics/leader-topic.ts";
import type { Entry } from "../ledger.ts";
import { type CheckedService, isWaiting } from "../services/service-check.ts";

export const NEEDS_REBOOT: DutyView<Pick<LeaderTopic<object, object>, "reportsOf">> = {
  name: "needs-reboot",
};

/** What a reboot causes, for its node and for the services that wait for it. */
const OF_THE_NODE: readonly ProblemKind[] = [
  "lost-node",
  "quorum",
  "stalled-writes",
  "engine",
  "edge",
  "network",
  "failing-loop",
  "no-evidence",
];
const OF_SERVICES: readonly ProblemKind[] = [
  "waiting-volume",
  "waiting-tasks",
  "missing-replicas",
  "failing-check",
];

export function nodesNeedingReboot({ tx, views }: Scene): readonly Subject[] {
  const topic = views.read(NEEDS_REBOOT);
  const nodes = [...tx.all("node")].filter(({ id }) => topic?.reportsOf(id)?.size);
  return nodes.map(nodeSubject).sort((a, b) => compareNames(a.name, b.name));
}

/** True if these nodes are away for a reboot that is in time. */
export function areRebooting(tx: ReadTx, nodes: readonly { id: string }[], now: Instant): boolean {
  const isAway = ({ id }: { id: string }): boolean => {
    const reboot = rebootOf(tx.get("node", id as NodeId)?.spec);
    return reboot !== undefined && reboot.step !== "postponed" && now < reboot.untilMs;
  };
  return nodes.length > 0 && nodes.every(isAway);
}

/** Lets Prometheus' rules pass over the gaps of a planned reboot. */
export function rebootingFamily(tx: ReadTx, now: Instant): MetricFamily {
  const samples = Array.from(tx.all("node"), (node) => ({
    labels: { node_id: node.id, hostname: hostnameOf(node) },
    value: Number(areRebooting(tx, [node], now)),
  }));
  return gauge(
    "skep_node_rebooting",
    "1 while `skep node reboot` has the node, and is in time.",
    samples,
  );
}

/** @param open these problems stay, because a reboot has cured none of them */
export function withReboots(
  { tx, now }: Scene,
  findings: readonly Finding[],
  checked: readonly CheckedService[],
  open: readonly Entry[],
): readonly Finding[] {
  const reboots = [...tx.all("node")].flatMap((node) => {
    const reboot = rebootOf(node.spec);
    return reboot ? { node, reboot } : [];
  });
  const waits = reboots.flatMap(({ reboot }) => (now < reboot.untilMs ? reboot.waits : []));
  const waitsToo = (id: string): boolean =>
    checked.some(({ service }) => service.id === id && isWaiting(service));
  const isExpected = ({ key, kind, nodes, services, evidence }: Finding): boolean => {
    if (reboots.length === 0 || open.some((entry) => entry.key === key)) return false;
    if (OF_THE_NODE.includes(kind)) return areRebooting(tx, nodes, now);
    // Neither a task's trouble on another node is expected, nor two tasks that serve at once.
    const { nodeId: id } = (evidence.task && tx.get("task", evidence.task as TaskId)) || {};
    if (id ? !reboots.some(({ node }) => node.id === id) : kind === "failing-check") return false;
    const others = services.filter(({ id }) => !waits.includes(id));
    const isOfWaits = others.length < services.length && others.every(({ id }) => waitsToo(id));
    return OF_SERVICES.includes(kind) && isOfWaits;
  };
  const named = reboots.length > 0 ? reboots : queuedNodes(tx, now).slice(0, 1);
  return [
    ...named.map(({ node, reboot }) => findingOf(node, reboot, checked, now)),
    ...findings.filter((finding) => !isExpected(finding)),
  ];
}

/** Between two nodes' turns, and after Ctrl-C, one of these stands for the unfinished run. */
function queuedNodes(tx: ReadTx, now: Instant): readonly { node: Node; reboot: Reboot }[] {
  return [...tx.all("node")].flatMap((node) => {
    const reboot = queuedRebootOf(node.spec);
    const availability = node.spec.Availability ?? "active";
    return reboot && now < reboot.untilMs ? { node, reboot: { ...reboot, availability } } : [];
  });
}

function findingOf(
  node: Node,
  reboot: Reboot,
  checked: readonly CheckedService[],
  now: Instant,
): Finding {
  const { step, untilMs, waits } = reboot;
  const [name, key, isExpected] = [hostnameOf(node), `reboot ${node.id}`, now < untilMs];
  const short = checked.filter(({ service, shortage }) => shortage && waits.includes(service.id));
  const again = {
    text: "If the command has ended, run it again to finish.",
    command: rebootCommand(reboot),
  };
  const end = {
    text: "Or end the reboot, and let the node take its tasks back.",
    command: sh`skep node reboot --cancel`,
  };
  const time = isExpected ? "That sends no notification before" : "That should have ended by";
  return newFinding({
    key,
    aliases: [key],
    kind: "reboot",
    severity: short.some(({ isOut }) => isOut) ? "critical" : "warning",
    title: isExpected
      ? `The node ${name} ${step === "queued" ? "waits for its reboot" : "is being rebooted"}`
      : `The reboot of ${name} has not ended`,
    cause: `\`skep node reboot\` is at the step "${step}". ${time} ${formatMinute(untilMs)}.`,
    startedMs: now,
    ...(isExpected && { isExpected }),
    consequences: short.map(({ service, shortage = "" }) => ({
      text: shortage,
      service: service.id,
    })),
    next: { ...again, alternatives: [again, end] },
    services: short.map(({ service }) => serviceSubject(service)),
    nodes: [nodeSubject(node)],
  });
}
