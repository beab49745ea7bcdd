/**
 * Answers clients while a full disk holds the log up. The store writes one entry at a time, and
 * that entry waits for room, so a client would wait for its whole timeout and not learn why.
 *
 * The leader's duties keep waiting: they must see the outcome of one write before they plan the next.
 */

import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import { type Clock, every, type Timer } from "../../shared/util/clock.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { Consensus, RaftMember } from "../raft/consensus.ts";
import type { Store, WriteTx } from "../store/types.ts";

const CHECK_MS = 100;
/** A leader with a full disk hands over in less time, and its successor can take the write. */
const HANDOVER_MS = 2_000;

export interface FullDiskPorts {
  readonly store: Store;
  readonly consensus: Pick<Consensus, "status">;
  readonly clock: Clock;
  /** Returns the path of a manager's data if its disk is known to be full. */
  readonly fullPathOf: (nodeId: NodeId) => string | undefined;
}

/** Names the full disks, if they keep this manager from writing or leave too few for a quorum. */
export function fullDisksText({ store, consensus, fullPathOf }: FullDiskPorts): string | undefined {
  const { members, raftId } = consensus.status();
  const voters = members.filter(({ learner }) => !learner);
  const full = voters.filter(({ nodeId }) => fullPathOf(nodeId) !== undefined);
  const able = voters.filter((one) => !full.includes(one) && one.reachable);
  const isOwn = full.some((one) => one.raftId === raftId);
  if (full.length === 0 || (!isOwn && 2 * able.length > voters.length)) return undefined;
  const describe = ({ nodeId }: RaftMember): string => {
    const node = store.view((tx) => tx.get("node", nodeId));
    return `the disk of the manager ${node ? hostnameOf(node) : nodeId} is full (${fullPathOf(nodeId)})`;
  };
  return full.map(describe).join(", and ");
}

/** Returns the store for clients' requests. A request that changes nothing still gets its answer. */
export function storeForClients(ports: FullDiskPorts): Store {
  const { store } = ports;
  return {
    view: (read) => store.view(read),
    freeze: () => store.freeze(),
    watch: (snapshot, onBatch) => store.watch(snapshot, onBatch),
    dryRun: (write) => store.dryRun(write),
    update: (write, signal, overtakes) => update(ports, write, signal, overtakes),
  };
}

async function update<R>(
  ports: FullDiskPorts,
  write: (tx: WriteTx) => R,
  signal: AbortSignal | undefined,
  overtakes: boolean | undefined,
): Promise<R> {
  const { store, consensus, clock } = ports;
  let isProposed = false;
  const answer = (cause: string): R => {
    const { result, hasChanges } = store.dryRun(write);
    if (!hasChanges) return result;
    const outcome = isProposed
      ? "This change may still take effect when there is room"
      : "Nothing was changed. Make room there, and try again";
    const reason = isProposed ? ({ kind: "may-take-effect" } as const) : undefined;
    throw new ClusterError("RESOURCE_EXHAUSTED", `${cause}. ${outcome}`, { reason });
  };
  const isAlone = consensus.status().members.length === 1;
  let cause = isAlone ? fullDisksText(ports) : undefined;
  if (cause !== undefined) return answer(cause);
  const unlessAnswered = (tx: WriteTx): R => {
    if (cause !== undefined) throw new ClusterError("CANCELLED", "the client has its answer");
    isProposed = true;
    return write(tx);
  };
  let timer: Timer | undefined;
  const blocked = new Promise<string>((resolve) => {
    let waitedMs = 0;
    timer = every(clock, CHECK_MS, () => {
      waitedMs += CHECK_MS;
      if (isAlone || waitedMs >= HANDOVER_MS) cause ??= fullDisksText(ports);
      if (cause !== undefined) resolve(cause);
    });
  });
  try {
    return await Promise.race([
      store.update(unlessAnswered, signal, overtakes),
      blocked.then(answer),
    ]);
  } finally {
    timer?.cancel();
  }
}
