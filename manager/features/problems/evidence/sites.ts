/** Finds the sites whose requests fail at an edge, and notes those that only fail now and then. */

import { onSkepd } from "../../../../shared/domain/advice.ts";
import { isEdge } from "../../../../shared/domain/nodes/edge-nodes.ts";
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import { isAnswering } from "../../../../shared/domain/nodes/node-absence.ts";
import type { Node, Service, Task } from "../../../../shared/domain/objects.ts";
import type { Notice, ProblemKind } from "../../../../shared/domain/verdict/problem.ts";
import { routesOf } from "../../../../shared/features/sites/labels.ts";
import {
  CLOSED_FIREWALL,
  isOfApplication,
  OUTAGE_MS,
  SITE_CAUSE_TEXTS,
  SITE_FAILURES,
  SITE_NOTICES,
  type SiteCause,
} from "../../../../shared/features/sites/reach.ts";
import { cached } from "../../../../shared/util/cached.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import type { ServiceId, TaskId } from "../../../../shared/util/ids.ts";
import {
  type Finding,
  keyFor,
  newFinding,
  nodeSubject,
  ownedBy,
  type Scene,
  serviceSubject,
} from "../../../checks/finding.ts";
import { counted, hashOf, namesOf, sentence } from "../../../checks/wording.ts";
import { isPausedBySkep } from "../tasks/frozen-tasks.ts";
import type { EvidenceBoard, NodeProbe, NodeResult } from "./board.ts";
import { isPresent, ownProblemsOf, serves } from "./expected.ts";
import { haveErrorsLeft, risenErrorFindings, siteErrorsOf } from "./site-errors.ts";

/** What the edges say about one site, as far as the store agrees. */
interface Complaint {
  readonly service: Service;
  readonly cause: SiteCause;
  readonly edges: readonly Node[];
  readonly tasks: readonly Task[];
  /** True if all tasks fail, and no edge sees the site work. */
  readonly isDown: boolean;
}

/** An edge needs a round to see a new task. It has waited for the other causes itself. */
const NO_TASK_MS = 15_000;
const CAUSES: readonly SiteCause[] = [...SITE_FAILURES, ...SITE_NOTICES];
/** These lie between the edge and the tasks, so they may hit many sites at once. */
const OF_THE_PATH: readonly SiteCause[] = ["no-task", "no-connection"];
/** A paused task causes these. It takes no more connections once its backlog is full. */
const OF_A_PAUSE: readonly SiteCause[] = [
  "frozen",
  "unanswered",
  "all-waiting",
  "busy",
  "no-connection",
];
const OF_NODES: readonly ProblemKind[] = [
  "lost-node",
  "failing-disk",
  "disk",
  "network",
  "lost-rules",
  "engine",
  "edge",
];

const withCause: WeakMap<NodeProbe, readonly NodeResult[]> = new WeakMap();

export function checkSites(scene: Scene, board: EvidenceBoard): readonly (Finding | Notice)[] {
  const results = [...board.probesOf("site").values()].flatMap((probe) =>
    cached(withCause, probe, () => [...probe.results.values()].filter(({ cause }) => cause)),
  );
  const complaints = [...Map.groupBy(results, ({ subject }) => subject)].flatMap(
    ([id, own]) => worstComplaint(scene, board, id as ServiceId, own) ?? [],
  );
  const isFailure = ({ cause }: Complaint): boolean => SITE_FAILURES.some((one) => one === cause);
  const failures = Map.groupBy(complaints.filter(isFailure), (one) => keyOf(scene, one));
  const risen = new Map(risenErrorFindings(scene).map((one) => [one.services[0]?.id, one]));
  const failing = new Set<string | undefined>(
    complaints.filter(isFailure).map(({ service }) => service.id),
  );
  const isNotice = (one: Complaint): boolean =>
    one.cause === "errors"
      ? !risen.has(one.service.id) && !haveErrorsLeft(scene, one.service)
      : !isFailure(one);
  return [
    ...[...failures].flatMap(([key, alike]) => {
      const finding = findingOf(scene, key, alike);
      const { next, evidence } = (alike.length === 1 && risen.get(alike[0]?.service.id)) || {};
      return finding ? { ...finding, ...(next && evidence && { next, evidence }) } : [];
    }),
    ...[...risen].flatMap(([id, finding]) => (failing.has(id) ? [] : finding)),
    ...complaints.filter(isNotice).map((one) => noticeOf(scene, one)),
    ...firewallNotices(scene, results),
  ];
}

