/** Finds the full file systems to which running tasks write through a mount. */

import { onSystem } from "../../../../shared/domain/advice.ts";
import {
  type FaultyMount,
  FULL_MOUNTS_TOPIC,
} from "../../../../shared/features/problems/mounts-topic.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import {
  type Finding,
  newFinding,
  nodeSubject,
  type Scene,
  serviceSubject,
} from "../../../checks/finding.ts";
import { type NodeReports, nodeReports } from "../../../checks/node-reports.ts";
import { hashOf, namesOf } from "../../../checks/wording.ts";

export const FULL_MOUNTS: NodeReports<FaultyMount> = nodeReports(FULL_MOUNTS_TOPIC);

/** A node looks every 30 s, so a disk that is full for one look only is no problem. */
const FULL_MS = 35_000;

export function fullMountFindings(scene: Scene): readonly Finding[] {
  return [...(scene.views.read(FULL_MOUNTS) ?? [])].flatMap(([nodeId, mounts]) =>
    [...mounts.values()].flatMap((mount) => findingOf(scene, nodeId, mount) ?? []),
  );
}

function findingOf(
  scene: Scene,
  nodeId: NodeId,
  { path, tasks }: FaultyMount,
): Finding | undefined {
  const { tx, now } = scene;
  const node = tx.get("node", nodeId);
  const serviceIds = tasks
    .flatMap((id) => tx.get("task", id) ?? [])
    .filter((task) => task.nodeId === nodeId && task.status.state === "running")
    .map(({ serviceId }) => serviceId);
  const services = [...new Set(serviceIds)].flatMap((id) => tx.get("service", id) ?? []);
  if (node === undefined || node.status.state === "down" || services.length === 0) return undefined;
  const key = `full-mount ${nodeId} ${hashOf(path)}`;
  if (!scene.hasLasted("disk", key, FULL_MS)) return undefined;
  const [host, subjects] = [nodeSubject(node), services.map(serviceSubject)];
  return newFinding({
    key,
    aliases: [key],
    kind: "disk",
    // The mount may lie on the engine's disk.
    explainedBy: ["disk"],
    path,
    severity: "critical",
    title: `The disk of ${path} on ${host.name} is full`,
    cause: `That file system has no free space or inodes, so the writes of ${namesOf(subjects.map(({ name }) => name))} fail there, or soon will.`,
    startedMs: now - FULL_MS,
    next: {
      text: `On ${host.name}, see what uses the space, and remove it or enlarge the disk.`,
      ...onSystem(host, sh`du -x -h -d 2 -- ${path}`),
    },
    services: subjects,
    nodes: [host],
  });
}
