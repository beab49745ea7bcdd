/** Finds nodes that are down. Those that went down together are one finding, with what they cause. */

import { onSystem } from "../../../../shared/domain/advice.ts";
import { labelOf } from "../../../../shared/domain/labels/label-values.ts";
import { EDGE_LABEL } from "../../../../shared/domain/nodes/edge-nodes.ts";
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import {
  absenceOf,
  isAnswering,
  withWitness,
  witnessOf,
} from "../../../../shared/domain/nodes/node-absence.ts";
import type { Node, VolumeHome } from "../../../../shared/domain/objects.ts";
import type { Consequence, NextStep } from "../../../../shared/domain/verdict/problem.ts";
import { titleOf } from "../../../../shared/domain/volumes/folders.ts";
import { lifeOf } from "../../../../shared/node/pki.ts";
import { formatMinute, type Instant } from "../../../../shared/util/clock.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import { paragraphOf, plainLine } from "../../../../shared/util/plain-text.ts";
import {
  type Finding,
  newFinding,
  nodeSubject,
  type Scene,
  serviceSubject,
} from "../../../checks/finding.ts";
import { namesOf, sentence } from "../../../checks/wording.ts";
import { hasWriter } from "../../../orchestrator/failover.ts";
import type { RaftMember } from "../../../raft/consensus.ts";
import { lostEdgesIn, wantedSitesIn } from "../../../store/sites.ts";
import { theCluster } from "../../../store/the-cluster.ts";
import type { ReadTx } from "../../../store/types.ts";
import { recoveryAdvice, type VolumeAdvice } from "../../../volumes/advice.ts";
import { dataChoice } from "../../../volumes/alternatives.ts";
import { copiesOf } from "../../../volumes/copies.ts";
import { REPLICATED_LABEL } from "../../../volumes/labels.ts";
import { backupToRestore } from "../../../volumes/last-backup.ts";
import type { VolumeRecords } from "../../../volumes/records.ts";
import { rejoinedAs } from "../../../volumes/recovery.ts";
import { answeringText } from "../../../volumes/sole-writers.ts";
import { willRestore, withRestoreOutlooks } from "../../restore-on-loss/problems.ts";
import { isOldManager, willStop } from "../../succession/problems.ts";
import type { CheckedService } from "../services/service-check.ts";
import { waitersOf, waitOf } from "../services/service-findings.ts";
import type { Trouble } from "../services/trouble.ts";

/** A short break of the network heals by itself. */
const DOWN_MS = 6_000;
const TOGETHER_MS = 20_000;
const MAX_TEXT = 300;
/** A pass reads the certificates of this many nodes of a finding. */
const MAX_CERTIFICATES = 10;
const GO_ON_RECOVERING: NextStep = {
  text: "The recovery of the cluster is not complete. Continue it, or see what blocks it.",
  command: sh`skep recover`,
};

export function lostNodeFindings(
  scene: Scene,
  down: Iterable<NodeId>,
  verdicts: readonly CheckedService[],
  members: readonly RaftMember[],
): readonly Finding[] {
  const harming = verdicts.filter(({ lostTo }) => lostTo.size > 0);
  const downNodes = [...down].flatMap((id) => scene.tx.get("node", id) ?? []);
  const edges = downNodes.length > 0 ? lostEdgesIn(scene.tx) : [];
  const isLastEdge = (node: Node): boolean => edges.some(({ id }) => id === node.id);
  const isMissed = (node: Node): boolean =>
    !(isRetired(node) || isOldManager(scene.tx, node)) ||
    node.manager !== undefined ||
    isLastEdge(node) ||
    harming.some(({ lostTo }) => lostTo.has(node.id));
  const lost = downNodes
    .filter(isMissed)
    .filter((node) => isListed(scene, node.id))
    .sort((a, b) => downMs(a) - downMs(b) || (a.id < b.id ? -1 : 1));
  const groups: Node[][] = [];
  for (const node of lost) {
    const group = groups.at(-1);
    const last = group?.at(-1);
    if (last !== undefined && downMs(node) - downMs(last) <= TOGETHER_MS) group?.push(node);
    else groups.push([node]);
  }
  const groupOf = new Map(groups.flatMap((nodes) => nodes.map(({ id }) => [id, nodes] as const)));
  const harmed = new Map(groups.map((nodes) => [nodes, new Set<CheckedService>()]));
  for (const verdict of harming) {
    for (const id of verdict.lostTo) {
      harmed.get(groupOf.get(id) ?? [])?.add(verdict);
      // Most often there is one group, and a service may have tasks on a thousand of its nodes.
      if (groups.length === 1 && groupOf.has(id)) break;
    }
  }
  return [...harmed].map(([nodes, hit]) => {
    const short = [...hit].filter(({ shortage }) => shortage !== undefined);
    const waiters = waitersOf(scene.tx, short, verdicts).filter((one) => !hit.has(one));
    const finding = withWaiters(findingOf(scene, nodes, [...hit], members), waiters);
    // The proxy of an edge whose machine answers serves on without skepd.
    const endsSites = nodes.some(isLastEdge) && !edges.some(isAnswering);
    return withRestoreOutlooks(scene, endsSites ? withLostSites(scene.tx, finding) : finding);
  });
}

