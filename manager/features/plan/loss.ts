/** Words what the loss of a node costs, from a plan's copy of the cluster before and after it. */

import { passesCheck, serveOf } from "../../../shared/domain/labels/check-labels.ts";
import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { Node, Service, Task, VolumeHome } from "../../../shared/domain/objects.ts";
import { nodeMeets } from "../../../shared/domain/specs/constraint.ts";
import { slotName } from "../../../shared/domain/tasks/task-name.ts";
import { titleOf } from "../../../shared/domain/volumes/folders.ts";
import type { Cost, LossReport } from "../../../shared/features/plan/loss.ts";
import { edgesWith } from "../../../shared/features/sites/floating/address-report.ts";
import { formatAge, formatExactDuration } from "../../../shared/util/duration.ts";
import { formatTrimmedBytes } from "../../../shared/util/size.ts";
import { lookUpNode } from "../../api/lookup.ts";
import type { LossQuestion } from "../../api/ports.ts";
import { counted, namesOf } from "../../checks/wording.ts";
import { failoverMsOf } from "../../orchestrator/failover.ts";
import { isJob, isLost, isPerNode, modeOf } from "../../orchestrator/policy.ts";
import { isAtWork } from "../../orchestrator/slot-successor.ts";
import type { RaftMember } from "../../raft/consensus.ts";
import type { ReadTx } from "../../store/types.ts";
import { currentHome } from "../../volumes/current-home.ts";
import { lastBackupOf } from "../../volumes/last-backup.ts";
import { clusterWaits, waitsFor } from "../../volumes/policy.ts";
import { secretsOfService } from "../../volumes/repository-access.ts";
import { VolumeView } from "../../volumes/volume-view.ts";
import { isBesideData } from "../backup-places/exposed.ts";
import { isScheduled } from "../cron/labels.ts";
import { countOf } from "../problems/nodes/quorum.ts";
import { forecastRestores } from "./restores.ts";
import { missingBytesOf, shortagesIn } from "./shortage.ts";
import { runsOut, seenPart, shortageLines } from "./shortage-text.ts";
import * as stakes from "./stakes.ts";
import { isWaiting } from "./waiting.ts";

interface Loss {
  readonly node: Node;
  /** The longest wait for a failover. Undefined if no quorum is left to replace a task. */
  readonly waitMs: number | undefined;
  report(after: ReadTx, jobs: readonly Cost[]): LossReport;
}

/** Notes what the node has before its loss. */
export function expectLoss(
  whole: ReadTx,
  asked: LossQuestion,
  members: readonly RaftMember[],
  now: number,
): Loss {
  const [tx, who, isPartial] = stakes.sightOf(whole, asked.caller, now);
  const [node, view] = [lookUpNode(tx, asked.node), VolumeView.of(tx)];
  const { all, needed } = countOf(members);
  const { up } = countOf(members.filter(({ nodeId }) => nodeId !== node.id));
  const stop = up < needed ? ": nothing would be deployed, restarted or moved" : "";
  const text = `${up} of ${all} would be left, and the quorum needs ${needed}${stop}`;
  const images = imageCosts(node, asked);
  const restores = forecastRestores(
    whole,
    whole === tx ? view : VolumeView.of(whole),
    now,
    tx,
    node.id,
  );
  // Without a quorum, no task moves.
  const [anyShortage] = up < needed ? [] : shortagesIn(whole, now, [node]);
  const shortage = anyShortage && seenPart(tx, !isPartial, anyShortage);
  const certain = [
    ...(shortage ? shortageLines(tx, shortage) : []).map(
      (text): Cost => ({ kind: "memory", text }),
    ),
    ...siteCosts(tx, node, asked, up >= needed),
    ...images,
    ...volumeCosts(tx, whole, view, node, now, restores),
  ];
  const guests = [...tx.all("service")].flatMap(
    (one) => guestOf(tx, view, one, node, restores) ?? [],
  );
  const losesData =
    guests.some((one) => one.losesData) ||
    stakes.idleTies(tx, view, restores).some(({ nodeId }) => nodeId === node.id);
  const report: Loss["report"] = (later, jobs) => {
    const [after] = stakes.sightOf(later, asked.caller, now);
    const services = guests.map((guest) => guest.cost(after, up >= needed));
    const costs: Cost[] = [{ kind: "managers", left: up, text }, ...jobs, ...certain, ...services];
    const isFatal = losesData || (shortage !== undefined && runsOut(shortage));
    const isIndispensable = up < needed || costs.some(({ left }) => left === 0) || isFatal;
    const fewer = services.some(({ kind }) => kind === "degraded") ? ", with fewer replicas" : "";
    const name = hostnameOf(node);
    const registry = images.length > 0 ? " only while the registry answers" : "";
    const writes = [...restores.values()].some(({ takeover }) => takeover)
      ? ", but not its latest writes"
      : "";
    const missingBytes = shortage && missingBytesOf(shortage);
    const lack = missingBytes && `would lack ${formatTrimmedBytes(missingBytes)} of memory`;
    const bearable = lack
      ? `${lack} without ${name}`
      : `can lose ${name}${registry}${fewer}${writes}`;
    const verdict = isIndispensable ? `can't lose ${name}${lack ? `, and ${lack}` : ""}` : bearable;
    const past = `the node ${name} is down already, and \`skep status\` says what that costs`;
    const headline = node.status.state === "down" ? past : `${who} ${verdict}`;
    return {
      nodeId: node.id,
      headline,
      isIndispensable,
      ...(missingBytes && { missingBytes }),
      costs,
    };
  };
  const waitMs = Math.max(0, ...guests.map((one) => one.waitMs).filter(Number.isFinite));
  return { node, waitMs: up < needed ? undefined : waitMs, report };
}

