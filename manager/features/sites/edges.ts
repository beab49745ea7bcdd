/** Says which edges serve, and what keeps the others from it. */

import { EDGE_LABEL } from "../../../shared/domain/nodes/edge-nodes.ts";
import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { Node } from "../../../shared/domain/objects.ts";
import type { EdgeStatus } from "../../../shared/features/sites/http-report.ts";
import { sh } from "../../../shared/util/command-line.ts";
import type { EdgeReports } from "./edge-reports.ts";

const MAX_NAMED_NODES = 3;

/** These words stand in for a report without a problem. */
const PROBLEMS: Readonly<Record<EdgeStatus["State"], string>> = {
  starting: "",
  running: "",
  missing: "HAProxy is missing. Install the package haproxy",
  "port-taken": "another program has port 80 or 443",
  failed: "HAProxy does not start. See skepd's log",
  unknown: "",
};

export function statusOfEdge(node: Node, reports: EdgeReports | undefined): EdgeStatus {
  const named = { Node: hostnameOf(node), NodeID: node.id, Addr: node.status.addr, Version: "" };
  const report = reports?.stateOf(node.id);
  if (report === undefined) {
    const { state } = node.status;
    return { ...named, State: "unknown", Problem: state === "ready" ? "" : `the node is ${state}` };
  }
  const { state: State, version: Version, problem } = report;
  return { ...named, State, Version, Problem: problem || PROBLEMS[State] };
}

/** Returns one sentence for all edges with the same problem. */
export function edgeWarnings(edges: readonly EdgeStatus[]): readonly string[] {
  if (edges.length === 0) {
    const label = sh`docker node update --label-add ${EDGE_LABEL}=on NODE`;
    return [`no node is an edge. Choose one: ${label}`];
  }
  const troubled = edges.filter(({ Problem }) => Problem !== "");
  return [...Map.groupBy(troubled, ({ Problem }) => Problem)].map(([problem, alike]) => {
    const names = alike.map(({ Node }) => Node).sort();
    const more = names.length - MAX_NAMED_NODES;
    const shown =
      names.slice(0, MAX_NAMED_NODES).join(", ") + (more > 0 ? ` and ${more} more` : "");
    return `on the edge${names.length > 1 ? "s" : ""} ${shown}: ${problem}`;
  });
}
