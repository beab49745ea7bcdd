/** Joins the troubles of services that have one cause, and adds their evidence. */

import type { Consequence, ProblemKind } from "../../../../shared/domain/verdict/problem.ts";
import { compareNames } from "../../../../shared/util/compare-names.ts";
import {
  type Finding,
  keyFor,
  ownedBy,
  serviceSubject,
  subjectOfNode,
} from "../../../checks/finding.ts";
import { gistOf, hashOf, namesOf } from "../../../checks/wording.ts";
import { awaitedOf } from "../../../orchestrator/hold.ts";
import { nameKey } from "../../../store/schema.ts";
import type { ReadTx } from "../../../store/types.ts";
import { quotesOthers } from "./quoted-others.ts";
import { type CheckedService, isWaiting } from "./service-check.ts";
import { portsTaken } from "./start-errors.ts";
import type { EvidenceScene, Trouble } from "./trouble.ts";
import { deployBefore, withRollback } from "./updates.ts";

export interface Troubled extends CheckedService {
  readonly trouble: Trouble;
}

/** A new problem waits this long for its task's output, so that the first message has it. */
const OUTPUT_MS = 3_000;
const COMPARED_LINES = 5;
/** A rollback may end these, if they began soon after a deploy. */
const UNDONE: readonly ProblemKind[] = ["crash-loop", "failing-check"];
const WAITS: readonly ProblemKind[] = ["waiting-tasks", "waiting-volume"];

export function isTroubled(verdict: CheckedService): verdict is Troubled {
  return verdict.trouble !== undefined;
}

function nameOf({ service }: CheckedService): string {
  return serviceSubject(service).name;
}

export function serviceFindings(scene: EvidenceScene, all: readonly CheckedService[]): Finding[] {
  const relevant = all.filter((one) => isTroubled(one) || isWaiting(one.service));
  const byName = new Map(relevant.map((one) => [nameKey(nameOf(one)), one]));
  const followers = Map.groupBy(relevant, (one) => awaitedBy(scene.tx, one, byName));
  const ready = (followers.get(undefined) ?? []).filter(isTroubled).filter((one) => {
    const { service, trouble } = one;
    if (trouble.witness === undefined || scene.outputs.has(trouble.witness)) return true;
    const isOpen = scene.keyOf(service.id) !== undefined;
    return isOpen || scene.hasLasted(trouble.kind, service.id, OUTPUT_MS);
  });
  return [...Map.groupBy(ready, (one) => keyOf(scene, one))].map(([key, members]) => {
    const waiting = members.flatMap((one) => followers.get(one) ?? []);
    return findingOf(scene, key, members, waiting);
  });
}

/** Returns the services without a trouble that wait for one of `short`, also through others. */
export function waitersOf(
  tx: ReadTx,
  short: readonly CheckedService[],
  all: readonly CheckedService[],
): readonly CheckedService[] {
  const waits = all
    .filter((one) => isWaiting(one.service) && !isTroubled(one))
    .flatMap((one) => awaitedOf(tx, one.service).map(({ service }) => ({ one, service })));
  const byAwaited = Map.groupBy(waits, ({ service }) => nameKey(service));
  const reached = new Set(short);
  for (const awaited of reached)
    for (const { one } of byAwaited.get(nameKey(nameOf(awaited))) ?? []) reached.add(one);
  return [...reached].slice(short.length);
}

/** Follows a chain of waiting services to the troubled one that they all wait for. */
function awaitedBy(
  tx: ReadTx,
  one: CheckedService,
  byName: ReadonlyMap<string, CheckedService>,
): CheckedService | undefined {
  const seen = new Set([one]);
  let last = one;
  while (isWaiting(last.service) && (last.trouble?.kind ?? "update") === "update") {
    const awaited = awaitedOf(tx, last.service).flatMap(
      ({ service }) => byName.get(nameKey(service)) ?? [],
    );
    const next = awaited.find(isTroubled) ?? awaited[0];
    if (next === undefined) break;
    if (seen.has(next)) return undefined;
    seen.add(next);
    last = next;
  }
  return last !== one && isTroubled(last) ? last : undefined;
}

