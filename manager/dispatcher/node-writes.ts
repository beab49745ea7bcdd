/** Collects changes of nodes until they are written, so that a flapping node is written once. */

import {
  downBecause,
  isAnswering,
  withWitness,
  witnessOf,
} from "../../shared/domain/nodes/node-absence.ts";
import { type Explanation, withState } from "../../shared/domain/nodes/node-reason.ts";
import { atStep, rebootOf } from "../../shared/domain/nodes/node-reboot.ts";
import { sicknessOf, withSickness } from "../../shared/domain/nodes/node-sickness.ts";
import type { Node, NodeDescription, NodeState, Task } from "../../shared/domain/objects.ts";
import { compareTaskStates, isWanted } from "../../shared/domain/task-state.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { type SettledAddresses, settleAddresses } from "../ca/address-claim.ts";
import type { AddressClaim } from "../ca/node-address.ts";
import { forgetFormerManager } from "../ca/succession.ts";
import { neverFailsOver } from "../orchestrator/failover.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";
import { settle } from "./contested.ts";

export interface NodeUpdate {
  readonly state?: Pick<Explanation, "message" | "reason"> & {
    readonly state: NodeState;
    readonly at: Instant;
    readonly refused?: boolean;
    /** For a disconnected node, see Node. */
    readonly awaitedUntilMs?: Instant;
  };
  readonly addresses?: AddressClaim;
  readonly description?: NodeDescription;
  /** Its session has a worker's certificate, so it has given up any manager's state. */
  readonly hasSteppedDown?: boolean;
}

/** `contested` says what is wrong with the node's report. Its message is "" if nothing is. */
type SettledUpdate = NodeUpdate & { readonly contested?: Explanation };

/** The node keeps its running tasks if it returns in time. */
export function restarting(at: Instant, restartMs: number): NonNullable<NodeUpdate["state"]> {
  const awaitedUntilMs = at + restartMs;
  const until = new Date(awaitedUntilMs).toISOString();
  const message = `its agent restarts and its tasks run on; down if it is not back by ${until}`;
  return { state: "disconnected", message, at, awaitedUntilMs };
}

export function shutDown(at: Instant): NonNullable<NodeUpdate["state"]> {
  return { state: "down", ...downBecause("shutdown"), at };
}

/** A few KiB each. */
const MAX_NODES = 500;

export class NodeWrites {
  readonly #updates = new Map<NodeId, NodeUpdate>();

  get size(): number {
    return this.#updates.size;
  }

  add(nodeId: NodeId, update: NodeUpdate): void {
    this.#updates.set(nodeId, { ...this.#updates.get(nodeId), ...update });
  }

  take(): ReadonlyMap<NodeId, NodeUpdate> {
    const taken = new Map<NodeId, NodeUpdate>();
    for (const [nodeId, update] of this.#updates) {
      if (taken.size >= MAX_NODES) break;
      taken.set(nodeId, update);
      this.#updates.delete(nodeId);
    }
    return taken;
  }

  /** Keeps newer changes. */
  putBack(taken: ReadonlyMap<NodeId, NodeUpdate>): void {
    for (const [nodeId, update] of taken) {
      this.#updates.set(nodeId, { ...update, ...this.#updates.get(nodeId) });
    }
  }
}

/** @returns why part of the report was not accepted, or "" */
export function applyNodeUpdate(
  tx: WriteTx,
  nodeId: NodeId,
  update: NodeUpdate,
  now: Instant,
): string {
  const node = tx.get("node", nodeId);
  if (node === undefined) return "";
  if (update.hasSteppedDown) forgetFormerManager(tx, nodeId);
  const settled = settleUpdate(tx, node, update, now);
  const next = withUpdate(update.state?.state === "ready" ? afterReboot(node) : node, settled);
  if (next !== node) tx.update("node", next);
  return settled.contested?.message ?? "";
}

/** A node takes its tasks back even if `skep node reboot` has ended meanwhile. */
function afterReboot(node: Node): Node {
  const reboot = rebootOf(node.spec);
  if (reboot?.step !== "rebooting") return node;
  return { ...node, spec: atStep(node.spec, { ...reboot, step: "returning" }) };
}

