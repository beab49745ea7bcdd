/** Finds edges that are broken, and sites without an edge. */

import { EDGE_LABEL, isEdge } from "../../../shared/domain/nodes/edge-nodes.ts";
import { isAnswering } from "../../../shared/domain/nodes/node-absence.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { type Finding, nodeSubject, type Scene, serviceSubject } from "../../checks/finding.ts";
import { gistOf, hashOf, namesOf, sentence } from "../../checks/wording.ts";
import { wantedSitesIn } from "../../store/sites.ts";
import { EDGE_REPORTS } from "./edge-reports.ts";
import { statusOfEdge } from "./edges.ts";

const EDGE_MS = 10_000;

/** An edge that is down belongs to that node's problem. */
export function edgeFindings(scene: Scene): readonly Finding[] {
  const sites = wantedSitesIn(scene.tx);
  const [site] = sites;
  if (site === undefined) return [];
  const edges = [...scene.tx.all("node")].filter(isEdge);
  const reports = scene.views.read(EDGE_REPORTS);
  const base = { kind: "edge", startedMs: scene.now - EDGE_MS, evidence: {} } as const;
  const services = sites.map((one) => ({ ...serviceSubject(one), isDown: true }));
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
  // The proxy of an edge whose machine answers serves on without skepd.
  const isOut = all.every(
    ({ node, State }) => State !== "running" && !(State === "unknown" && isAnswering(node)),
  );
  const broken = all.filter(({ node, State, Problem }) => {
    if (node.status.state === "down") return false;
    const isUnknown = State === "unknown";
    const graceMs = isUnknown ? Number.POSITIVE_INFINITY : EDGE_MS;
    return (isUnknown || Problem !== "") && scene.hasLasted("edge", node.id, graceMs, State);
  });
  return [...Map.groupBy(broken, ({ Problem }) => gistOf(Problem))].map(([gist, alike]) => {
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
