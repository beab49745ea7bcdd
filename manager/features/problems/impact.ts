/**
 * Says of each finding what users notice, whether Skep deals with it, and whether the reader must
 * act. The earlier problems remember the outages, so a service that is back is still named.
 */

import { passesCheck } from "../../../shared/domain/labels/check-labels.ts";
import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import { isWanted } from "../../../shared/domain/task-state.ts";
import type {
  Impact,
  Outage,
  Problem,
  ProblemKind,
} from "../../../shared/domain/verdict/problem.ts";
import { PROBLEMS_OF_TASKS } from "../../../shared/domain/verdict/verdict.ts";
import { placesOf } from "../../../shared/features/sites/labels.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { formatAge } from "../../../shared/util/duration.ts";
import type { NodeId, ServiceId } from "../../../shared/util/ids.ts";
import { type Finding, newFinding, type Scene, serviceSubject } from "../../checks/finding.ts";
import { namesOf } from "../../checks/wording.ts";
import { willRestore } from "../restore-on-loss/problems.ts";
import type { Entry } from "./ledger.ts";
import type { CheckedService } from "./services/service-check.ts";
import type { Standing } from "./verdicts/verdicts.ts";

export interface ImpactScene extends Scene {
  /** The services that have no replica that serves. */
  readonly out: ReadonlyMap<string, CheckedService>;
  /** The nodes that are down, each with the services that had a task there. */
  readonly downNodes: ReadonlyMap<NodeId, ReadonlySet<ServiceId>>;
  readonly earlier: readonly Entry[];
  standingOf(service: Service): Standing;
}

/** What becomes of a service that is down. */
type Prospect = "takeover" | "no-takeover" | "restore" | "data" | "place" | "start";

export const PLANNED = "This is planned, so you need not act.";

const MAX_OUTAGES = 20;
const TAKEOVER_MS = 60_000;
/** The titles of these kinds name nodes, and not the services that they take down. */
const OF_NODES: readonly ProblemKind[] = ["lost-node", "reboot", "engine", "failing-disk", "disk"];
const OF_SITES: readonly ProblemKind[] = ["unreachable-site", "failing-site"];
const RESTARTED: readonly ProblemKind[] = ["crash-loop", "rejected-tasks"];
const LASTING: readonly ProblemKind[] = [
  "second-cluster",
  "differing-states",
  "left-data",
  "waiting-logins",
  "lost-rules",
  "frozen-tasks",
];

const PROSPECTS: Readonly<Record<Prospect, (names: string) => string>> = {
  takeover: (names) => `A standby of ${names} should take over within a minute.`,
  "no-takeover": (names) => `No standby of ${names} has taken over.`,
  start: (names) => `Skep is starting ${names} again.`,
  restore: (names) =>
    `Skep restores the data of ${names} from a backup, unless their node returns.`,
  data: (names) => `Skep waits for the node that has the data of ${names}.`,
  place: (names) => `No other node can take ${names}.`,
};

export function withImpacts(scene: ImpactScene, findings: readonly Finding[]): readonly Finding[] {
  const named = new Set(
    findings.filter(takesDown).flatMap(({ services }) => services.map(({ id }) => id)),
  );
  const unexplained = (ids: readonly string[]): readonly CheckedService[] =>
    [...new Set(ids)].flatMap((id) => (named.has(id) ? [] : (scene.out.get(id) ?? [])));
  const aftermaths = scene.earlier
    .filter(
      ({ key, problem }) =>
        problem.kind === "lost-node" && !findings.some((one) => continues(one, { key, problem })),
    )
    .flatMap((entry) => aftermathOf(scene, entry, unexplained(downIn(entry.problem))));
  return [
    ...findings.map((one) => ({
      ...one,
      impact: impactOf(scene, one, unexplained(evicteesOf(scene, one))),
    })),
    ...aftermaths.map((one) => ({ ...one, impact: impactOf(scene, one, []) })),
  ];
}

function takesDown({ kind }: Finding): boolean {
  return OF_NODES.includes(kind) || PROBLEMS_OF_TASKS.includes(kind);
}

/** The key of nodes that were lost together changes when the first one returns. */
function continues(finding: Finding, { key, problem }: Pick<Entry, "key" | "problem">): boolean {
  if (finding.key === key) return true;
  const areLost = finding.kind === "lost-node" && problem.kind === "lost-node";
  return areLost && finding.nodes.some(({ id }) => problem.nodes.some((one) => one.id === id));
}

function downIn({ impact }: Problem): readonly string[] {
  return (impact?.outages ?? []).flatMap((one) => (one.endedMs === undefined ? one.service : []));
}

/** A lost node's finding no longer names a service whose replacement is starting on another node. */
function evicteesOf(scene: ImpactScene, finding: Finding): readonly string[] {
  const { kind, nodes } = finding;
  if (kind !== "lost-node") return [];
  const before = scene.earlier.find((entry) => continues(finding, entry))?.problem;
  if (before !== undefined) return downIn(before);
  return nodes.flatMap(({ id }) => [...(scene.downNodes.get(id as NodeId) ?? [])]);
}

