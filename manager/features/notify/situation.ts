/** Chooses what a receiver may know of the cluster's problems and deploys. */
import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { Deploy, Outbox, Receiver, SpecRevision } from "../../../shared/domain/objects.ts";
import type { Problem } from "../../../shared/domain/verdict/problem.ts";
import { specRevisionId } from "../../../shared/util/ids.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";
import { changedFields } from "../../orchestrator/spec-changes.ts";
import type { RaftStatus } from "../../raft/consensus.ts";
import type { ReadTx } from "../../store/types.ts";
import { stackOf } from "../stacks/members.ts";
import type { Situation } from "./outbox.ts";

/** A lost node may have a thousand services, and a message is stored until it is delivered. */
const MAX_LISTED = 20;
const MAX_LINE = 300;

export function managerName(tx: ReadTx, { members, raftId }: RaftStatus): string {
  const nodeId = members.find((member) => member.raftId === raftId)?.nodeId;
  const node = nodeId && tx.get("node", nodeId);
  return node ? hostnameOf(node) : "a manager";
}

export function problemsFor(
  { severity, wantsLogs }: Receiver,
  outbox: Outbox,
  problems: readonly Problem[],
): readonly Problem[] {
  // A critical problem that has become a warning has not ended.
  const told = new Set(outbox.problems.flatMap((one) => (one.told ? one.listedId : [])));
  return problems
    .filter((one) => severity === "warning" || one.severity === "critical" || told.has(one.id))
    .filter((one) => !one.isExpected || told.has(one.id))
    .map((problem) => {
      const { logLines, healthOutput, ...facts } = problem.evidence;
      return {
        ...problem,
        evidence: wantsLogs ? problem.evidence : facts,
        consequences: firstOf(problem.consequences, (text) => ({ text })),
        services: problem.services.slice(0, MAX_LISTED),
        nodes: problem.nodes.slice(0, MAX_LISTED),
      };
    });
}

function firstOf<Item>(items: readonly Item[], rest: (text: string) => Item): readonly Item[] {
  if (items.length <= MAX_LISTED) return items;
  return [...items.slice(0, MAX_LISTED - 1), rest(`and ${items.length - MAX_LISTED + 1} more`)];
}

/** Lists the versions of stacks and services that were stored after this Raft index. */
export function deploysAfter(tx: ReadTx, index: number): NonNullable<Situation["deploys"]> {
  const found = new Map<string, { readonly at: number; readonly deploy: Deploy }>();
  tx.each("stackVersion", ({ meta, stack, version, sinceMs, cause, client, changes }) => {
    // A deploy may store the version that it has found too, in the same entry.
    const key = `${stack} ${meta.versionIndex}`;
    if (meta.versionIndex <= index || (found.get(key)?.deploy.version ?? 0) > version) return;
    const deploy = { stack, version, atMs: sinceMs, cause, ...described(client, changes) };
    found.set(key, { at: meta.versionIndex, deploy });
  });
  tx.each("specRevision", (revision) => {
    const at = revision.meta.versionIndex;
    if (at <= index || found.has(`${stackOf(revision)} ${at}`)) return;
    found.set(revision.id, { at, deploy: deployOf(tx, revision) });
  });
  const sorted = [...found].sort(([a, one], [b, other]) => one.at - other.at || (a < b ? -1 : 1));
  return { index: tx.index, list: sorted.map(([, { deploy }]) => deploy) };
}

function deployOf(tx: ReadTx, revision: SpecRevision): Deploy {
  const { serviceId, specVersion, spec, meta, cause, client } = revision;
  const service = tx.get("service", serviceId);
  const before =
    service?.specVersion === specVersion
      ? service.previousSpec
      : tx.get("specRevision", specRevisionId(serviceId, specVersion - 1))?.spec;
  return {
    service: spec.Name ?? serviceId,
    version: specVersion,
    atMs: meta.createdMs,
    cause: cause ?? (specVersion === 1 ? "created" : "update"),
    ...described(client, before === undefined ? [] : changedFields(before, spec)),
  };
}

function described(by: string | undefined, all: readonly string[]): Pick<Deploy, "by" | "changed"> {
  const changed = firstOf(all, (text) => text).map((line) => plainLine(line, MAX_LINE));
  return by ? { by, changed } : { changed };
}