/** Without an edge all sites are down, wherever their tasks run. */
function withLostSites(tx: ReadTx, finding: Finding): Finding {
  const sites = wantedSitesIn(tx).map((site) => ({ ...serviceSubject(site), isDown: true }));
  const others = finding.services.filter(({ id }) => !sites.some((site) => site.id === id));
  const text = `No edge is left to serve the sites. The label ${EDGE_LABEL}=on makes another node an edge`;
  return {
    ...finding,
    severity: "critical",
    consequences: [{ text }, ...finding.consequences],
    services: [...sites, ...others],
  };
}

function isListed(scene: Scene, id: NodeId): boolean {
  return scene.hasLasted("lost-node", id, DOWN_MS);
}

/**
 * Keeps a service's last trouble until the problem of its lost node names the service. The checks
 * pass over a task as soon as its node is down, which is some seconds earlier.
 */
export function untilNodeIsListed(
  scene: Scene,
  checked: CheckedService,
  last: Trouble | undefined,
): CheckedService {
  const { trouble, lostTo } = checked;
  if (last === undefined || trouble !== undefined || lostTo.size === 0) return checked;
  return [...lostTo].some((id) => isListed(scene, id)) ? checked : { ...checked, trouble: last };
}

function withWaiters(finding: Finding, waiters: readonly CheckedService[]): Finding {
  return {
    ...finding,
    consequences: [...finding.consequences, ...waiters.map(waitOf)],
    services: [...finding.services, ...waiters.map(({ service }) => serviceSubject(service))],
  };
}

/** An operator has drained the node or taken it out, and so expects it to be down. */
function isRetired(node: Node): boolean {
  return node.spec.Availability === "drain" || absenceOf(node) === "gone";
}

function downMs({ downSinceMs, meta }: Node): number {
  return downSinceMs ?? meta.updatedMs;
}

function findingOf(
  scene: Scene,
  nodes: readonly Node[],
  harmed: readonly CheckedService[],
  members: readonly RaftMember[],
): Finding {
  const first = nodes[0] as Node;
  const ids = new Set(nodes.map(({ id }) => id));
  const missed = members.filter(({ nodeId, reachable }) => !reachable && ids.has(nodeId));
  const worstFirst = harmed.toSorted((a, b) => Number(b.isOut) - Number(a.isOut));
  const isAwaited = theCluster(scene.tx)?.awaitedVolumes?.some(({ nodeIds }) =>
    nodeIds.some((id) => ids.has(id)),
  );
  const lacksSkepd = nodes.every((node) => isAnswering(node) && !isOldManager(scene.tx, node));
  return newFinding({
    key: `lost-node ${first.id}`,
    aliases: [...ids],
    kind: "lost-node",
    severity: harmed.some(({ isOut }) => isOut) ? "critical" : "warning",
    title: titleFor(nodes, lacksSkepd),
    cause: causeOf(scene.tx, first, nodes.length === 1 ? "it" : "them"),
    startedMs: downMs(first),
    consequences: worstFirst.flatMap((verdict) => consequenceOf(verdict, ids, !lacksSkepd)),
    ...(missed.length > 0 && { lostManagers: missed.map(({ nodeId }) => nodeId) }),
    ...(isAwaited ? { next: GO_ON_RECOVERING } : adviceFor(scene, nodes, worstFirst, lacksSkepd)),
    services: worstFirst.map(({ service }) => serviceSubject(service)),
    nodes: nodes.map(nodeSubject),
  });
}

function titleFor(nodes: readonly Node[], lacksSkepd: boolean): string {
  const names = namesOf(nodes.map(hostnameOf));
  if (lacksSkepd) return `skepd on ${names} does not answer`;
  const role = nodes.every(({ manager }) => manager !== undefined) ? "manager" : "node";
  return nodes.length === 1 ? `The ${role} ${names} is down` : `The ${role}s ${names} are down`;
}

type Advised = Pick<Finding, "next" | "outlook"> & Partial<Pick<Finding, "cause">>;