/**
 * A lost node that has returned or was removed stays a problem until its services serve, or have a
 * finding of their own. That one then continues the problem. An aftermath lists no node, because
 * readers take the nodes of this kind for down.
 */
function aftermathOf(
  scene: ImpactScene,
  { key, problem }: Entry,
  down: readonly CheckedService[],
): readonly Finding[] {
  const services = down.map(({ service }) => serviceSubject(service));
  if (services[0] === undefined) return [];
  const finding = newFinding({
    key,
    kind: "lost-node",
    severity: "critical",
    title: aftermathTitle(scene, problem),
    cause: "Not all services that went down with a node serve again.",
    startedMs: problem.startedMs,
    consequences: down.map(({ service, shortage = "" }) => ({
      text: shortage,
      service: service.id,
    })),
    next: { text: "See what it waits for.", command: sh`skep why ${services[0].name}` },
    services,
  });
  return [finding];
}

function aftermathTitle({ tx, downNodes }: ImpactScene, { nodes, title }: Problem): string {
  const changed = nodes.filter(({ id }) => !downNodes.has(id as NodeId));
  const back = changed.filter(({ id }) => tx.get("node", id as NodeId) !== undefined);
  const [some, one, several] =
    back.length > 0 ? [back, "is back", "are back"] : [changed, "was removed", "were removed"];
  if (some.length === 0) return title;
  const names = namesOf(some.map(({ name }) => name));
  return some.length === 1 ? `The lost node ${names} ${one}` : `The lost nodes ${names} ${several}`;
}

/** @param more services that the finding has taken down, but does not name */
function impactOf(scene: ImpactScene, finding: Finding, more: readonly CheckedService[]): Impact {
  const { kind, owner } = finding;
  // A team reads the whole of its problem.
  const subjects = finding.services.filter((one) => owner === undefined || one.owner === owner);
  const services = subjects.flatMap(({ id }) => scene.tx.get("service", id as ServiceId) ?? []);
  const outages = takesDown(finding)
    ? outagesOf(scene, finding, [...services, ...more.map(({ service }) => service)])
    : [];
  const down = outages.flatMap(({ service, endedMs }) =>
    endedMs === undefined ? (scene.out.get(service) ?? []) : [],
  );
  const prospects = Map.groupBy(down, (one) => prospectOf(scene, one, outages));
  const leaderless = down.filter(({ awaitsTakeover }) => awaitsTakeover);
  const marked = (mark: "isDown" | "isUnreachable"): readonly Service[] =>
    services.filter(
      ({ id }) => !scene.out.has(id) && subjects.some((one) => one.id === id && one[mark]),
    );
  const failing = marked("isDown");
  const unreachable = marked("isUnreachable").filter(
    (one) => !failing.includes(one) && !OF_SITES.includes(kind),
  );
  const upSites = services.filter(
    (one) =>
      PROBLEMS_OF_TASKS.includes(kind) &&
      isSite(one) &&
      scene.standingOf(one).replicas.ready > 0 &&
      !marked("isUnreachable").includes(one) &&
      !outages.some(({ service }) => service === one.id),
  );
  const downServices = down
    .filter((one) => !leaderless.includes(one))
    .map(({ service }) => service);
  const summary = [
    // The sites come first, because a list of names shows only a few.
    ...say([...downServices.filter(isSite), ...failing], "is down", "are down"),
    ...say(
      downServices.filter((one) => !isSite(one)),
      "is down",
      "are down",
    ),
    ...say(
      leaderless.map(({ service }) => service),
      "has lost its primary",
      "have lost their primaries",
    ),
    ...(unreachable.length > 0 ? [`Connections to ${namesOf(unreachable.map(nameOf))} fail`] : []),
    ...recoveries(outages),
    ...say(upSites, "is still up", "are still up"),
  ].join(". ");
  const outlook = finding.outlook ?? outlookOf(finding, services, prospects, failing.length > 0);
  if (summary === "") return { outlook };
  const isInTitle = !OF_NODES.includes(kind) && unreachable.length === 0 && !services.some(isSite);
  return {
    ...(isInTitle ? { outlook: `${summary}. ${outlook}` } : { summary, outlook }),
    ...(outages.length > 0 && { outages }),
  };
}

function outagesOf(
  scene: ImpactScene,
  finding: Finding,
  services: readonly Service[],
): readonly Outage[] {
  const { tx, now, out, earlier } = scene;
  const before = earlier.find((entry) => continues(finding, entry))?.problem;
  const lasting = earlier
    .flatMap(({ problem }) => problem.impact?.outages ?? [])
    .filter(({ endedMs }) => endedMs === undefined);
  const down = services
    .filter(({ id }) => out.has(id))
    .sort((a, b) => Number(isSite(b)) - Number(isSite(a)))
    .map(
      (service): Outage =>
        lasting.find((one) => one.service === service.id) ?? {
          service: service.id,
          name: nameOf(service),
          startedMs: before === undefined ? Math.min(finding.startedMs, now) : now,
        },
    );
  const over = (before?.impact?.outages ?? []).flatMap((outage) => {
    const service = tx.get("service", outage.service as ServiceId);
    if (service === undefined || out.has(service.id)) return [];
    if (outage.endedMs !== undefined) return outage;
    // A service that was stopped meanwhile has not come back.
    if (scene.standingOf(service).replicas.ready === 0) return [];
    return { ...outage, endedMs: now, ...servingNode(scene, service) };
  });
  return [...down, ...over].slice(0, MAX_OUTAGES);
}

