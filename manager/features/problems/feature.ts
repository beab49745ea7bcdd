/** Offers the list of problems and the nodes' disks. README.md has the picture. */

import type { WhyReport } from "../../../shared/domain/api/plan-report.ts";
import { notRunning } from "../../../shared/domain/api/refusals.ts";
import { SHUTDOWN_TOPIC, type ShutdownOrder } from "../../../shared/domain/nodes/shutdown-topic.ts";
import type { Rows } from "../../../shared/domain/topic.ts";
import {
  adviceOf,
  allProblemsOf,
  type Problem,
  type ProblemList,
  QUORUM_LOST,
} from "../../../shared/domain/verdict/problem.ts";
import { TASKS_WITHOUT_VOLUMES_TOPIC } from "../../../shared/features/problems/disk-faults.ts";
import { DISKS_TOPIC, type DiskList } from "../../../shared/features/problems/disks-topic.ts";
import { NEEDS_REBOOT_TOPIC } from "../../../shared/features/problems/reboot-topic.ts";
import { compareNames } from "../../../shared/util/compare-names.ts";
import { conform, object, string } from "../../../shared/util/document.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { AnsweringAction, ClusterAction } from "../../api/action.ts";
import { asking } from "../../api/ask-leader.ts";
import type { ActingPorts, ManagerFeature } from "../../api/feature.ts";
import { forgetRemovedNodes, keepReports } from "../../api/keep-reports-loop.ts";
import { json } from "../../api/route.ts";
import { askSoleImages } from "../../api/sole-images.ts";
import { seldom } from "../../checks/finding.ts";
import { LACKS_VOLUMES } from "../../orchestrator/slot-rescue.ts";
import type { Store } from "../../store/types.ts";
import type { ViewReader } from "../../topics/duty-views.ts";
import { followProbes } from "./evidence/board-loop.ts";
import { EVIDENCE_CHECKS } from "./evidence/checks.ts";
import { diskSicknessesOf } from "./evidence/disks.ts";
import { EVIDENCE_ROUTES, listEvidence } from "./evidence/routes.ts";
import { problemFamilies } from "./metrics.ts";
import { differingStateFindings } from "./nodes/differing-states.ts";
import { ENGINE_FAULTS, engineFaultFindings, SILENT_ENGINES } from "./nodes/engine-faults.ts";
import { engineFindings, versionFindings } from "./nodes/node-checks.ts";
import { NEEDS_REBOOT } from "./nodes/reboots.ts";
import { shutdownOrdersOf } from "./nodes/shutdown-orders.ts";
import type { Symptoms } from "./nodes/sickness.ts";
import { followSickness } from "./nodes/sickness-loop.ts";
import { certificateCheck } from "./nodes/validity-driver.ts";
import { PROBLEMS_VIEW, type ProblemKeeper } from "./source.ts";
import { CLOSED_PORTS } from "./tasks/closed-ports.ts";
import { FROZEN_TASKS, frozenTaskFindings } from "./tasks/frozen-tasks.ts";
import { FULL_MOUNTS, fullMountFindings } from "./tasks/full-mounts.ts";
import { IPV4_ONLY, ipv4OnlyNotices } from "./tasks/ipv4-only.ts";
import { OOM_KILLS, oomKillNotices } from "./tasks/oom-kills.ts";
import { SILENT_MOUNTS } from "./tasks/silent-mounts.ts";

export const COPY_PROBLEMS = "copy-problems";

function keeperOf(views: ViewReader | undefined): ProblemKeeper {
  const keeper = views?.read(PROBLEMS_VIEW);
  if (keeper === undefined) throw notRunning("the manager is not running");
  return keeper;
}

const COPY = object({ Known: string });

/** These two actions write nothing. */
const copyProblems: ClusterAction = (document) => {
  const { Known = "" } = conform(document, COPY, "");
  return (_tx, _now, { views, subject }) => {
    // A follower that is up to date names itself.
    keeperOf(views).commits.confirm(subject as NodeId);
    return { answer: keeperOf(views).copy(Known) };
  };
};

const listDisks: AnsweringAction<DiskList> =
  () =>
  (tx, _now, { views }) => {
    const known = [...keeperOf(views).disks].filter(([id]) => tx.get("node", id) !== undefined);
    return { answer: { nodes: Object.fromEntries(known) } };
  };