/** While a machine answers, the gentle way is open, and no other is offered. */
function adviceFor(
  scene: Scene,
  nodes: readonly Node[],
  harmed: readonly CheckedService[],
  lacksSkepd: boolean,
): Advised {
  const { tx, now } = scene;
  const first = nodes[0] as Node;
  if (!lacksSkepd) {
    // Nobody needs to choose the data of a service that Skep restores by itself.
    const stuck = harmed.filter(({ service }) => !willRestore(scene, service));
    return dataAdvice(scene, nodes, stuck);
  }
  const restart = onSystem(nodeSubject(first), sh`systemctl restart skepd`);
  return {
    next: { text: startAdvice(tx, first), ...restart },
    outlook: "Its containers may run on, but Skep can't see or restart them. You need to act.",
    ...expiryOf(nodes, now, startAdvice(tx, first)),
  };
}

function dataAdvice(
  { volumes: records, tx, now }: Scene,
  nodes: readonly Node[],
  harmed: readonly CheckedService[],
): Advised {
  const first = nodes[0] as Node;
  const ids = new Set(nodes.map(({ id }) => id));
  const withData = harmed.filter((verdict) => volumesOf(verdict, ids).length > 0);
  // No copy or backup is offered while a standby, which has newer data, is about to take over.
  const stranded = withData.filter((one) => !hasNewerStandby(one));
  const copied = harmed
    .filter((one) => !hasNewerStandby(one))
    .map(({ homes }) => homes)
    .find((homes) =>
      homes.some(
        (home) =>
          ids.has(home.nodeId) &&
          (copiesOf(records, home.id).length > 0 || rejoinedAs(records, home)),
      ),
    );
  // One command serves all replicas that only need an empty volume.
  const all = stranded.flatMap(({ homes }) => homes.filter(({ nodeId }) => ids.has(nodeId)));
  const mayRefill =
    stranded.length === withData.length && all.every(({ id }) => records.isReplicated(id));
  const refilled = mayRefill ? all : undefined;
  const offered = copied ?? refilled;
  const advice = offered && recoveryAdvice(records, [...new Set(offered)]);
  const start = startAdvice(tx, first);
  const hasOthers = stranded.length > 1 && offered !== all;
  const replacement = replaceAdvice(tx, first);
  const opening = paragraphOf([start, replacement]);
  const choice = choiceFor(records, offered ?? stranded[0]?.homes, opening, hasOthers);
  const step = nextStepOf(first, start, restoreAdvice(records, withData, ids), advice);
  // A safe command brings the data back from a machine that is in the cluster.
  const text = paragraphOf([step.text, !advice?.safeCommand && replacement]);
  return { next: { ...step, text, ...choice }, ...expiryOf(nodes, now, advice?.text) };
}

/** Offers the data for one task's volumes, if there are any. An empty start alone is no first step. */
function choiceFor(
  records: VolumeRecords,
  given: readonly VolumeHome[] | undefined,
  start: string,
  hasOthers: boolean,
): Omit<NextStep, "text"> | undefined {
  const homes = [...new Set(given)];
  const advice = recoveryAdvice(records, homes);
  if (advice === undefined || advice.alternatives.length === 0) return undefined;
  const choice = dataChoice(records, homes, advice);
  const others = hasOthers && "`skep volume ls` has the choices for the other services.";
  const sentences = [advice.safeCommand === undefined && start, others, choice.intro];
  return { ...choice, intro: paragraphOf(sentences) };
}

/** A manager renews its expired certificate automatically, but a worker needs a person. */
function expiryOf(
  nodes: readonly Node[],
  now: Instant,
  orElse = "If it is gone for good, see `skep volume ls`.",
): Pick<Finding, "cause" | "next"> | undefined {
  const workers = nodes.filter(({ role }) => role === "worker").slice(0, MAX_CERTIFICATES);
  const expired = workers.flatMap((node) => {
    const endMs = lifeOf(node.certificatePem)?.notAfterMs ?? Number.POSITIVE_INFINITY;
    return endMs <= now && absenceOf(node) !== "gone" ? { name: hostnameOf(node), endMs } : [];
  });
  const [first] = expired;
  if (first === undefined) return undefined;
  const names = namesOf(expired.map(({ name }) => name));
  const join = {
    text: `On ${names}, run the join command that this prints. A node returns as the same node, with its volumes.`,
    command: sh`skep join-token worker`,
  };
  const list = {
    text: "If it is gone for good, see which copies or backups can replace its volumes.",
    command: sh`skep volume ls`,
  };
  return {
    cause: `The certificate of ${first.name} expired at ${formatMinute(first.endMs)}, if this manager's clock is right.`,
    next: { ...join, text: `${join.text} ${orElse}`, alternatives: [join, list] },
  };
}