function keyOf(scene: EvidenceScene, { service, trouble }: Troubled): string {
  const { kind, needsSameOutput, witness } = trouble;
  const own = `${kind} ${service.id}`;
  if (trouble.sharedKey === undefined) return own;
  const sharedKey = keyFor(service.owner, trouble.sharedKey);
  if (needsSameOutput !== true) return `${kind} ${hashOf(sharedKey)}`;
  // The first output decides, or the groups would change with each crash.
  const prefix = `${kind} output `;
  const open = scene.keyOf(service.id);
  if (open !== undefined) return open.startsWith(prefix) ? open : own;
  const lines = (witness && scene.outputs.get(witness)?.logLines) ?? [];
  const output = gistOf(lines.slice(-COMPARED_LINES).join("\n")).replace(/\d+/g, "#");
  return lines.length === 0 ? own : prefix + hashOf(`${sharedKey} ${output}`);
}

function findingOf(
  scene: EvidenceScene,
  key: string,
  alike: readonly Troubled[],
  followers: readonly CheckedService[],
): Finding {
  const { tx, outputs } = scene;
  const byName = (a: CheckedService, b: CheckedService): number =>
    compareNames(nameOf(a), nameOf(b));
  const members = alike.toSorted((a, b) => a.trouble.sinceMs - b.trouble.sinceMs || byName(a, b));
  const { service, trouble } = members[0] as Troubled;
  const { says, witness, sinceMs, specVersion = service.specVersion } = trouble;
  const { isUnread = false, ...output } = (witness && outputs.get(witness)) ?? {};
  const { exitCode, outOfMemory } = trouble.evidence ?? {};
  const deploy = deployBefore(scene, service, specVersion, sinceMs);
  const nodeIds = new Set(members.flatMap((one) => one.trouble.nodeId ?? []));
  const nodes = [...nodeIds].flatMap((id) => subjectOfNode(tx, id) ?? []);
  const ports = [...new Set(members.flatMap((one) => one.trouble.port ?? []))];
  const { cause, next } = ports.length > 1 ? portsTaken(ports, nodes) : trouble;
  const all = [...members, ...followers];
  const isOfDeploy = deploy?.version === service.specVersion && UNDONE.includes(trouble.kind);
  return {
    key,
    aliases: members.map((one) => one.service.id),
    kind: trouble.kind,
    severity: all.some((one) => one.isOut && !one.trouble?.isMild) ? "critical" : "warning",
    title: `${namesOf(members.map(nameOf))} ${(members.length > 1 && says[1]) || says[0]}`,
    cause,
    startedMs: sinceMs,
    ...(members.every((one) => one.trouble.needsAction) && { needsAction: true }),
    evidence: { ...trouble.evidence, ...output, ...(deploy && { deploy }) },
    awaitsEvidence: witness !== undefined && !outputs.has(witness),
    isUnread,
    ...(witness && { failure: `${service.id} ${specVersion} ${exitCode} ${outOfMemory}` }),
    consequences: [
      ...members.toSorted(byName).flatMap(ownConsequences),
      ...followers.toSorted(byName).map(waitOf),
    ],
    next: isOfDeploy ? withRollback(scene, service, next) : next,
    services: all.map(({ service, steadyReplicas }) => ({
      ...serviceSubject(service),
      ...(steadyReplicas !== undefined && { steadyReplicas }),
    })),
    nodes,
    ...(!quotesOthers(tx, service, trouble) && ownedBy(members.map((one) => one.service.owner))),
  };
}

function ownConsequences(one: Troubled): readonly Consequence[] {
  const { service, shortage, trouble } = one;
  const isStuck =
    service.updateStatus?.state === "updating" &&
    !isWaiting(service) &&
    WAITS.includes(trouble.kind);
  const texts = [shortage, isStuck ? `The update of ${nameOf(one)} is stuck` : undefined];
  return texts.flatMap((text) => (text === undefined ? [] : { text, service: service.id }));
}

export function waitOf(one: CheckedService): Consequence {
  const what = one.service.waitsFor === undefined ? "its update" : "its start";
  return { text: `${nameOf(one)} waits with ${what}`, service: one.service.id };
}
