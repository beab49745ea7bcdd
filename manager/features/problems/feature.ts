/** Offers the list of problems and the nodes' disks. README.md has the picture. */

import type { WhyReport } from "../../../shared/domain/api/plan-report.ts";
import { notRunning } from "../../../shared/domain/api/refusals.ts";
import { SHUTDOWN_TOPIC, type ShutdownOrder } from "../../../shared/domain/nodes/shutdown-topic.ts";
import { OOM_KILLS_TOPIC } from "../../../shared/domain/tasks/oom-topic.ts";
import type { Rows, Topic } from "../../../shared/domain/topic.ts";
import {
  adviceOf,
  headingOf,
  PROBLEM_KINDS,
  type Problem,
  type ProblemList,
  QUORUM_LOST,
  SEVERITIES,
} from "../../../shared/domain/verdict/problem.ts";
import type { Verdict } from "../../../shared/domain/verdict/verdict.ts";
import {
  LOCAL_BACKUPS_TOPIC,
  NOT_TRIED,
} from "../../../shared/features/cluster-backups/local-backups-topic.ts";
import { CHANGED_STORAGE_TOPIC } from "../../../shared/features/problems/changed-storage-topic.ts";
import { TASKS_WITHOUT_VOLUMES_TOPIC } from "../../../shared/features/problems/disk-faults.ts";
import { DISKS_TOPIC, type DiskList } from "../../../shared/features/problems/disks-topic.ts";
import {
  ENGINE_FAULTS_TOPIC,
  SILENT_ENGINE_TOPIC,
} from "../../../shared/features/problems/engine-topic.ts";
import { FROZEN_TASKS_TOPIC } from "../../../shared/features/problems/frozen-topic.ts";
import { SILENT_MOUNTS_TOPIC } from "../../../shared/features/problems/mounts-topic.ts";
import {
  CLOSED_PORTS_TOPIC,
  IPV4_ONLY_TOPIC,
} from "../../../shared/features/problems/ports-topic.ts";
import { NEEDS_REBOOT_TOPIC } from "../../../shared/features/problems/reboot-topic.ts";
import { compareNames } from "../../../shared/util/compare-names.ts";
import { conform, object, string } from "../../../shared/util/document.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { gauge, type MetricFamily } from "../../../shared/util/metrics.ts";
import type { AnsweringAction, ClusterAction } from "../../api/action.ts";
import { asking } from "../../api/ask-leader.ts";
import type { ActingPorts, ManagerFeature } from "../../api/feature.ts";
import { json } from "../../api/route.ts";
import { askSoleImages } from "../../api/sole-images.ts";
import { LACKS_VOLUMES } from "../../orchestrator/slot-rescue.ts";
import { onChange } from "../../store/on-change.ts";
import type { Store } from "../../store/types.ts";
import type { DutyView, ViewReader } from "../../topics/duty-views.ts";
import { LOCAL_BACKUP_ERRORS } from "../cluster-backups/local-problems.ts";
import { CHANGED_STORAGE } from "../volumes/checks/changed-storage.ts";
import { followProbes } from "./evidence/board-loop.ts";
import { diskSicknessesOf } from "./evidence/disks.ts";
import { evidenceOf } from "./evidence/items.ts";
import { evidenceFamilies } from "./evidence/metrics.ts";
import { EVIDENCE_ROUTES, listEvidence } from "./evidence/routes.ts";
import { ENGINE_FAULTS } from "./nodes/engine-faults.ts";
import { NEEDS_REBOOT, rebootingFamily } from "./nodes/reboots.ts";
import { shutdownOrdersOf } from "./nodes/shutdown-orders.ts";
import type { Symptoms } from "./nodes/sickness.ts";
import { followSickness } from "./nodes/sickness-loop.ts";
import { PROBLEMS_VIEW, type ProblemKeeper } from "./source.ts";
import { CLOSED_PORTS } from "./tasks/closed-ports.ts";
import { FROZEN_TASKS } from "./tasks/frozen-tasks.ts";
import { IPV4_ONLY } from "./tasks/ipv4-only.ts";
import { OOM_KILLS } from "./tasks/oom-kills.ts";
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
  const engines = topics.open(SILENT_ENGINE_TOPIC, (nodeId) => {
    const reports = engines.reportsOf(nodeId);
    if (reports?.size === 0) keeper.silentEngines.delete(nodeId);
    else if (reports !== undefined) keeper.silentEngines.add(nodeId);
    examine(nodeId);
  });
  const keepReports = <Report extends object>(
    wanted: Topic<object, Report>,
    view: DutyView<ReadonlyMap<NodeId, Rows<Report>>>,
    onReport?: (nodeId: NodeId) => void,
  ): Map<NodeId, Rows<Report>> => {
    const kept = new Map<NodeId, Rows<Report>>();
    const open = topics.open(wanted, (nodeId) => {
      const reports = open.reportsOf(nodeId);
      if (reports?.size === 0) kept.delete(nodeId);
      else if (reports !== undefined) kept.set(nodeId, new Map(reports));
      onReport?.(nodeId);
    });
    views.publish(view, kept, signal);
    return kept;
  };
  const engineFaults = keepReports(ENGINE_FAULTS_TOPIC, ENGINE_FAULTS, (id) => examine(id));
  const silentMounts = keepReports(SILENT_MOUNTS_TOPIC, SILENT_MOUNTS);
  const closedPorts = keepReports(CLOSED_PORTS_TOPIC, CLOSED_PORTS);
  const ipv4Only = keepReports(IPV4_ONLY_TOPIC, IPV4_ONLY);
  const oomKills = keepReports(OOM_KILLS_TOPIC, OOM_KILLS);
  const frozenTasks = keepReports(FROZEN_TASKS_TOPIC, FROZEN_TASKS);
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
  const local = topics.open(LOCAL_BACKUPS_TOPIC, () => {});
  const errorOf = (nodeId: NodeId): string | undefined => {
    const reports = local.reportsOf(nodeId);
    return reports === undefined ? NOT_TRIED : reports.get("error")?.error;
  };
  views.publish(LOCAL_BACKUP_ERRORS, errorOf, signal);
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
    const isEngineSilent = keeper.silentEngines.has(nodeId);
    const startsNothing = engineFaults.get(nodeId)?.has("processes") === true;
    const failingDisks = ports.store.view((tx) => diskSicknessesOf(tx, board, nodeId));
    return disks && { failingDisks, shutsDown, disks: [...disks], isEngineSilent, startsNothing };
  };
  const examine = followSickness(ports, symptomsOf, signal);
  const { disks, silentEngines } = keeper;
  const byNode = [
    disks,
    silentEngines,
    engineFaults,
    silentMounts,
    keepReports(CHANGED_STORAGE_TOPIC, CHANGED_STORAGE),
    closedPorts,
    ipv4Only,
    oomKills,
    frozenTasks,
    shuttingDown,
  ];
  const forgetRemoved = (): void =>
    ports.store.view((tx) => {
      board.forgetNodes((id) => tx.get("node", id) === undefined);
      for (const known of byNode)
        for (const id of known.keys()) if (tx.get("node", id) === undefined) known.delete(id);
    });
  onChange(ports.store, ({ table, after }) => table === "node" && !after, forgetRemoved, signal);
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

