/** Tells of nodes that are about to run out of memory, and of kills that have ended a task. */

import type { MachineReport } from "../../../shared/domain/memory/memory-topic.ts";
import type { Node, Service } from "../../../shared/domain/objects.ts";
import type { NextStep, Notice } from "../../../shared/domain/verdict/problem.ts";
import { sh } from "../../../shared/util/command-line.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import { formatTrimmedBytes } from "../../../shared/util/size.ts";
import { tally } from "../../../shared/util/tally.ts";
import {
  type Finding,
  newFinding,
  nodeSubject,
  ownedBy,
  type Scene,
  serviceSubject,
  subjectOfNode,
} from "../../checks/finding.ts";
import { namesOf } from "../../checks/wording.ts";
import { oomAdvice } from "../problems/tasks/oom-kills.ts";
import { MEMORY_REPORTS, machineOf, type Reports, usagesOn } from "./reports.ts";
import { SURVEY } from "./survey.ts";

const SHORT_MS = 3_000;
/** A kill during the night must still be visible on the next day. */
const KILL_SHOWN_MS = 24 * 3_600_000;
const MAX_NAMED = 3;

/** Each machine has one finding, also if several nodes share it. */
export function shortageFindings(scene: Scene): readonly Finding[] {
  const reports: Reports = scene.views.read(MEMORY_REPORTS) ?? new Map();
  const short = [...reports.keys()].sort().flatMap((id) => {
    const node = scene.tx.get("node", id);
    const report = node && node.status.state !== "down" && machineOf(node, reports);
    const isShort = report && report.leftBytes !== undefined;
    return isShort && scene.hasLasted("memory", `memory ${id}`, SHORT_MS) ? { node, report } : [];
  });
  return [...Map.groupBy(short, ({ report }) => report.machine).values()].flatMap((same) => {
    const nodes = same.map(({ node }) => node);
    return same[0] ? findingOf(scene, nodes, same[0].report, reports) : [];
  });
}

function findingOf(
  scene: Scene,
  nodes: readonly Node[],
  { totalBytes, leftBytes = 0, otherBytes }: MachineReport,
  reports: Reports,
): Finding {
  const { tx, now } = scene;
  const [used, grown] = [new Map<ServiceId, number>(), new Map<ServiceId, number>()];
  for (const usage of nodes.flatMap(({ id }) => usagesOn(tx, id, reports))) {
    tally(used, usage.task.serviceId, usage.bytes);
    tally(grown, usage.task.serviceId, usage.grownBytes ?? 0);
  }
  // Less than a hundredth of the machine explains nothing.
  const largest = (amounts: ReadonlyMap<ServiceId, number>): readonly Service[] =>
    [...amounts]
      .filter(([, bytes]) => bytes >= totalBytes / 100)
      .sort((a, b) => b[1] - a[1])
      .slice(0, MAX_NAMED)
      .flatMap(([id]) => tx.get("service", id) ?? []);
  const growing = largest(grown);
  const sizeIn = (amounts: ReadonlyMap<ServiceId, number>, { id }: Service): string =>
    formatTrimmedBytes(amounts.get(id) ?? 0);
  const growth = growing.map(
    (one) => `${one.spec.Name} has grown by ${sizeIn(grown, one)} to ${sizeIn(used, one)}.`,
  );
  const users = [
    ...largest(used).map((one) => `${one.spec.Name} ${sizeIn(used, one)}`),
    `other programs ${formatTrimmedBytes(otherBytes)}`,
  ];
  const why = growth.length > 0 ? growth.join(" ") : `The largest users: ${users.join(", ")}.`;
  const subjects = nodes.map(nodeSubject);
  const left = leftBytes > 0 ? `About ${formatTrimmedBytes(leftBytes)}` : "Almost none";
  const keys = nodes.map(({ id }) => `memory ${id}`);
  return newFinding({
    key: keys[0] ?? "",
    aliases: keys,
    kind: "memory",
    severity: "warning",
    title: `The memory of ${namesOf(subjects.map(({ name }) => name))} is about to run out`,
    cause: `${left} of ${formatTrimmedBytes(totalBytes)} is left. ${why}`,
    startedMs: now - SHORT_MS,
    outlook: "If it runs out, the kernel kills a task, first among those without data.",
    next: nextStep(scene, nodes, growing[0]),
    nodes: subjects,
  });
}

function nextStep({ views }: Scene, nodes: readonly Node[], grown: Service | undefined): NextStep {
  if (grown !== undefined) {
    const text = `If ${grown.spec.Name} leaks, restart it and give it a memory limit. Otherwise add memory or a node.`;
    return { text, command: sh`skep top` };
  }
  const relieved = views.read(SURVEY)?.last?.relieved ?? [];
  return relieved.some(({ id }) => nodes.some((node) => node.id === id))
    ? { text: "Move tasks to the nodes that have room.", command: sh`skep rebalance` }
    : { text: "Scale a service down, or add memory or a node.", command: sh`skep top` };
}

export function killNotices({ tx, now }: Scene): readonly Notice[] {
  return [...tx.all("serviceMemory")].flatMap(({ id, kill }) => {
    const service = kill && now - kill.atMs < KILL_SHOWN_MS && tx.get("service", id);
    if (!kill || !service) return [];
    const node = subjectOfNode(tx, kill.nodeId);
    const time = new Date(kill.atMs).toISOString().slice(0, 16).replace("T", " ");
    const what = `the kernel killed a task of ${service.spec.Name} on ${node?.name ?? "a removed node"}`;
    return {
      kind: "oom-kills",
      text: `Out of memory: ${what} at ${time} UTC. ${oomAdvice([service.spec])}`,
      services: [serviceSubject(service)],
      nodes: node ? [node] : [],
      ...ownedBy([service.owner]),
    };
  });
}
