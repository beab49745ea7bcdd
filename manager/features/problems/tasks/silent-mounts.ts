/** Finds the mounts of running tasks that do not answer. Tasks that wait for one share its problem. */

import { onSystem } from "../../../../shared/domain/advice.ts";
import type { Task } from "../../../../shared/domain/objects.ts";
import { isWanted } from "../../../../shared/domain/task-state.ts";
import type { NextStep, Subject } from "../../../../shared/domain/verdict/problem.ts";
import { isAtOrIn } from "../../../../shared/domain/volumes/folders.ts";
import type { FaultyMount } from "../../../../shared/features/problems/mounts-topic.ts";
import { SILENT_MOUNTS_TOPIC } from "../../../../shared/features/problems/mounts-topic.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { compareNames } from "../../../../shared/util/compare-names.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import {
  type Finding,
  newFinding,
  nodeSubject,
  ownedBy,
  type Scene,
  serviceSubject,
} from "../../../checks/finding.ts";
import { type NodeReports, nodeReports } from "../../../checks/node-reports.ts";
import { hashOf, namesOf } from "../../../checks/wording.ts";

export const SILENT_MOUNTS: NodeReports<FaultyMount> = nodeReports(SILENT_MOUNTS_TOPIC);

const SILENT_MS = 15_000;

/** Equal for all paths on one silent mount of the node. */
export function mountKeyOf({ views }: Scene, nodeId: NodeId, path: string): string {
  const around = [...(views.read(SILENT_MOUNTS)?.get(nodeId)?.values() ?? [])]
    .map((mount) => mount.path)
    .filter((point) => point.startsWith("/") && isAtOrIn(path, point));
  return keyOf(nodeId, around.sort((a, b) => b.length - a.length)[0] ?? path);
}

function keyOf(nodeId: NodeId, path: string): string {
  return `mount ${nodeId} ${path}`;
}

export function checkTheMount(node: Subject | undefined): NextStep {
  return {
    text: `On ${node?.name ?? "its node"}, find that path's mount, and check the disk or the server behind it.`,
    // It reads the kernel's table, so it does not hang too.
    ...onSystem(node, sh`cat /proc/mounts`),
  };
}

/** Adds the silent mounts to the services' findings. */
export function withSilentMounts(scene: Scene, found: readonly Finding[]): readonly Finding[] {
  const byKey = new Map(found.map((one) => [one.key, one]));
  for (const [nodeId, mounts] of scene.views.read(SILENT_MOUNTS) ?? []) {
    for (const [path, alike] of Map.groupBy([...mounts.values()], (one) => one.path)) {
      const tasks = alike
        .flatMap((one) => one.tasks)
        .flatMap((id) => scene.tx.get("task", id) ?? [])
        .filter((task) => task.nodeId === nodeId && task.status.state === "running");
      const key = `waiting-volume ${hashOf(keyOf(nodeId, path))}`;
      const finding = findingOf(scene, { key, nodeId, path, tasks }, byKey.get(key));
      if (finding !== undefined) byKey.set(key, finding);
    }
  }
  return [...byKey.values()];
}

interface UsedMount {
  readonly key: string;
  readonly nodeId: NodeId;
  readonly path: string;
  readonly tasks: readonly Task[];
}

/** @param waiting the finding of the tasks that wait for the mount */
function findingOf(scene: Scene, mount: UsedMount, waiting?: Finding): Finding | undefined {
  const { tx, now } = scene;
  const { key, path, tasks } = mount;
  const node = tx.get("node", mount.nodeId);
  const services = [...new Set(tasks.map(({ serviceId }) => serviceId))].flatMap(
    (id) => tx.get("service", id) ?? [],
  );
  if (node === undefined || node.status.state === "down" || services.length === 0) return undefined;
  if (!scene.hasLasted("waiting-volume", key, SILENT_MS) && waiting === undefined) return undefined;
  const struck = new Set(tasks.map(({ id }) => id));
  const isSound = (task: Task): boolean =>
    isWanted(task) && task.status.state === "running" && !struck.has(task.id);
  const isOut = services.some(({ id }) => !tx.by("task", "service", id).some(isSound));
  const running = services.map(serviceSubject).sort((a, b) => compareNames(a.name, b.name));
  const all = new Map([...running, ...(waiting?.services ?? [])].map((one) => [one.id, one]));
  const names = namesOf([...all.values()].map(({ name }) => name));
  const host = nodeSubject(node);
  const next = checkTheMount(host);
  return newFinding({
    key,
    aliases: [key, ...(waiting?.aliases ?? [])],
    kind: "waiting-volume",
    severity: isOut ? "critical" : (waiting?.severity ?? "warning"),
    title: `A mount of ${names} does not answer`,
    cause: `The path ${path} on ${host.name} does not answer.`,
    startedMs: now - SILENT_MS,
    consequences: [
      ...running.map(({ id, name }) => ({
        text: `${name} runs on, but can't use its files there`,
        service: id,
      })),
      ...(waiting?.consequences ?? []),
    ],
    next: { ...next, text: `${next.text} If you mount it again, restart the tasks that use it.` },
    services: [...all.values()],
    nodes: [host],
    ...ownedBy([...all.values()].map(({ owner }) => owner)),
  });
}