function worstComplaint(
  scene: Scene,
  board: EvidenceBoard,
  id: ServiceId,
  results: readonly NodeResult[],
): Complaint | undefined {
  const { tx } = scene;
  const service = tx.get("service", id);
  if (service === undefined || routesOf(service.spec).length === 0) return undefined;
  for (const cause of CAUSES) {
    const told = results.flatMap((result) => {
      const edge = result.cause === cause ? tx.get("node", result.nodeId) : undefined;
      if (edge === undefined || !isEdge(edge) || !isPresent(scene, edge)) return [];
      const tasks = tasksIn(scene, id, result).filter(
        (task) => !(OF_A_PAUSE.includes(cause) && isPausedBySkep(scene, task)),
      );
      return tasks.length > 0 ? { edge, tasks } : [];
    });
    if (told.length === 0) continue;
    if (cause === "no-task" && !scene.hasLasted("unreachable-site", id, NO_TASK_MS)) continue;
    const tasks = [...new Set(told.flatMap((one) => one.tasks))];
    const works = [...board.probesOf("site")].some(
      ([nodeId, probe]) =>
        probe.results.get(id)?.state === "ok" && isPresent(scene, tx.get("node", nodeId)),
    );
    const areAll = isOfApplication(cause) || tasksIn(scene, id, {}).length === tasks.length;
    return { service, cause, edges: told.map(({ edge }) => edge), tasks, isDown: areAll && !works };
  }
  return undefined;
}

/**
 * Returns the result's tasks that should serve. A result that names none is about all. The lack of
 * such tasks is the service's own problem, or that of a lost node, or is expected during a reboot.
 */
function tasksIn(
  scene: Scene,
  id: ServiceId,
  { about = [] }: Pick<NodeResult, "about">,
): readonly Task[] {
  const { tx } = scene;
  const named = about.flatMap((taskId) => tx.get("task", taskId as TaskId) ?? []);
  // Only the edges can tell whether the tasks of a dead skepd still serve.
  const mayServe = (node: Node | undefined): boolean => isPresent(scene, node) || isAnswering(node);
  return (about.length > 0 ? named : tx.by("task", "service", id)).filter(
    (task) => task.serviceId === id && serves(task) && mayServe(tx.get("node", task.nodeId)),
  );
}

function keyOf(scene: Scene, { service, cause, edges }: Complaint): string {
  if (!OF_THE_PATH.includes(cause) || ownProblemsOf(scene, service).length > 0)
    return `unreachable-site ${service.id}`;
  const edgeIds = edges.map(({ id }) => id).sort();
  return keyFor(service.owner, `unreachable-site ${cause} ${hashOf(edgeIds.join())}`);
}

function findingOf(scene: Scene, key: string, alike: readonly Complaint[]): Finding | undefined {
  const [first] = alike;
  if (first === undefined) return undefined;
  const { service, cause, edges } = first;
  const services = alike.map((one) => ({
    ...serviceSubject(one.service),
    isUnreachable: true,
    ...(one.isDown && { isDown: true }),
  }));
  const tasks = alike.flatMap((one) => one.tasks);
  const nodes = nodesOf(scene, tasks);
  const names = namesOf(services.map(({ name }) => name));
  const told = isOfApplication(cause)
    ? ({ kind: "failing-site", startedMs: scene.now - OUTAGE_MS, nodes } as const)
    : ({ kind: "unreachable-site", startedMs: scene.now, nodes: [...nodes, ...edges] } as const);
  return newFinding({
    key,
    ...told,
    explainedBy: [...ownProblemsOf(scene, service), ...OF_NODES],
    severity: "critical",
    title: `Requests for ${hostsOf(alike)} fail at ${edgesText(edges)}`,
    cause: `${sentence(SITE_CAUSE_TEXTS[cause])} This concerns ${counted(tasks.length, "task")} of ${names} on ${namesOf(nodes.map(hostnameOf))}.`,
    next: adviceFor(first),
    services,
    nodes: [...new Set(told.nodes)].map(nodeSubject),
    ...ownedBy([service.owner]),
  });
}

