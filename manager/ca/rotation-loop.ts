/** On the leader: carries a rotation of the root CA through, batch by batch. */

import type { Cluster } from "../../shared/domain/objects.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { type DutyOptions, runDuty } from "../store/duty.ts";
import { theCluster } from "../store/the-cluster.ts";
import type { Change, ReadTx, WriteTx } from "../store/types.ts";
import { newRootFacts } from "./bootstrap.ts";
import {
  endRotation,
  type NextTokens,
  planRotation,
  type RotationAction,
  type RotationPlan,
} from "./root-rotation.ts";

const RETRY_MS = 1_000;
const LOG_EVERY_MS = 3_000;
const NODES_IN_A_LINE = 5;

export function startRotationLoop(options: DutyOptions, signal: AbortSignal): void {
  const loop = new RotationLoop(options, signal);
  runDuty(options, signal, {
    apply: concernsRotation,
    plan: (tx) => ({ cluster: theCluster(tx), plan: planIn(tx, options.clock.now()) }),
    execute: ({ cluster, plan }) => loop.execute(cluster, plan),
    failure: "the root rotation failed, trying again",
    retryMs: RETRY_MS,
  });
}

class RotationLoop {
  readonly #options: DutyOptions;
  readonly #signal: AbortSignal;
  #told: { root: string; atMs: number; missing: number } | undefined;

  constructor(options: DutyOptions, signal: AbortSignal) {
    this.#options = options;
    this.#signal = signal;
  }

  async execute(cluster: Cluster | undefined, plan: RotationPlan): Promise<Instant | null> {
    const now = this.#options.clock.now();
    this.#tell(cluster, plan, now);
    if (plan.action !== undefined && cluster !== undefined) {
      await this.#write(plan.action, cluster, now);
    }
    return plan.wakeAt;
  }

  async #write(action: RotationAction, decidedOn: Cluster, now: number): Promise<void> {
    const { store, logger } = this.#options;
    const root = decidedOn.rootCa.rotation?.certPem;
    if (root === undefined) return;
    if (action.kind === "ask") {
      await store.update((tx) => {
        const cluster = theCluster(tx);
        const rotation = cluster?.rootCa.rotation;
        if (cluster === undefined || rotation?.certPem !== root) return;
        const asked = { ...rotation, askedUpTo: action.upTo, askedMs: now };
        tx.update("cluster", { ...cluster, rootCa: { ...cluster.rootCa, rotation: asked } });
      }, this.#signal);
      logger.info(
        { nodes: action.count },
        "root rotation: asked nodes to renew their certificates",
      );
      return;
    }
    // Made before the transaction, which may run twice.
    const next = newRootFacts(root);
    let ended = false;
    await store.update((tx) => {
      ended = applyEnd(tx, root, next, now);
    }, this.#signal);
    if (!ended) return;
    this.#told = undefined;
    logger.info(
      { root: next.certDigest, before: decidedOn.rootCa.certDigest },
      "root rotation: ended; all nodes have certificates of the new root, join tokens are new",
    );
  }

  /** Logs the start of a rotation, and its progress now and then. */
  #tell(cluster: Cluster | undefined, { waitingOn }: RotationPlan, now: number): void {
    const rotation = cluster?.rootCa.rotation;
    if (cluster === undefined || rotation === undefined) {
      this.#told = undefined;
      return;
    }
    const missing = waitingOn.length;
    const seen = this.#told?.root === rotation.certPem ? this.#told : undefined;
    if (seen !== undefined && (seen.missing === missing || now < seen.atMs + LOG_EVERY_MS)) return;
    this.#told = { root: rotation.certPem, atMs: now, missing };
    const down = waitingOn.filter(({ why }) => why === "down").length;
    const nodes = waitingOn.slice(0, NODES_IN_A_LINE).map(({ nodeId }) => nodeId);
    const begins = rotation.askedUpTo === "" ? "starts" : "continues after a change of leader";
    const what = seen === undefined ? begins : "continues";
    this.#options.logger.info(
      { missing, down, nodes, before: cluster.rootCa.certDigest },
      `root rotation: ${what}; waiting for nodes that still have a certificate of another root`,
    );
  }
}

function planIn(tx: ReadTx, now: number): RotationPlan {
  const rotation = theCluster(tx)?.rootCa.rotation;
  // Reads no nodes without a rotation, because this runs at every change of one.
  return planRotation({ rotation, nodes: rotation === undefined ? [] : tx.all("node") }, now);
}

/** A node may have joined, or a user asked for another root. */
function applyEnd(tx: WriteTx, root: string, next: NextTokens, now: number): boolean {
  const cluster = theCluster(tx);
  if (cluster?.rootCa.rotation?.certPem !== root) return false;
  if (planIn(tx, now).action?.kind !== "end") return false;
  tx.update("cluster", { ...cluster, rootCa: endRotation(cluster.rootCa, next) });
  return true;
}

/** Ignores the frequent changes that do not concern certificates. */
function concernsRotation(change: Change): boolean {
  if (change.table === "cluster") {
    return change.before?.rootCa.rotation !== change.after?.rootCa.rotation;
  }
  if (change.table !== "node") return false;
  if (change.kind !== "update") return true;
  const { before, after } = change;
  return (
    before.description?.tls !== after.description?.tls || before.status.state !== after.status.state
  );
}