/** Undefined unless the service would miss a task of the node. */
function guestOf(
  before: ReadTx,
  view: VolumeView,
  service: Service,
  node: Node,
  restores: stakes.Restores,
) {
  const tasks = stakes.runningTasks(before, service);
  const lost = tasks.filter(({ nodeId }) => nodeId === node.id);
  const isAlone = lost.length === tasks.length;
  const serving = serveOf(service.spec) === "one" ? tasks.filter(passesCheck) : [];
  const elects = serving.length > 0 && serving.every((task) => lost.includes(task)) && !isAlone;
  // A global service is meant to have one task less with one node less.
  if (lost.length === 0 || (isPerNode(modeOf(service.spec)) && !isAlone && !elects))
    return undefined;
  const [name = service.id, had] = [service.spec.Name, new Set(tasks.map(slotName)).size];
  const awaited = lost.flatMap((task) => stakes.dataOf(view, task)).find(({ waits }) => waits);
  const rule = awaited ? `it waits for ${titleOf(awaited.name)}` : stakes.whyUnreplaced(service);
  const waitMs = failoverMsOf(service.spec, stakes.silenced(node, 0));
  const known = new Set(tasks.map(({ id }) => id));
  const isLastPassing = isAlone && stakes.hasFailing(before, service);
  const takeovers = lost.map((task) => stakes.takeoverOf(view, task, restores));
  const isRestored = takeovers.every(Boolean);
  const gap = elects ? "; it would pause until another task serves" : "";
  const cost = (tx: ReadTx, hasQuorum: boolean): Cost => {
    // Without a leader, no other task's result takes effect.
    if (isLastPassing || (elects && !hasQuorum)) {
      const why = isLastPassing ? "the others fail their check" : "there is no quorum";
      return { kind: "down", name, left: 0, text: `${name} would serve nobody: ${why}` };
    }
    if (isRestored && hasQuorum) {
      const text = `${name} ${takeovers[0]} and the restore of its backup${gap}`;
      return { kind: "replaced", name, left: had, text };
    }
    const others = stakes.runningTasks(tx, service).filter(({ nodeId }) => nodeId !== node.id);
    const left = new Set(others.map(slotName)).size;
    if (left >= had) {
      const ids = new Set(others.filter(({ id }) => !known.has(id)).map(({ nodeId }) => nodeId));
      const to = namesOf([...ids].flatMap((id) => tx.get("node", id) ?? []).map(hostnameOf));
      const when = waitMs === 0 ? "at once" : `after ${formatExactDuration(waitMs)}`;
      return { kind: "replaced", name, left, text: `${name} on ${to}, ${when}${gap}` };
    }
    const error = tx.by("task", "service", service.id).find(isWaiting)?.status.err;
    const why = rule ?? (hasQuorum ? (error ?? "no replacement starts") : "there is no quorum");
    const text = `${name} would run ${left} of ${counted(had, "replica")}: ${why}${gap}`;
    return { kind: left === 0 ? "down" : "degraded", name, left, text };
  };
  const losesData =
    isAlone && !isRestored && lost.some((task) => stakes.missesData(view, service, task));
  return { waitMs, losesData, cost };
}