function servingNode(scene: ImpactScene, service: Service): Pick<Outage, "node"> {
  if (scene.standingOf(service).facts.serve !== "one") return {};
  const node = scene.tx
    .by("task", "service", service.id)
    .filter((task) => isWanted(task) && passesCheck(task))
    .map(({ nodeId }) => scene.tx.get("node", nodeId))
    .find((one) => one?.status.state !== "down");
  return node === undefined ? {} : { node: hostnameOf(node) };
}

/** Gives the time of the last one, which is the news. */
function recoveries(outages: readonly Outage[]): readonly string[] {
  const [last, ...others] = outages
    .flatMap(({ endedMs, ...outage }) => (endedMs === undefined ? [] : { ...outage, endedMs }))
    .sort((a, b) => b.endedMs - a.endedMs);
  if (last === undefined) return [];
  const from = last.node === undefined ? "" : ` from ${last.node}`;
  const text = `${last.name} serves again${from}, after ${formatAge(last.endedMs - last.startedMs)}`;
  if (others.length === 0) return [text];
  return [
    text,
    `So ${others.length === 1 ? "does" : "do"} ${namesOf(others.map(({ name }) => name))}`,
  ];
}

function prospectOf(
  scene: ImpactScene,
  checked: CheckedService,
  outages: readonly Outage[],
): Prospect {
  const { service, homes, awaitsTakeover } = checked;
  const sinceMs = outages.find((one) => one.service === service.id)?.startedMs ?? scene.now;
  if (awaitsTakeover) return scene.now - sinceMs < TAKEOVER_MS ? "takeover" : "no-takeover";
  const { facts, replicas } = scene.standingOf(service);
  const isBlocked =
    replicas.gaps.length > 0 && replicas.gaps.every(({ kind }) => kind === "blocked");
  // No task starts without its volume, whatever else it waits for first.
  if (!isBlocked && !homes.some(({ nodeId }) => scene.downNodes.has(nodeId))) return "start";
  if (homes.length > 0) return willRestore(scene, service) ? "restore" : "data";
  // A task waits some seconds for its node before another one replaces it.
  const isReplaced =
    facts.mode === "replicated" && replicas.gaps.some(({ task }) => task.node !== "");
  return isReplaced ? "start" : "place";
}

/** @param failsVisitors true if a site is down although its tasks run */
function outlookOf(
  { kind, needsAction, isExpected, nodes }: Finding,
  services: readonly Service[],
  prospects: ReadonlyMap<Prospect, readonly CheckedService[]>,
  failsVisitors: boolean,
): string {
  if (isExpected) return PLANNED;
  if (kind === "lost-node" && nodes.length > 0) return lostNodeOutlook(prospects, failsVisitors);
  if (kind === "lost-node") return "Skep starts what it can, and reports it if a start is stuck.";
  if (needsAction || LASTING.includes(kind)) return "This lasts until you act.";
  if (RESTARTED.includes(kind))
    return "Skep keeps trying new tasks. If they fail too, you need to act.";
  if (kind === "update" && services[0]?.updateStatus?.state.startsWith("rollback"))
    return "Skep returns to the version before. You need to fix the new one.";
  return "Unless the cause is temporary, you need to act.";
}

function lostNodeOutlook(
  prospects: ReadonlyMap<Prospect, readonly CheckedService[]>,
  failsVisitors: boolean,
): string {
  if (prospects.size === 0 && !failsVisitors)
    return "No service is down because of this now. Bring the machine back, or replace it.";
  const sentences = Object.entries(PROSPECTS).flatMap(([prospect, text]) => {
    const own = prospects.get(prospect as Prospect);
    return own ? text(namesIn(own)) : [];
  });
  const stuck = (["data", "place", "no-takeover"] as const).flatMap(
    (one) => prospects.get(one) ?? [],
  );
  const some = prospects.has("restore") ? ` for ${namesIn(stuck)}` : "";
  if (failsVisitors) return [...sentences, "You need to act."].join(" ");
  const need = stuck.length > 0 ? `You need to act${some}.` : "You need to act only if that fails.";
  return [...sentences, need].join(" ");
}

function namesIn(checked: readonly CheckedService[]): string {
  return namesOf(checked.map(({ service }) => serviceSubject(service).name));
}

function isSite({ spec }: Service): boolean {
  return placesOf(spec).length > 0;
}

function nameOf(service: Service): string {
  return placesOf(service.spec)[0]?.replace(/\/$/, "") ?? serviceSubject(service).name;
}

function say(services: readonly Service[], one: string, several: string): readonly string[] {
  if (services.length === 0) return [];
  return [`${namesOf(services.map(nameOf))} ${services.length === 1 ? one : several}`];
}
