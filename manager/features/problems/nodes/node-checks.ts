/** Finds silent engines, broken edges and mixed versions. */

import { onSystem } from "../../../../shared/domain/advice.ts";
import { EDGE_LABEL } from "../../../../shared/domain/nodes/edge-nodes.ts";
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import type { Node } from "../../../../shared/domain/objects.ts";
import { isOnNode, isWanted } from "../../../../shared/domain/task-state.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { compareNames } from "../../../../shared/util/compare-names.ts";
import { groupBy } from "../../../../shared/util/group-by.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import { plainLine } from "../../../../shared/util/plain-text.ts";
import { type Finding, nodeSubject, type Scene, serviceSubject } from "../../../checks/finding.ts";
import { counted, gistOf, hashOf, namesOf, sentence } from "../../../checks/wording.ts";
import { sitesIn } from "../../../store/sites.ts";
import type { EdgeReports } from "../../sites/edge-reports.ts";
import { statusOfEdge } from "../../sites/edges.ts";
import { avoidanceOf, SICK_AFTER_MS } from "./sickness.ts";

const ENGINE_MS = SICK_AFTER_MS.engine;
const EDGE_MS = 10_000;
const VERSIONS_MS = 60_000;
const MAX_VERSION = 40;
const MAX_VERSIONS = 5;

/** If the engine's containers have ended too, the node is down and has that problem. */
export function engineFindings(scene: Scene, silent: ReadonlySet<NodeId>): readonly Finding[] {
  const nodes = [...silent]
    .flatMap((id) => scene.tx.get("node", id) ?? [])
    // The count goes on while a node is down, so that its return shows no green in between.
    .filter(
      ({ id, status }) => scene.hasLasted("engine", id, ENGINE_MS) && status.state !== "down",
    );
  if (nodes.length === 0) return [];
  const names = namesOf(nodes.map(hostnameOf));
  const finding: Finding = {
    key: "engine",
    aliases: nodes.map(({ id }) => id),
    kind: "engine",
    explainedBy: ["failing-disk"],
    severity: "critical",
    title: `The container engine of ${names} does not answer`,
    cause: "skepd runs there, but the engine has crashed or hangs.",
    startedMs: scene.now - ENGINE_MS,
    evidence: {},
    consequences: [
      { text: "Tasks there may run on, but none starts or stops, and none is watched" },
      ...avoidanceOf(nodes),
      ...delayedUpdates(scene, nodes),
    ],
    next: {
      text: `On ${names}, see what happened to the engine, and start it again.`,
      ...onSystem(nodes.map(nodeSubject)[0], sh`systemctl status --all 'docker.*' 'podman.*'`),
    },
    services: [],
    nodes: nodes.map(nodeSubject),
  };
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

/** An edge that is down belongs to that node's problem. */
export function edgeFindings(
  scene: Scene,
  edges: readonly Node[],
  reports: EdgeReports | undefined,
): readonly Finding[] {
  const sites = sitesIn(scene.tx);
  const [site] = sites;
  if (site === undefined) return [];
  const base = { kind: "edge", startedMs: scene.now - EDGE_MS, evidence: {} } as const;
  const services = sites.map(serviceSubject);
  const noSite = { text: `No request reaches ${namesOf(services.map(({ name }) => name))}` };
  if (edges.length === 0) {
    if (!scene.hasLasted("edge", site.id, EDGE_MS)) return [];
    const next = {
      text: `Choose the nodes that serve HTTP: give them the label ${EDGE_LABEL}=on.`,
      command: sh`skep node ls`,
    };
    const told = { title: "No node is an edge", cause: "The sites need a node that serves them." };
    const harm = { severity: "critical", consequences: [noSite], services, nodes: [] } as const;
    return [{ ...base, ...told, ...harm, key: "edge", aliases: [], next }];
  }
  const all = edges.map((node) => ({ node, ...statusOfEdge(node, reports) }));
  const isOut = all.every(({ State }) => State !== "running");
  const broken = all.filter(({ node, State, Problem }) => {
    if (node.status.state === "down") return false;
    const isUnknown = State === "unknown";
    const graceMs = isUnknown ? Number.POSITIVE_INFINITY : EDGE_MS;
    return (isUnknown || Problem !== "") && scene.hasLasted("edge", node.id, graceMs, State);
  });
  return [...groupBy(broken, ({ Problem }) => gistOf(Problem))].map(([gist, alike]) => {
    const names = namesOf(alike.map(({ Node }) => Node));
    return {
      ...base,
      explainedBy: ["failing-disk"],
      key: `edge ${hashOf(gist)}`,
      aliases: alike.map(({ node }) => `edge ${node.id}`),
      severity: isOut ? "critical" : "warning",
      title: alike.length === 1 ? `The edge ${names} is broken` : `The edges ${names} are broken`,
      cause: sentence(alike[0]?.Problem || "the edge has not reported since its failure"),
      consequences: isOut ? [noSite] : [],
      next: { text: `Fix that on ${names}. The edge then recovers.`, command: sh`skep http edges` },
      services: isOut ? services : [],
      nodes: alike.map(({ node }) => nodeSubject(node)),
    };
  });
}

export function versionFindings(scene: Scene, nodes: readonly Node[]): readonly Finding[] {
  const versionOf = ({ description }: Node): string =>
    plainLine(description?.skepVersion ?? "", MAX_VERSION);
  const known = nodes.filter((node) => node.status.state !== "down" && versionOf(node) !== "");
  const versions = [...groupBy(known, versionOf)].sort(([a], [b]) => compareNames(b, a));
  const behind = versions.slice(1).flatMap(([, alike]) => alike);
  if (behind.length === 0) return [];
  if (!behind.map(({ id }) => scene.hasLasted("mixed-versions", id, VERSIONS_MS)).includes(true)) {
    return [];
  }
  const counts = versions
    .slice(0, MAX_VERSIONS)
    .map(([version, alike]) => `${version} on ${counted(alike.length, "node")}`);
  const finding: Finding = {
    key: "mixed-versions",
    kind: "mixed-versions",
    severity: "warning",
    title: "The nodes run different versions of Skep",
    cause: `The cluster runs ${counts.join(", ")}.`,
    startedMs: scene.now - VERSIONS_MS,
    evidence: {},
    consequences: [],
    next: {
      text: `Upgrade ${namesOf(behind.map(hostnameOf))}, one node at a time.`,
      command: sh`skep node ls`,
    },
    services: [],
    nodes: behind.map(nodeSubject),
  };
  return [finding];
}