function problemInfoFamily(problems: readonly Problem[]): MetricFamily {
  const samples = problems.map((problem) => {
    const { id, kind, severity, isExpected = false, impact } = problem;
    const words = { summary: headingOf(problem), outlook: impact?.outlook ?? "" };
    return { labels: { id, kind, severity, expected: String(isExpected), ...words }, value: 1 };
  });
  return gauge("skep_problem_info", "Always 1; the labels describe one current problem.", samples);
}

/** Lets Alertmanager hold back the alerts about those services and nodes that a problem names. */
function problemSubjectFamily(problems: readonly Problem[]): MetricFamily {
  const samples = problems.flatMap(({ id, kind, services, nodes }) =>
    [
      ...[...new Set(services.map(({ name }) => name))].map((service) => ({ service })),
      ...nodes.map(({ id: node_id, name: hostname }) => ({ node_id, hostname })),
    ].map((subject) => ({ labels: { id, kind, ...subject }, value: 1 })),
  );
  return gauge("skep_problem_subject", "1 for each service and node of a problem.", samples);
}

function verdictFamilies(verdicts: readonly Verdict[]): readonly MetricFamily[] {
  const labelsOf = ({ id, name }: Verdict): Record<string, string> => ({
    service_id: id,
    service: name,
  });
  const states = verdicts.map((one) => ({
    labels: { ...labelsOf(one), state: one.state },
    value: 1,
  }));
  const oks = verdicts.map((one) => ({ labels: labelsOf(one), value: Number(one.isOk) }));
  return [
    gauge("skep_service_state", "1 for the state that `skep status` shows.", states),
    gauge(
      "skep_service_ok",
      "1 for a service that is well, asleep, or has ended as it should.",
      oks,
    ),
  ];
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
  const { notices = [], problems = [] } = views?.read(PROBLEMS_VIEW)?.list() ?? {};
  const own = notices.filter(({ services }) => services.some(({ name }) => name === service));
  // The advice is about a problem's first service. The others may be those of another team.
  const update = problems.find((one) => one.kind === "update" && one.services[0]?.name === service);
  return {
    ...(own.length > 0 && { Notices: own.map(({ text }) => text) }),
    ...(update && { Next: adviceOf(update.next) }),
  };
}

export const PROBLEMS: ManagerFeature = {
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
  metrics: () => ({
    families(tx, _isLeader, now, views) {
      const keeper = views.read(PROBLEMS_VIEW);
      const problems = keeper?.list().problems ?? [];
      const evidence = evidenceFamilies(evidenceOf(tx, views, tx.all("node")));
      return [
        problemsFamily(problems),
        problemInfoFamily(problems),
        problemSubjectFamily(problems),
        rebootingFamily(tx, now),
        ...evidence,
        ...verdictFamilies(keeper?.verdicts() ?? []),
      ];
    },
  }),
};