function causeOf(tx: ReadTx, node: Node, them: string): string {
  const { message, reason } = withWitness(node.status, undefined);
  if (message !== "" && reason?.kind !== "no-heartbeat") return sentence(message);
  const answers = hasWriter(tx, node)
    ? `${answeringText(node)}, and Skep starts no second writer`
    : `its machine still answers ${witnessOf(node)}`;
  const why = isAnswering(node)
    ? `But ${answers}. Its skepd or its connection to the managers has failed`
    : "The machine, its network or its skepd has failed";
  return `The managers hear nothing from ${them}. ${why}.`;
}

function volumesOf({ homes }: CheckedService, ids: ReadonlySet<NodeId>): readonly string[] {
  const lost = homes.filter(({ nodeId }) => ids.has(nodeId));
  return [...new Set(lost.map(({ id }) => titleOf(id)))];
}

function consequenceOf(
  verdict: CheckedService,
  ids: ReadonlySet<NodeId>,
  isWaiting: boolean,
): readonly Consequence[] {
  const { service, shortage } = verdict;
  const volumes = isWaiting ? volumesOf(verdict, ids) : [];
  if (volumes.length === 0) return shortage ? [{ text: shortage, service: service.id }] : [];
  const subject = shortage ? `${shortage} and` : serviceSubject(service).name;
  const text = plainLine(`${subject} waits for ${namesOf(volumes)}`, MAX_TEXT);
  return [{ text, service: service.id }];
}

function startAdvice(tx: ReadTx, node: Node): string {
  const name = hostnameOf(node);
  if (isAnswering(node) && !isOldManager(tx, node))
    return `Start skepd on ${name}, and check that it reaches the managers. If you can't, switch the machine off.`;
  if (!isOldManager(tx, node))
    return `Check that ${name} is on and reachable, and that skepd runs there.`;
  const how = willStop(tx, node)
    ? "Start it only where it reaches this one: it then stops managing, and skep info there says how it joins again."
    : "It would keep running that one, so keep it away from the other old managers and the workers until it has left.";
  return `${name} was a manager of the old cluster. ${how}`;
}

/** That command shows its plan and asks, and nobody can paste it without naming a machine. */
function replaceAdvice(tx: ReadTx, node: Node): string | undefined {
  if (isOldManager(tx, node)) return undefined;
  return `To put a new machine in its place, run \`${sh`skep node replace ${argumentFor(node)} USER@HOST`}\`.`;
}

function argumentFor(node: Node): string {
  const name = hostnameOf(node);
  return name.startsWith("-") ? node.id : name;
}

function hasNewerStandby({ service, awaitsTakeover }: CheckedService): boolean {
  return awaitsTakeover && labelOf(service.spec, REPLICATED_LABEL) === "on";
}

/** A backup of a replicated volume is older than what the other replicas have. */
function restoreAdvice(
  records: VolumeRecords,
  services: readonly CheckedService[],
  ids: ReadonlySet<NodeId>,
): string | undefined {
  const lostOf = (some: readonly CheckedService[]): readonly string[] =>
    some.flatMap(({ homes }) => homes.flatMap(({ id, nodeId }) => (ids.has(nodeId) ? id : [])));
  const names = [...new Set(lostOf(services))];
  if (names.length === 0) return undefined;
  const ofPrimaries = lostOf(services.filter(hasNewerStandby));
  const replicated = names.filter(
    (name) => ofPrimaries.includes(name) || records.isReplicated(name),
  );
  const others = names.filter((name) => !replicated.includes(name));
  const homes = services.flatMap((one) => one.homes);
  const saved = others.filter((name) =>
    homes.some((home) => home.id === name && backupToRestore(records, home)),
  );
  const unsaved = others.filter((name) => !saved.includes(name));
  return paragraphOf([
    saved.length > 0 &&
      `If it is gone for good, restore ${namesOf(saved.map(titleOf))} from a backup.`,
    unsaved.length > 0 && `Skep has no backup of ${namesOf(unsaved.map(titleOf))}.`,
    replicated.length > 0 &&
      `Restore no backup of ${namesOf(replicated)}: the other replicas have the data.`,
  ]);
}

/** No command here removes a node, because somebody may paste it while the machine still runs. */
function nextStepOf(
  node: Node,
  start: string,
  restore: string | undefined,
  advice: VolumeAdvice | undefined,
): NextStep {
  if (advice?.safeCommand !== undefined) return { text: advice.text, command: advice.safeCommand };
  if (advice !== undefined) return { text: `${start} ${advice.text}`, command: sh`skep volume ls` };
  if (restore !== undefined) return { text: `${start} ${restore}`, command: sh`skep volume ls` };
  if (node.manager !== undefined) {
    const text = `${start} If it is gone for good, demote and remove it, and add another manager.`;
    return { text, command: sh`skep raft status` };
  }
  const text = `${start} If it is gone for good, remove it with \`skep node rm\`.`;
  return { text, command: sh`skep node ps ${argumentFor(node)}` };
}
