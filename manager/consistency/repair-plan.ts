/** Decides whether a repair is safe, and what the chosen manager writes in which order. */
import type { RaftMember } from "../raft/consensus.ts";
import { CHANGES_A_WRITE, type ReadTx, type TableName, type WriteTx } from "../store/types.ts";
import { managerName } from "./managers.ts";
import type { RepairRequest, StateReport } from "./messages.ts";
import { bytesOf, parseKey } from "./state-hash.ts";

export interface Rewrite {
  readonly table: TableName;
  readonly id: string;
}

/** The last object of a write may exceed this, and the write still fits into an entry. */
const WRITE_BYTES = 1 << 20;
/** These name objects of other kinds, so they are written after those, in this order. */
const DEPENDENT: readonly TableName[] = ["specRevision", "service", "task"];

export interface RepairView {
  /** The chosen state. */
  readonly tx: ReadTx;
  readonly chosen: RaftMember;
  readonly members: readonly RaftMember[];
  readonly report: StateReport;
}

/** Undefined if the repair is safe. */
export function whyNoRepair(
  { tx, chosen, members, report }: RepairView,
  { dryRun, backedUp }: RepairRequest,
): string | undefined {
  const from = managerName(tx, chosen.nodeId);
  if (chosen.learner) return `${from} is still joining, and cannot lead yet`;
  for (const { nodeId } of members) {
    const name = managerName(tx, nodeId);
    if (!report.compared.includes(nodeId)) {
      const { reason = "it has just joined" } =
        report.skipped.find((one) => one.nodeId === nodeId) ?? {};
      return (
        `the state of ${name} cannot be compared: ${reason}. ` +
        "Every manager must answer and have the same feature level: start, upgrade or demote it"
      );
    }
    // As the leader, the chosen manager would remove this member from Raft.
    if (tx.get("node", nodeId)?.spec.Role !== "manager") {
      return `${name} is no manager in the state of ${from}: demote it first`;
    }
    if (!dryRun && !backedUp.includes(nodeId)) return `the state of ${name} has no backup`;
  }
  return undefined;
}

/**
 * Orders the writes so that, if the repair stops midway, no object names one that is yet to come
 * or already gone.
 */
export function planRewrites(tx: ReadTx, keys: readonly string[]): readonly Rewrite[] {
  const puts = new Map<TableName, Set<string>>();
  const removals = new Map<TableName, Set<string>>();
  const add = ({ table, id }: Rewrite): void => {
    const tables = tx.get(table, id) === undefined ? removals : puts;
    tables.set(table, (tables.get(table) ?? new Set<string>()).add(id));
  };
  for (const key of keys) add(parseKey(key));
  // An update counts as outdated if the service's version is below that of its revision.
  for (const id of puts.get("specRevision") ?? []) {
    const service = tx.get("specRevision", id as never)?.serviceId;
    if (service !== undefined) add({ table: "service", id: service });
  }
  return [...inOrder(puts), ...inOrder(removals).reverse()];
}

function inOrder(tables: ReadonlyMap<TableName, ReadonlySet<string>>): Rewrite[] {
  return [...tables]
    .sort(([a], [b]) => DEPENDENT.indexOf(a) - DEPENDENT.indexOf(b))
    .flatMap(([table, ids]) => [...ids].map((id) => ({ table, id })));
}

/**
 * Writes objects as they are now, so that no write since the comparison is undone. Returns the
 * position of the first one that did not fit.
 */
export function rewriteSome(tx: WriteTx, rewrites: readonly Rewrite[], from: number): number {
  let [at, bytes] = [from, 0];
  for (const { table, id } of rewrites.slice(from, from + CHANGES_A_WRITE)) {
    if (bytes >= WRITE_BYTES) break;
    const object = tx.get(table, id);
    bytes += object === undefined ? 0 : bytesOf(table, object).length;
    tx.rewrite(table, id);
    at++;
  }
  return at;
}
