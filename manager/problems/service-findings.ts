/** Joins the troubles of services that have one cause, and adds their evidence. */
import { compareNames } from "../../shared/compare-names.ts";
import { dependenciesOf } from "../../shared/domain/after-labels.ts";
import { groupBy } from "../../shared/group-by.ts";
import type { TaskId } from "../../shared/ids.ts";
import type { Consequence, Evidence } from "../../shared/problems/problem.ts";
import { type Finding, nodeSubject, type Scene, serviceSubject } from "./finding.ts";
import type { ServiceVerdict } from "./service-check.ts";
import type { Trouble } from "./trouble.ts";
import { deployBefore } from "./updates.ts";
import { gistOf, hashOf, namesOf } from "./wording.ts";

/** What a task has printed. It is empty if the task's node did not tell. */
export type TaskOutput = Pick<Evidence, "logLines" | "healthOutput">;

export interface Troubled extends ServiceVerdict {
  readonly trouble: Trouble;
}

export interface EvidenceScene extends Scene {
  readonly outputs: ReadonlyMap<TaskId, TaskOutput>;
  /** Returns the key of the open problem of the service's own. */
  keyOf(serviceId: string): string | undefined;
}

/** A new problem waits this long for its task's output, so that the first message has it. */
const OUTPUT_MS = 3_000;
const COMPARED_LINES = 5;

export function serviceFindings(scene: EvidenceScene, all: readonly Troubled[]): Finding[] {
  const ready = all.filter(({ service, trouble: { kind, witness } }) => {
    if (witness === undefined || scene.outputs.has(witness)) return true;
    return scene.keyOf(service.id) !== undefined || scene.hasLasted(kind, service.id, OUTPUT_MS);
  });
  const byName = new Map(all.map((one) => [serviceSubject(one.service).name, one]));
  const followers = groupBy(ready, (one) => awaitedBy(one, byName));
  const groups = groupBy(followers.get(undefined) ?? [], (one) => keyOf(scene, one));
  return [...groups].map(([key, members]) =>
    findingOf(
      scene,
      key,
      members,
      members.flatMap((one) => followers.get(one) ?? []),
    ),
  );
}

/** Follows a chain of held services to the troubled one that they all wait for. */
function awaitedBy(one: Troubled, byName: ReadonlyMap<string, Troubled>): Troubled | undefined {
  const seen = new Set([one]);
  let last = one;
  while (last.service.hold?.isStuck === true && last.trouble.kind === "update") {
    const [next] = dependenciesOf(last.service.spec).flatMap(
      ({ service }) => byName.get(service) ?? [],
    );
    if (next === undefined) break;
    if (seen.has(next)) return undefined;
    seen.add(next);
    last = next;
  }
  return last === one ? undefined : last;
}

function keyOf(scene: EvidenceScene, { service, trouble }: Troubled): string {
  const { kind, sharedKey, needsSameOutput, witness } = trouble;
  const own = `${kind} ${service.id}`;
  if (sharedKey === undefined) return own;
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
  { tx, outputs }: EvidenceScene,
  key: string,
  alike: readonly Troubled[],
  followers: readonly Troubled[],
): Finding {
  const nameOf = ({ service }: Troubled): string => serviceSubject(service).name;
  const members = alike.toSorted(
    (a, b) => a.trouble.sinceMs - b.trouble.sinceMs || compareNames(nameOf(a), nameOf(b)),
  );
  const { service, trouble } = members[0] as Troubled;
  const { says, witness, sinceMs, specVersion = service.specVersion } = trouble;
  const output = witness && outputs.get(witness);
  const deploy = deployBefore(tx, service, specVersion, sinceMs);
  const nodeIds = new Set(members.flatMap((one) => one.trouble.nodeId ?? []));
  const consequences: Consequence[] = [
    ...members.flatMap(({ shortage: text, service }) =>
      text ? { text, service: service.id } : [],
    ),
    ...followers.map((one) => ({
      text: `${nameOf(one)} ${one.trouble.says[0]}`,
      service: one.service.id,
    })),
  ];
  const isSeveral = members.length > 1;
  return {
    key,
    kind: trouble.kind,
    severity: [...members, ...followers].some(({ isOut }) => isOut) ? "critical" : "warning",
    title: `${namesOf(members.map(nameOf))} ${(isSeveral && says[1]) || says[0]}`,
    cause: trouble.cause,
    startedMs: sinceMs,
    evidence: { ...trouble.evidence, ...output, ...(deploy && { deploy }) },
    awaitsEvidence: witness !== undefined && output === undefined,
    consequences,
    next: trouble.next,
    services: [...members, ...followers].map((one) => serviceSubject(one.service)),
    nodes: [...nodeIds].flatMap((id) => tx.get("node", id) ?? []).map(nodeSubject),
  };
}
