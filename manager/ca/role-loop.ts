import type { Cluster, Node } from "../../shared/domain/objects.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { Consensus } from "../raft/consensus.ts";
import { type DutyOptions, runDuty } from "../store/duty.ts";
import { theCluster } from "../store/the-cluster.ts";
import type { Change, ReadTx, WriteTx } from "../store/types.ts";
import { dropExpired } from "./issuance.ts";
import {
  isPlainWorker,
  planRoles,
  RECONCILE_MS,
  type RoleAction,
  type RolePlan,
} from "./role-manager.ts";
import { forgetFormerManager } from "./succession.ts";

export interface RoleLoopOptions extends DutyOptions {
  readonly consensus: Consensus;
}

export function startRoleLoop(options: RoleLoopOptions, signal: AbortSignal): void {
  /** Raft's status comes every second, so a plan must not read every node. */
  const concerned = new Set<NodeId>();
  const put = (node: Node): void => {
    if (isPlainWorker(node)) concerned.delete(node.id);
    else concerned.add(node.id);
  };
  const wake = runDuty(options, signal, {
    load: (tx) => tx.each("node", put),
    apply: (change) => {
      if (change.table !== "node") return false;
      if (change.after === undefined) concerned.delete(change.before.id);
      else put(change.after);
      return concernsRoles(change);
    },
    plan: (tx) => planIn(tx, concerned, options),
    execute: async ({ actions, wakeAt }) => {
      for (const action of actions) await execute(action, options, signal);
      await forgetExpired(options, signal);
      return wakeAt;
    },
    failure: "cannot align roles with the specs, trying again",
    retryMs: RECONCILE_MS,
  });
  const status = options.consensus.onStatus(wake);
  signal.addEventListener("abort", () => status.close(), { once: true });
}

function planIn(
  tx: ReadTx,
  concerned: ReadonlySet<NodeId>,
  { consensus, clock }: RoleLoopOptions,
): RolePlan {
  const { members, raftId } = consensus.status();
  const ids = new Set([...concerned, ...members.map(({ nodeId }) => nodeId)]);
  const nodes = [...ids].flatMap((id) => tx.get("node", id) ?? []);
  const canRemove = (id: number): boolean => consensus.canRemoveMember(id);
  return planRoles({ nodes, members, selfRaftId: raftId, canRemove }, clock.now());
}

async function execute(
  action: RoleAction,
  { consensus, store, logger }: RoleLoopOptions,
  signal: AbortSignal,
): Promise<void> {
  switch (action.kind) {
    case "set-node":
      await store.update((tx) => applySetNode(tx, action), signal);
      logger.info({ node: action.nodeId, role: action.role }, "changed a node's role");
      return;
    case "remove-member":
      logger.info(
        { node: action.nodeId, raftId: action.raftId },
        "removing a manager from Raft: it knew the root key, the tokens, the unlock key and all " +
          "secrets, so rotate them if you no longer control the machine",
      );
      await consensus.removeMember(action.raftId);
      return;
    case "transfer-leadership":
      logger.info(
        { node: action.nodeId },
        "this manager is demoted or reboots: transferring the leadership",
      );
      await consensus.transferLeadership();
      return;
  }
}

async function forgetExpired(
  { store, clock }: RoleLoopOptions,
  signal: AbortSignal,
): Promise<void> {
  const now = clock.now();
  const isStale = ({ removedNodes }: Cluster): boolean =>
    dropExpired(removedNodes, now) !== removedNodes;
  const known = store.view(theCluster);
  if (known === undefined || !isStale(known)) return;
  await store.update((tx) => {
    const cluster = theCluster(tx);
    if (cluster === undefined) return;
    tx.update("cluster", { ...cluster, removedNodes: dropExpired(cluster.removedNodes, now) });
  }, signal);
}

/** Ignores what is frequent: a worker that joins, a node's state and its description. */
export function concernsRoles(change: Change): boolean {
  if (change.table !== "node") return false;
  if (change.kind === "remove") return true;
  if (change.kind === "create")
    return [change.after.role, change.after.spec.Role].includes("manager");
  const { before, after } = change;
  return (
    before.role !== after.role ||
    before.spec.Role !== after.spec.Role ||
    before.manager?.raftId !== after.manager?.raftId ||
    before.manager?.addr !== after.manager?.addr
  );
}

function applySetNode(tx: WriteTx, action: Extract<RoleAction, { kind: "set-node" }>): void {
  const node = tx.get("node", action.nodeId);
  if (node === undefined) return;
  // The user may have changed the role again.
  if ((node.spec.Role === "manager") !== (action.role === "manager")) return;
  if (action.manager !== undefined) forgetFormerManager(tx, node.id);
  const { manager: _, ...rest } = node;
  const changed = { ...rest, role: action.role };
  tx.update(
    "node",
    action.manager === undefined ? changed : { ...changed, manager: action.manager },
  );
}
