/** Finds silent engines and mixed versions. */

import { onSystem } from "../../../../shared/domain/advice.ts";
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import type { Node } from "../../../../shared/domain/objects.ts";
import { isOnNode, isWanted } from "../../../../shared/domain/task-state.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { compareNames } from "../../../../shared/util/compare-names.ts";
import { plainLine } from "../../../../shared/util/plain-text.ts";
import {
  type Finding,
  newFinding,
  nodeSubject,
  type Scene,
  serviceSubject,
} from "../../../checks/finding.ts";
import { counted, namesOf } from "../../../checks/wording.ts";
import { SILENT_ENGINES } from "./engine-faults.ts";
import { avoidanceOf, SICK_AFTER_MS } from "./sickness.ts";

const ENGINE_MS = SICK_AFTER_MS.engine;
const VERSIONS_MS = 60_000;
const MAX_VERSION = 40;
const MAX_VERSIONS = 5;

/** If the engine's containers have ended too, the node is down and has that problem. */
export function engineFindings(scene: Scene): readonly Finding[] {
  const nodes = [...(scene.views.read(SILENT_ENGINES)?.keys() ?? [])]
    .flatMap((id) => scene.tx.get("node", id) ?? [])
    // The count goes on while a node is down, so that its return shows no green in between.
    .filter(
      ({ id, status }) => scene.hasLasted("engine", id, ENGINE_MS) && status.state !== "down",
    );
  if (nodes.length === 0) return [];
  const names = namesOf(nodes.map(hostnameOf));
  const finding = newFinding({
    key: "engine",
    aliases: nodes.map(({ id }) => id),
    kind: "engine",
    explainedBy: ["failing-disk"],
    severity: "critical",
    title: `The container engine of ${names} does not answer`,
    cause: "skepd runs there, but the engine has crashed or hangs.",
    startedMs: scene.now - ENGINE_MS,
    consequences: [
      { text: "Tasks there may run on, but none starts or stops, and none is watched" },
      ...avoidanceOf(nodes),
      ...delayedUpdates(scene, nodes),
    ],
    next: {
      text: `On ${names}, see what happened to the engine, and start it again.`,
      ...onSystem(nodes.map(nodeSubject)[0], sh`systemctl status --all 'docker.*' 'podman.*'`),
    },
    nodes: nodes.map(nodeSubject),
  });
  return [finding];
}

/** An update waits for these nodes to stop its old tasks, or to start its new ones. */
function delayedUpdates({ tx }: Scene, nodes: readonly Node[]): Finding["consequences"] {
  const waiting = nodes
    .flatMap(({ id }) => tx.by("task", "node", id))
    .filter((task) => isOnNode(task) && (!isWanted(task) || task.status.state !== "running"));
  const names = [...new Set(waiting.map(({ serviceId }) => serviceId))]
    .flatMap((id) => tx.get("service", id) ?? [])
    .filter(({ updateStatus }) =>
      ["updating", "rollback_started"].includes(updateStatus?.state ?? ""),
    )
    .map((service) => serviceSubject(service).name);
  return names.length === 0
    ? []
    : [{ text: `The update of ${namesOf(names)} waits for the engine` }];
}

export function versionFindings(scene: Scene): readonly Finding[] {
  const nodes = [...scene.tx.all("node")];
  const versionOf = ({ description }: Node): string =>
    plainLine(description?.skepVersion ?? "", MAX_VERSION);
  const known = nodes.filter((node) => node.status.state !== "down" && versionOf(node) !== "");
  const versions = [...Map.groupBy(known, versionOf)].sort(([a], [b]) => compareNames(b, a));
  const behind = versions.slice(1).flatMap(([, alike]) => alike);
  if (behind.length === 0) return [];
  if (!behind.map(({ id }) => scene.hasLasted("mixed-versions", id, VERSIONS_MS)).includes(true)) {
    return [];
  }
  const counts = versions
    .slice(0, MAX_VERSIONS)
    .map(([version, alike]) => `${version} on ${counted(alike.length, "node")}`);
  const finding = newFinding({
    key: "mixed-versions",
    kind: "mixed-versions",
    severity: "warning",
    title: "The nodes run different versions of Skep",
    cause: `The cluster runs ${counts.join(", ")}.`,
    startedMs: scene.now - VERSIONS_MS,
    next: {
      text: `Upgrade ${namesOf(behind.map(hostnameOf))}, one node at a time.`,
      command: sh`skep node ls`,
    },
    nodes: behind.map(nodeSubject),
  });
  return [finding];
}
