/** Reaches the engines of all nodes through skepd, and keeps two runs of `skep migrate` apart. */
import type { IncomingMessage } from "node:http";
import type { ApiNode } from "../../../shared/domain/api/api-types.ts";
import { NODE_CALLS, NODES_PATH } from "../../../shared/features/migration/api.ts";
import { compareNames } from "../../../shared/util/compare-names.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { poll, UNINTERRUPTED } from "../../base/poll.ts";
import type { ApiClient } from "../../connection/api-client.ts";
import { hostnameOf } from "./swarm/snapshot.ts";
import type { Engine } from "./swarm/swarm-driver.ts";

export interface ConnectedNode {
  /** The node's id in Skep. */
  readonly id: string;
  readonly hostname: string;
  readonly machine?: string | undefined;
  /** The engine's id in the Swarm. Undefined if it is in none, or if it does not answer. */
  readonly swarmId: string | undefined;
  /** True for a manager of Skep. */
  readonly isManager: boolean;
  readonly hasWireGuard?: boolean | undefined;
  /** Undefined if the node has a trouble. */
  readonly engine: Engine | undefined;
  /** Continues a sentence after the host name, such as "is down". */
  readonly trouble?: string;
}

/** Sorted by host name. */
export async function connectNodes(skep: ApiClient): Promise<readonly ConnectedNode[]> {
  const nodes = await skep.call("/nodes");
  const connected = await Promise.all(nodes.map((node) => connect(skep, node)));
  return connected.toSorted((a, b) => compareNames(a.hostname, b.hostname));
}

export function engineOfNode(skep: ApiClient, nodeId: string): Engine {
  return { call: skep.callBelow(`${NODES_PATH}/${nodeId}${NODE_CALLS.engine}`) };
}

async function connect(skep: ApiClient, node: ApiNode): Promise<ConnectedNode> {
  const { ID: id, SkepMachine: machine, SkepWireGuard: hasWireGuard } = node;
  const known = {
    id,
    hostname: hostnameOf(node),
    machine,
    hasWireGuard,
    isManager: isManager(node),
  };
  const unreached = { ...known, swarmId: undefined, engine: undefined };
  if (node.Status.State === "down") return { ...unreached, trouble: "is down" };
  const engine = engineOfNode(skep, node.ID);
  try {
    const { Swarm } = await engine.call("/info");
    return { ...known, swarmId: Swarm?.NodeID || undefined, engine };
  } catch (error) {
    if (!(error instanceof CliError) || error.exitCode === EXIT.interrupted) throw error;
    return { ...unreached, trouble: `does not answer (${error.message})` };
  }
}

function isManager({ Spec }: ApiNode): boolean {
  return Spec.Role === "manager";
}

/** A node takes a moment to notice that the run before has been killed. */
const LOCK_ATTEMPTS = 5;
const LOCK_PAUSE_MS = 400;

/**
 * Runs `work` unless another run holds the lock. The lock is an open stream to each manager that
 * is up, so it ends with this process, and two runs always meet on one manager.
 *
 * @param work gets a signal that aborts when all of these streams have broken off
 */
export async function locked<Result>(
  skep: ApiClient,
  work: (lost: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const managers = (await skep.call("/nodes"))
    .filter((node) => isManager(node) && node.Status.State === "ready")
    .map(({ ID }) => ID)
    .sort();
  const lost = new AbortController();
  const open = new Set<IncomingMessage>();
  try {
    for (const id of managers) {
      const stream = await lock(skep, id);
      open.add(stream);
      const drop = (): void => {
        open.delete(stream);
        const message = "the connection to skepd broke off. Run the command again";
        if (open.size === 0) lost.abort(new CliError(EXIT.unavailable, message));
      };
      stream.on("error", drop).on("close", drop).resume();
    }
    if (open.size === 0) throw new CliError(EXIT.unavailable, "no manager of Skep is ready");
    return await work(lost.signal);
  } finally {
    for (const stream of open) stream.destroy();
  }
}

function lock(skep: ApiClient, nodeId: string): Promise<IncomingMessage> {
  return poll(UNINTERRUPTED, {
    everyMs: LOCK_PAUSE_MS,
    maxRounds: LOCK_ATTEMPTS,
    ask: () => skep.stream(`${NODES_PATH}/${nodeId}${NODE_CALLS.lock}`, { method: "POST" }),
    until: () => true,
    retries: () => true,
  });
}