export function jobCosts(tx: ReadTx, asked: LossQuestion): readonly Cost[] {
  const node = lookUpNode(tx, asked.node);
  const others = [...tx.all("node")].filter((one) => one.id !== node.id && !isLost(one));
  return [...tx.all("service")].flatMap(({ id, spec }): readonly Cost[] => {
    if (!isJob(modeOf(spec))) return [];
    const isCut = (task: Task): boolean => task.nodeId === node.id && isAtWork(task);
    const runs = tx.by("task", "service", id).some(isCut);
    const meets = (one: Node): boolean => nodeMeets(spec.TaskTemplate?.Placement?.Constraints, one);
    const isTied = (runs || isScheduled(spec)) && meets(node) && !others.some(meets);
    const fates = [runs && "would lose its present run", isTied && "can run on no other node"];
    const [name = id, fate] = [spec.Name, fates.filter(Boolean).join(", and ")];
    return fate === "" ? [] : [{ kind: "jobs", name, text: `${name} ${fate}` }];
  });
}

function imageCosts(node: Node, { soleImages = [] }: LossQuestion): readonly Cost[] {
  return soleImages
    .filter(({ nodeId }) => nodeId === node.id)
    .map(({ name, why }) => {
      const text = `${name} would need its registry, because only ${hostnameOf(node)} has its image: ${why}`;
      return { kind: "images", name, text };
    });
}

function siteCosts(
  tx: ReadTx,
  node: Node,
  { addresses }: LossQuestion,
  hasQuorum: boolean,
): readonly Cost[] {
  const edges = stakes.liveEdges(tx);
  const others = edges.filter(({ id }) => id !== node.id).map(hostnameOf);
  if (others.length === edges.length) return [];
  const held = addresses.flatMap(({ Address: name, Edges, AskLeader }): readonly Cost[] => {
    if (!Edges.some(({ NodeID, State }) => NodeID === node.id && State === "holding")) return [];
    const ready = AskLeader && !hasQuorum ? [] : edgesWith({ Edges }, "ready");
    const end = ready.length > 0 ? `move to ${namesOf(ready, "or")}` : "find no other edge";
    const text = `the floating address ${name} would ${end}`;
    return [{ kind: "sites", name, left: ready.length, text }];
  });
  const rest = others.length > 0 ? `but still on ${namesOf(others)}` : "and there is no other edge";
  const text = `they would not answer on ${hostnameOf(node)}, ${rest}`;
  return [{ kind: "sites", name: node.status.addr, left: others.length, text }, ...held];
}

/** A plan does not know which folders are shares. */
function doubtOf(tx: ReadTx, home: VolumeHome): string {
  const { serviceId } = tx.get("volumeBackup", home.id) ?? {};
  const service = serviceId && tx.get("service", serviceId);
  const isBeside = service && isBesideData(tx, secretsOfService(tx, service), home);
  return isBeside ? ", but may be stored on that node too" : "";
}

function volumeCosts(
  tx: ReadTx,
  whole: ReadTx,
  view: VolumeView,
  node: Node,
  now: number,
  restores: stakes.Restores,
): readonly Cost[] {
  return [...view.names()].sort().flatMap((name) => {
    const home = currentHome(view, name);
    if (!stakes.isOnlyAtHome(home) || home.nodeId !== node.id) return [];
    const last = lastBackupOf(home, view.backups.get(name));
    const age =
      last &&
      `a backup that is ${formatAge(Math.max(0, now - last.takenMs))} old${doubtOf(whole, home)}`;
    const users = view.usersOf(name).map(({ service: { spec }, volume }) => {
      const waits = waitsFor(spec, volume, clusterWaits(tx));
      return `${spec.Name} would ${waits ? "wait for" : "go on without"} it`;
    });
    const spare = view.isReplicated(name) ? "its data in other replicas too" : (age ?? "no backup");
    const { takeover, text: fate = [] } = restores.get(name) ?? {};
    const text = [`${titleOf(name)} has ${spare}`, fate, takeover ? [] : users].flat().join("; ");
    return { kind: "volumes", name, text, ...(last && { backupMs: last.takenMs }) };
  });
}
