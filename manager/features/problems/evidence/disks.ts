/** Finds the nodes with a disk that takes no writes. */

import { onSystem } from "../../../../shared/domain/advice.ts";
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import { hasFailingEngineDisk } from "../../../../shared/domain/nodes/node-sickness.ts";
import type { Node } from "../../../../shared/domain/objects.ts";
import { isWanted } from "../../../../shared/domain/task-state.ts";
import type { NextStep, Subject } from "../../../../shared/domain/verdict/problem.ts";
import {
  DISK_FAULT_GRACE_MS,
  DISK_HANG_MS,
  type DiskFault,
} from "../../../../shared/features/problems/disk-faults.ts";
import { DISK_USES, type DiskUse } from "../../../../shared/features/problems/disks-topic.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import {
  type Finding,
  newFinding,
  nodeSubject,
  type Scene,
  serviceSubject,
} from "../../../checks/finding.ts";
import { namesOf } from "../../../checks/wording.ts";
import type { ReadTx } from "../../../store/types.ts";
import { avoidanceOf, type DiskSickness } from "../nodes/sickness.ts";
import type { EvidenceBoard, NodeProbe, NodeResult } from "./board.ts";

const CONTENTS: Readonly<Record<DiskUse, string>> = {
  engine: "the container engine's data",
  images: "the container engine's images",
  skepd: "skepd's data",
};
const VERBS: Readonly<Record<DiskFault, string>> = {
  error: "fails",
  "read-only": "has become read-only",
  hang: "hangs",
};

type FailingDisk = NodeResult & { readonly use: DiskUse };

/** The engine's disks come first. */
function failingDisksOf(probe: NodeProbe | undefined): readonly FailingDisk[] {
  if (probe === undefined || probe.failures.length === 0) return [];
  return DISK_USES.flatMap((use) => {
    const result = probe.results.get(use);
    return result?.state === "failing" ? { ...result, use } : [];
  });
}

/** A fault that all nodes have makes none of them sick, because no task would be better off elsewhere. */
export function diskSicknessesOf(
  tx: ReadTx,
  board: EvidenceBoard,
  nodeId: NodeId,
): readonly DiskSickness[] {
  return failingDisksOf(board.probesOf("disk").get(nodeId))
    .filter(({ use }) => !failsEverywhere(tx, board, use))
    .map(({ use }) => (use === "skepd" ? "skepd-disk" : "engine-disk"));
}

/** If several nodes have the fault, a node that does not check this disk probably has it too. */
function failsEverywhere(tx: ReadTx, board: EvidenceBoard, use: DiskUse): boolean {
  const counts = { failing: 0, "not-checked": 0 };
  for (const { id, status, spec } of tx.all("node")) {
    if (status.state === "down" || spec.Availability === "drain") continue;
    const results = board.probesOf("disk").get(id)?.results;
    // Most engines keep their images in their own folder.
    const state = (results?.get(use) ?? results?.get("engine"))?.state ?? "not-checked";
    if (state === "ok") return false;
    counts[state]++;
  }
  return counts.failing > 1 || counts["not-checked"] === 0;
}

/** A node that is down has that problem instead. */
export function checkDisks(scene: Scene, board: EvidenceBoard): readonly Finding[] {
  const findings: Finding[] = [];
  for (const [id, probe] of board.probesOf("disk")) {
    const disks = failingDisksOf(probe);
    const node = disks.length === 0 ? undefined : scene.tx.get("node", id);
    if (node === undefined || node.status.state === "down") continue;
    if (scene.hasLasted("failing-disk", id, DISK_FAULT_GRACE_MS))
      findings.push(findingOf(scene, node, disks));
  }
  return findings;
}

function findingOf({ tx, now }: Scene, node: Node, disks: readonly FailingDisk[]): Finding {
  const name = hostnameOf(node);
  const cause = disks[0]?.cause;
  const fault = cause === "hang" || cause === "read-only" ? cause : "error";
  const hitsEngine = disks.some(({ use }) => use !== "skepd");
  const hitsSkepd = disks.some(({ use }) => use === "skepd");
  const hitsTasks = hitsEngine || node.description?.runtime === "process";
  const tasks = hitsTasks ? tx.by("task", "node", node.id) : [];
  const running = tasks.filter((task) => isWanted(task) && task.status.state === "running");
  const services = [...new Set(running.map(({ serviceId }) => serviceId))]
    .flatMap((id) => tx.get("service", id) ?? [])
    .map(serviceSubject);
  const texts = [
    services.length > 0 &&
      `Tasks of ${namesOf(services.map((service) => service.name))} still run there, and may fail or hang`,
    hasFailingEngineDisk(node) &&
      "Healthy replicas on other nodes get the traffic, and replicas without data are replaced",
    hitsSkepd && "skepd stores nothing there, and could not start again",
  ];
  return newFinding({
    key: `failing-disk ${node.id}`,
    kind: "failing-disk",
    severity: hitsTasks ? "critical" : "warning",
    title: `A disk of ${name} ${VERBS[fault]}`,
    cause: disks.map(describeDisk).join(" "),
    startedMs: now - DISK_FAULT_GRACE_MS - (fault === "hang" ? DISK_HANG_MS : 0),
    consequences: [...texts.flatMap((text) => (text ? { text } : [])), ...avoidanceOf([node])],
    next: repairOf(nodeSubject(node), fault),
    services,
    nodes: [nodeSubject(node)],
    ...(hitsSkepd && node.manager !== undefined && { lostManagers: [node.id] }),
  });
}

function describeDisk({ use, about = [], detail = "unknown error" }: FailingDisk): string {
  return `The disk of ${about[0] ?? "a folder"}, with ${CONTENTS[use]}, takes no writes (${detail}).`;
}

function repairOf(node: Subject, fault: DiskFault): NextStep {
  const repair =
    fault === "hang"
      ? "Reconnect its storage, or thaw a file system that a snapshot has left frozen (fsfreeze --unfreeze). The node then recovers automatically."
      : "Fix the disk or its connection, and reboot the machine to mount the file system again.";
  return {
    text: `On ${node.name}, read what the kernel says about the disk. ${repair}`,
    // The journal may be stored on that disk.
    ...onSystem(node, sh`dmesg --ctime`),
  };
}
