/** Offers the list of problems and the nodes' disks. README.md has the picture. */

import { DISKS_TOPIC, type DiskList } from "../../../shared/features/problems/disks-topic.ts";
import { SILENT_ENGINE_TOPIC } from "../../../shared/features/problems/engine-topic.ts";
import {
  PROBLEM_KINDS,
  type Problem,
  SEVERITIES,
} from "../../../shared/features/problems/problem.ts";
import { conform, object, string } from "../../../shared/util/document.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { gauge, type MetricFamily } from "../../../shared/util/metrics.ts";
import type { ClusterAction } from "../../api/action.ts";
import { asking } from "../../api/ask-leader.ts";
import type { ActingPorts, ManagerFeature } from "../../api/feature.ts";
import { json } from "../../api/route.ts";
import type { ViewReader } from "../../topics/duty-views.ts";
import { PROBLEMS_VIEW, type ProblemKeeper } from "./source.ts";

export const COPY_PROBLEMS = "copy-problems";

function keeperOf(views: ViewReader | undefined): ProblemKeeper {
  const keeper = views?.read(PROBLEMS_VIEW);
  if (keeper === undefined) throw new ClusterError("UNAVAILABLE", "the manager is not running");
  return keeper;
}

const COPY = object({ Known: string });

/** These two actions write nothing. */
const copyProblems: ClusterAction = (document) => {
  const { Known = "" } = conform(document, COPY, "");
  return (_tx, _now, { views }) => ({ answer: keeperOf(views).copy(Known) });
};

const listDisks: ClusterAction =
  () =>
  (tx, _now, { views }) => {
    const known = [...keeperOf(views).disks].filter(([id]) => tx.get("node", id) !== undefined);
    return { answer: { nodes: Object.fromEntries(known) } satisfies DiskList };
  };

/** A node's last report stands while it has no session. */
function followNodes({ topics, views }: ActingPorts, signal: AbortSignal): void {
  const keeper = views.read(PROBLEMS_VIEW);
  if (keeper === undefined) return;
  const topic = topics.open(DISKS_TOPIC, (nodeId) => {
    const disks = [...(topic.reportsOf(nodeId)?.values() ?? [])];
    if (disks.length > 0) keeper.noteDisks(nodeId, disks);
  });
  const engines = topics.open(SILENT_ENGINE_TOPIC, (nodeId) => {
    const reports = engines.reportsOf(nodeId);
    if (reports?.size === 0) keeper.silentEngines.delete(nodeId);
    else if (reports !== undefined) keeper.silentEngines.add(nodeId);
  });
  signal.addEventListener("abort", () => {
    keeper.disks.clear();
    keeper.silentEngines.clear();
  });
}

function problemsFamily(problems: readonly Problem[]): MetricFamily {
  const samples = PROBLEM_KINDS.flatMap((kind) =>
    SEVERITIES.map((severity) => ({
      labels: { kind, severity },
      value: problems.filter((one) => one.kind === kind && one.severity === severity).length,
    })),
  );
  return gauge("skep_problems", "Problems in the list that `skep status` shows.", samples);
}

export const PROBLEMS: ManagerFeature = {
  actingDuty: followNodes,
  clusterActions: { [COPY_PROBLEMS]: copyProblems, "list-disks": listDisks },
  routes: [
    {
      method: "GET",
      path: "/skep/v1/problems",
      handler: async (_request, { views }) => json(keeperOf(views).list()),
      page: "read-only",
      about: "Lists the cluster's problems, also without a quorum (`skep status`).",
    },
    {
      method: "GET",
      path: "/skep/v1/disks",
      handler: asking("list-disks"),
      page: "read-only",
      about: "Says how full each node's disks are.",
    },
  ],
  metrics: () => ({
    families: (_tx, _isLeader, _now, views) => [
      problemsFamily(views.read(PROBLEMS_VIEW)?.list().problems ?? []),
    ],
  }),
};
