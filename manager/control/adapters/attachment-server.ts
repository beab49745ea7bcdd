/**
 * Gives nodes network addresses for containers that no service started, by way of the allocator.
 */
import { resourceAllocatorService } from "../../../proto/gen/services.ts";
import { encodeNetworkAttachment } from "../../../shared/domain/gen/objects.ts";
import type { Task } from "../../../shared/domain/objects.ts";
import type { GrpcServer } from "../../../shared/node/grpc/server.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import { waitFor } from "../../../shared/node/wait-for.ts";
import { withTimeout } from "../../../shared/node/with-timeout.ts";
import { Allowances } from "../../../shared/util/allowance.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { type NodeId, newId, type TaskId } from "../../../shared/util/ids.ts";
import type { Rng } from "../../../shared/util/rng.ts";
import type { Consensus } from "../../raft/consensus.ts";
import type { Store } from "../../store/types.ts";
import {
  type AttachRequest,
  attachContainer,
  detachContainer,
  nameContainer,
} from "../attachment-writes.ts";
import { parseAttach, parseContainerNames } from "../parse-attach.ts";
import { nodeOf } from "./remote-control-server.ts";

export interface AttachmentPorts {
  readonly store: Store;
  readonly consensus: Pick<Consensus, "leadership">;
  readonly clock: Clock;
  readonly rng: Rng;
}

/** Attachments per node: at once, and per second in the long run. */
const BURST = 200;
const PER_SECOND = 10;

/** Swarm's timeout. */
const ATTACH_TIMEOUT_MS = 20_000;
const WRITE_TIMEOUT_MS = 5_000;

export function serveAttachments(
  server: Pick<GrpcServer, "unary">,
  { store, consensus, clock, rng }: AttachmentPorts,
): void {
  const allowances = new Allowances<NodeId>(BURST, PER_SECOND);
  /** Each call costs a log entry, so frequent callers wait. */
  const takeTurn = async (nodeId: NodeId, signal: AbortSignal): Promise<void> => {
    const waitMs = allowances.spend(nodeId, 1, clock.now());
    if (waitMs === 0) return;
    if (waitMs > ATTACH_TIMEOUT_MS) {
      const message = `node ${nodeId} attaches containers faster than ${PER_SECOND} a second`;
      throw new ClusterError("RESOURCE_EXHAUSTED", message);
    }
    await sleep(clock, waitMs);
    signal.throwIfAborted();
  };
  const requireLead = (): void => {
    if (consensus.leadership() !== undefined) return;
    throw new ClusterError("UNAVAILABLE", "this manager does not lead the swarm: please try again");
  };
  server.unary(resourceAllocatorService.attachNetwork, async (message, context) => {
    requireLead();
    const nodeId = nodeOf(message, context);
    await takeTurn(nodeId, context.signal);
    const request = parseAttach(message, nodeId);
    const fresh = newId<TaskId>(rng);
    const signal = withTimeout(context.signal, ATTACH_TIMEOUT_MS);
    const id = await store.update((tx) => attachContainer(tx, fresh, request), signal);
    const task = await whenAllocated(store, id, request, signal).catch(async (error: unknown) => {
      if (id === fresh) await giveBack(store, id, request.nodeId);
      throw error;
    });
    const [attachment] = task.networks;
    if (attachment === undefined) throw new ClusterError("INTERNAL", `task ${id}: no address`);
    return { taskId: id, attachment: encodeNetworkAttachment(attachment) };
  });
  server.unary(resourceAllocatorService.detachNetwork, async (message, context) => {
    requireLead();
    const nodeId = nodeOf(message, context);
    await takeTurn(nodeId, context.signal);
    const id = (message.taskId ?? "") as TaskId;
    const signal = withTimeout(context.signal, WRITE_TIMEOUT_MS);
    await store.update((tx) => detachContainer(tx, id, nodeId), signal);
    return {};
  });
  server.unary(resourceAllocatorService.nameAttachment, async (message, context) => {
    requireLead();
    const nodeId = nodeOf(message, context);
    await takeTurn(nodeId, context.signal);
    const id = (message.taskId ?? "") as TaskId;
    const aliases = parseContainerNames(message.aliases ?? []);
    const signal = withTimeout(context.signal, WRITE_TIMEOUT_MS);
    await store.update((tx) => nameContainer(tx, id, nodeId, aliases), signal);
    return {};
  });
}

async function giveBack(store: Store, id: TaskId, nodeId: NodeId): Promise<void> {
  // Reports the first error; the next call finds a task that remains.
  const signal = AbortSignal.timeout(WRITE_TIMEOUT_MS);
  await store.update((tx) => detachContainer(tx, id, nodeId), signal).catch(() => {});
}

async function whenAllocated(
  store: Store,
  id: TaskId,
  { addresses }: AttachRequest,
  signal: AbortSignal,
): Promise<Task> {
  let err: string | undefined;
  const look = (): Task | undefined => {
    const task = store.view((tx) => tx.get("task", id));
    if (task === undefined) throw new ClusterError("ABORTED", `task ${id} was removed`);
    err = task.status.err;
    if (task.networks.length > 0) return task;
    // The requested address is not available.
    if (addresses.length > 0 && err !== undefined) throw new ClusterError("ALREADY_EXISTS", err);
    return undefined;
  };
  const subscribe = (onEvent: () => void) => store.watch(() => undefined, onEvent).subscription;
  const task = await waitFor(look, subscribe, signal);
  if (task !== undefined) return task;
  throw new ClusterError("RESOURCE_EXHAUSTED", err ?? "no address was allocated in time");
}