/** A node's last report stands while it has no session, until the node is removed. */
function followNodes(ports: ActingPorts, signal: AbortSignal): void {
  const { topics, views } = ports;
  const keeper = views.read(PROBLEMS_VIEW);
  if (keeper === undefined) return;
  const topic = topics.open(DISKS_TOPIC, (nodeId) => {
    const disks = [...(topic.reportsOf(nodeId)?.values() ?? [])];
    if (disks.length > 0) keeper.noteDisks(nodeId, disks);
    examine(nodeId);
  });
  keepReports(ports, SILENT_ENGINES, signal, (nodeId) => examine(nodeId));
  keepReports(ports, ENGINE_FAULTS, signal, (nodeId) => examine(nodeId));
  keepReports(ports, SILENT_MOUNTS, signal);
  keepReports(ports, FULL_MOUNTS, signal);
  keepReports(ports, CLOSED_PORTS, signal);
  keepReports(ports, IPV4_ONLY, signal);
  keepReports(ports, OOM_KILLS, signal);
  keepReports(ports, FROZEN_TASKS, signal);
  const shuttingDown = new Map<NodeId, Rows<ShutdownOrder>>();
  const shutdowns = topics.open(SHUTDOWN_TOPIC, (nodeId) => {
    const reports = shutdowns.reportsOf(nodeId);
    if (reports === undefined || (reports.size === 0 && !shuttingDown.delete(nodeId))) return;
    if (reports.size > 0)
      shuttingDown.set(
        nodeId,
        ports.store.view((tx) => shutdownOrdersOf(tx, nodeId)),
      );
    shutdowns.order(new Map(shuttingDown));
    examine(nodeId);
  });
  const needsReboot = topics.open(NEEDS_REBOOT_TOPIC, () => {});
  views.publish(NEEDS_REBOOT, needsReboot, signal);
  const board = followProbes(
    ports,
    (kind, nodeId) => {
      if (kind === "disk") examine(nodeId);
    },
    signal,
  );
  const withoutVolumes = topics.open(TASKS_WITHOUT_VOLUMES_TOPIC, () => {});
  views.publish(
    LACKS_VOLUMES,
    ({ id, nodeId }) => withoutVolumes.reportsOf(nodeId)?.has(id),
    signal,
  );
  const symptomsOf = (nodeId: NodeId): Symptoms | undefined => {
    const disks = topic.reportsOf(nodeId)?.values();
    const shutsDown = shuttingDown.has(nodeId);
    const isEngineSilent = views.read(SILENT_ENGINES)?.has(nodeId) === true;
    const startsNothing = views.read(ENGINE_FAULTS)?.get(nodeId)?.has("processes") === true;
    const failingDisks = ports.store.view((tx) => diskSicknessesOf(tx, board, nodeId));
    return disks && { failingDisks, shutsDown, disks: [...disks], isEngineSilent, startsNothing };
  };
  const examine = followSickness(ports, symptomsOf, signal);
  forgetRemovedNodes(ports.store, [keeper.disks, shuttingDown], signal);
  signal.addEventListener("abort", () => keeper.disks.clear());
}

function statusOf(keeper: ProblemKeeper, store: Store): ProblemList {
  const services = keeper.verdicts().toSorted((a, b) => compareNames(a.name, b.name));
  const list = keeper.list();
  // The ledger keeps a problem for some seconds, and this one advises a removal that is done.
  const isRemoved = ({ id, kind, nodes }: Problem): boolean =>
    kind === "lost-node" &&
    nodes.length > 0 &&
    store.view((tx) => nodes.every((one) => tx.get("node", one.id as NodeId) === undefined)) &&
    !services.some(({ problem }) => problem === id);
  return { ...list, problems: list.problems.filter((one) => !isRemoved(one)), services };
}

function findingsFor(
  { Kind, Name }: Pick<WhyReport, "Kind" | "Name">,
  views: ViewReader | undefined,
): Partial<WhyReport> {
  const service = Kind === "service" ? Name : Name.slice(0, Name.lastIndexOf("."));
  const list = views?.read(PROBLEMS_VIEW)?.list();
  const [notices, problems] = [list?.notices ?? [], allProblemsOf(list)];
  const own = notices.filter(({ services }) => services.some(({ name }) => name === service));
  // The advice is about a problem's first service. The others may be those of another team.
  const update = problems.find((one) => one.kind === "update" && one.services[0]?.name === service);
  return {
    ...(own.length > 0 && { Notices: own.map(({ text }) => text) }),
    ...(update && { Next: adviceOf(update.next) }),
  };
}

export const PROBLEMS: ManagerFeature = {
  problemChecks: [
    engineFindings,
    engineFaultFindings,
    frozenTaskFindings,
    fullMountFindings,
    oomKillNotices,
    ipv4OnlyNotices,
    differingStateFindings,
    seldom(versionFindings),
    seldom(certificateCheck),
    ...EVIDENCE_CHECKS,
  ],
  actingDuty: followNodes,
  clusterActions: {
    [COPY_PROBLEMS]: copyProblems,
    "list-disks": listDisks,
    "list-evidence": listEvidence,
  },
  explain: async (report, { views }) => findingsFor(report, views),
  unqueuedActions: [COPY_PROBLEMS, "list-disks", "list-evidence"],
  routes: [
    {
      method: "GET",
      path: "/skep/v1/problems",
      access: "read",
      handler: async ({ query, caller, signal }, ports) => {
        const { views, store, plans } = ports;
        const list = statusOf(keeperOf(views), store);
        const isLost = list.problems.some(({ id }) => id.startsWith(QUORUM_LOST));
        if (isLost || query.get("indispensable") !== "1") return json(list);
        const soleImages = await askSoleImages(ports, signal);
        return json({ ...list, indispensable: plans?.indispensable(caller, soleImages) });
      },
      page: true,
      about:
        "Lists the cluster's problems and its services' verdicts, also without a quorum (`skep status`).",
    },
    {
      method: "GET",
      path: "/skep/v1/disks",
      access: "read",
      handler: asking("list-disks"),
      page: true,
      about: "Says how full each node's disks are.",
    },
    ...EVIDENCE_ROUTES,
  ],
  metrics: () => ({ families: (tx, _isLeader, now, views) => problemFamilies(tx, now, views) }),
};