function settleUpdate(tx: ReadTx, node: Node, update: NodeUpdate, now: Instant): SettledUpdate {
  if (update.description === undefined && update.addresses === undefined) return update;
  const { description = node.description, addresses: claim } = update;
  const claimant = { node, networkHost: description?.networkHost };
  const { addresses, reason, fault }: SettledAddresses =
    claim === undefined
      ? { addresses: node.status, reason: "" }
      : settleAddresses(tx, claimant, claim, now);
  const described = description && settle(tx, node, { description, addresses });
  const message = [reason, described?.contested].filter(Boolean).join("; ");
  const kind = fault ?? described?.fault;
  const contested = { message, ...(kind && { reason: kind }) };
  return { ...update, ...described, addresses, contested };
}

/** Returns the same object when nothing changes. */
export function withUpdate(node: Node, update: SettledUpdate): Node {
  const { state, addresses, description } = update;
  const placed = addresses ?? node.status;
  const moves =
    state !== undefined &&
    (state.state !== node.status.state || state.awaitedUntilMs !== node.awaitedUntilMs);
  const why = explanationOf(node, update, moves);
  const moved = placed.addr !== node.status.addr || placed.dataAddr !== node.status.dataAddr;
  const changed = description !== undefined && !sameDescription(description, node.description);
  if (!moves && !moved && !changed && why.message === node.status.message) return node;
  const { downSinceMs, awaitedUntilMs, ...rest } = node;
  const since = moves ? (state.state === "down" ? state.at : undefined) : downSinceMs;
  const until = moves ? state.awaitedUntilMs : awaitedUntilMs;
  return {
    ...rest,
    ...(since !== undefined && { downSinceMs: since }),
    ...(until !== undefined && { awaitedUntilMs: until }),
    ...(description !== undefined && { description }),
    status: withState(placed, moves ? state.state : node.status.state, why),
  };
}

function explanationOf(
  { status }: Node,
  { state, contested }: SettledUpdate,
  moves: boolean,
): Explanation {
  const ready = (moves ? state?.state : status.state) === "ready";
  if (ready && contested !== undefined) return withSickness(contested, sicknessOf({ status }));
  if (state === undefined) return status;
  if (moves) return state;
  return state.refused ? withWitness(state, witnessOf({ status })) : status;
}

/** By value; key order does not count. */
function sameDescription(a: NodeDescription, b: NodeDescription | undefined): boolean {
  return b !== undefined && canonical(a) === canonical(b);
}

function canonical(value: unknown): string {
  return JSON.stringify(value, (_, inner: unknown) => {
    if (inner === null || typeof inner !== "object" || Array.isArray(inner)) return inner;
    if (inner instanceof Uint8Array) return inner.join();
    const entries = Object.entries(inner).filter(([, field]) => field !== undefined);
    return Object.fromEntries(entries.sort(([x], [y]) => (x < y ? -1 : 1)));
  });
}

/** As in Swarm. After this time, the state of a lost node's tasks is unknown. */
const ORPHAN_AFTER_MS = 24 * 3_600_000;

export function planOrphans(tx: ReadTx, now: Instant): readonly NodeId[] {
  const nodes: NodeId[] = [];
  for (const node of tx.all("node")) {
    const { downSinceMs } = node;
    if (node.status.state !== "down" || downSinceMs === undefined || isAnswering(node)) continue;
    if (downSinceMs + ORPHAN_AFTER_MS <= now) nodes.push(node.id);
  }
  return nodes;
}

/** An orphan's agent stops it, and its slot counts it as ended. */
function isAwaited(tx: ReadTx, task: Task): boolean {
  const service = tx.get("service", task.serviceId);
  return service !== undefined && (isWanted(task) || neverFailsOver(service.spec));
}

export const ORPHANS_A_WRITE = 2_000;

/** ASSIGNED to RUNNING becomes ORPHANED. Returns the number, at most ORPHANS_A_WRITE. */
export function orphanTasks(tx: WriteTx, nodeId: NodeId, now: Instant): number {
  let orphaned = 0;
  for (const task of tx.by("task", "node", nodeId)) {
    const { state } = task.status;
    if (compareTaskStates(state, "assigned") < 0 || compareTaskStates(state, "running") > 0)
      continue;
    if (isAwaited(tx, task)) continue;
    tx.update("task", { ...task, status: { ...task.status, state: "orphaned", timestampMs: now } });
    if (++orphaned === ORPHANS_A_WRITE) break;
  }
  return orphaned;
}