function adviceFor({ service, cause, edges }: Complaint): Finding["next"] {
  const { name } = serviceSubject(service);
  const logs = {
    text: `See in the log of ${name} why it ${cause === "all-errors" ? "fails" : "does not answer"}.`,
    command: sh`skep service logs --tail 100 ${name}`,
  };
  const doctor = {
    text: `On ${namesOf(edges.map(hostnameOf))}, check the network.`,
    ...onSkepd(edges.map(nodeSubject)[0], sh`skep network doctor`),
  };
  const restart = {
    text: "Or replace its tasks. With a health check, Skep replaces a task that does not answer.",
    command: sh`skep service restart ${name}`,
  };
  if (cause === "no-task") return doctor;
  if (cause === "all-errors") return logs;
  return { ...logs, alternatives: [logs, cause === "no-connection" ? doctor : restart] };
}

/**
 * @notice site-maintenance An application answers with 503 and `Retry-After`.
 * @notice site-busy A task reads no new connections, but no request has failed yet.
 * @notice site-bypassed A task accepts no connections, so other tasks get its requests.
 * @notice site-bad-gateway Some requests end with the status 502 or 504.
 * @notice site-errors An application answers some requests with a status of 500 or above.
 * @notice site-abandoned Visitors give up before the response arrives.
 */
function noticeOf(scene: Scene, complaint: Complaint): Notice {
  const { service, cause, edges } = complaint;
  const subject = serviceSubject(service);
  const errors = cause === "errors" ? siteErrorsOf(scene, service) : undefined;
  const nodes = nodesOf(scene, errors?.tasks ?? complaint.tasks);
  const hosts = hostsOf([complaint]);
  const what = errors
    ? `the application answers ${errors.share} of the requests with a status of 500 or above`
    : SITE_CAUSE_TEXTS[cause];
  const place = `${errors?.replicas ?? subject.name} on ${namesOf(nodes.map(hostnameOf))}, seen from ${edgesText(edges)}`;
  return {
    kind: `site-${cause}`,
    ...(errors?.areMany && { title: `${hosts} fails ${errors.share} of its requests` }),
    text: `At ${hosts}, ${what} (${place}).`,
    services: [subject],
    nodes: nodes.map(nodeSubject),
    ...ownedBy([service.owner]),
  };
}

/** @notice site-firewall A node's firewall seems to block port 443, and no request arrives. */
function firewallNotices(scene: Scene, results: readonly NodeResult[]): readonly Notice[] {
  const closed = results.filter(({ cause }) => cause === CLOSED_FIREWALL.cause);
  return [...new Set(closed.map(({ nodeId }) => nodeId))].flatMap((id) => {
    const edge = scene.tx.get("node", id);
    if (edge === undefined || !isEdge(edge) || !isPresent(scene, edge)) return [];
    const text = `On ${edgesText([edge])}, ${CLOSED_FIREWALL.detail}.`;
    return { kind: "site-firewall", text, services: [], nodes: [nodeSubject(edge)] };
  });
}

function nodesOf({ tx }: Scene, tasks: readonly Task[]): readonly Node[] {
  return [...new Set(tasks.map(({ nodeId }) => nodeId))].flatMap((id) => tx.get("node", id) ?? []);
}

function hostsOf(complaints: readonly Complaint[]): string {
  const routes = complaints.flatMap(({ service }) => routesOf(service.spec));
  return namesOf([...new Set(routes.map(({ host }) => host))]);
}

function edgesText(edges: readonly Node[]): string {
  return `the ${edges.length === 1 ? "edge" : "edges"} ${namesOf(edges.map(hostnameOf))}`;
}
