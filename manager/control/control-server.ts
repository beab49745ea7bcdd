/** Handles writes on any manager: the leader validates and stores them, others forward them. */
import { controlService } from "../../proto/gen/services.ts";
import type { skep } from "../../proto/messages.ts";
import type { Method } from "../../proto/method.ts";
import type { Instant } from "../../shared/clock.ts";
import type { SwarmSpec } from "../../shared/domain/spec.ts";
import { parseSwarmSpec } from "../../shared/domain/swarm-spec.ts";
import { taskName } from "../../shared/domain/task-name.ts";
import { ClusterError } from "../../shared/errors.ts";
import {
  type ClusterId,
  type NetworkId,
  type NodeId,
  newId,
  type ServiceId,
  type TaskId,
} from "../../shared/ids.ts";
import { nodeLocalId } from "../../shared/network/node-local.ts";
import { systemClock } from "../../shared/node/clock.ts";
import { sleep } from "../../shared/node/sleep.ts";
import { waitFor } from "../../shared/node/wait-for.ts";
import { withTimeout } from "../../shared/node/with-timeout.ts";
import type { Rng } from "../../shared/rng.ts";
import { REQUEST_TIMEOUT_MS } from "../api/timeout.ts";
import { wantedRoot } from "../ca/wanted-root.ts";
import type { Consensus, RaftMember } from "../raft/consensus.ts";
import type { Store, WriteTx } from "../store/types.ts";
import type { MemoryOption } from "../task-limit/limit.ts";
import { withinTaskLimit } from "../task-limit/limit-writes.ts";
import { type ClusterActionRequest, parseClusterAction } from "./cluster-actions.ts";
import { createFile, parseFile, removeFile, updateFile } from "./file-writes.ts";
import { find } from "./find.ts";
import { named } from "./generated-name.ts";
import { isNodeLocalSpec, parseNetworkSpec } from "./network-rules.ts";
import { createNetwork, removeNetwork } from "./network-writes.ts";
import {
  leaveNode,
  parseNodeSpec,
  type RaftGroupView,
  removeNode,
  updateNode,
} from "./node-writes.ts";
import { checkLeaderKnows, explainRefusal } from "./older-leader.ts";
import { parseDocument, parseUpdateDocument } from "./parse-document.ts";
import type {
  CreateRequest,
  DecodedRequest,
  LiveUsageRequest,
  ReachTaskRequest,
  RemoveRequest,
  ServiceActionRequest,
  UpdateRequest,
  UsageRequest,
} from "./requests.ts";
import { parseServiceAction } from "./service-actions.ts";
import { parseServiceSpec } from "./service-spec.ts";
import { createService, removeService, updateService } from "./service-writes.ts";
import { type FreshSecrets, type PrepareRotation, updateCluster } from "./swarm-writes.ts";
import { createUiToken, parseUiToken, removeUiToken } from "./ui-token-writes.ts";

/** Calls the leader over gRPC. Rejects with its ClusterError. */
export interface LeaderControl {
  call<Request extends object, Response extends object>(
    leader: RaftMember,
    method: Method<Request, Response>,
    request: Request,
    signal: AbortSignal,
  ): Promise<Response>;
}

type TaskStreamRequest = skep.v1.TaskStreamRequest.$Properties;
type CreateResult = DecodedRequest<skep.v1.CreateResponse.$Properties>;
type UpdateResult = DecodedRequest<skep.v1.UpdateResponse.$Properties>;
type UsageResult = DecodedRequest<skep.v1.UsageAnswer.$Properties>;

/** May return warnings for the client. */
// biome-ignore lint/suspicious/noConfusingVoidType: most writes return nothing
type Write = (tx: WriteTx) => readonly string[] | void;

export interface ControlPorts extends MemoryOption {
  readonly store: Store;
  readonly consensus: Consensus;
  readonly leader: LeaderControl;
  readonly rng: Rng;
  /** From a cryptographic source. */
  readonly freshSecrets: () => FreshSecrets;
  readonly prepareRotation: PrepareRotation;
  /** This machine's networks (CIDR), which new networks avoid. */
  readonly hostNetworks: () => readonly string[];
  readonly usage: (request: UsageRequest, signal: AbortSignal) => Promise<Uint8Array>;
  readonly liveUsage: (request: LiveUsageRequest, signal: AbortSignal) => Promise<Uint8Array>;
  /** Sends a request to a node that is connected to this manager; false without one. */
  readonly sendTaskStream: (nodeId: NodeId, request: TaskStreamRequest) => boolean;
  readonly now: () => Instant;
}

/** Longer than an election. */
const LEADER_WAIT_MS = 5_000;
/** A transfer of the lead takes tens of milliseconds. */
const ASK_AGAIN_MS = 10;
const RECONNECT_MS = 200;

const NO_LEADER =
  "The swarm does not have a leader. It's possible that too few managers are online. " +
  "Make sure more than half of the managers are online.";

export class Control {
  readonly #ports: ControlPorts;

  constructor(ports: ControlPorts) {
    this.#ports = ports;
  }

  create(request: CreateRequest, signal: AbortSignal): Promise<CreateResult> {
    return this.#lead(controlService.create, request, signal, (bounded) =>
      this.createHere(request, bounded),
    );
  }

  update(request: UpdateRequest, signal: AbortSignal): Promise<UpdateResult> {
    return this.#lead(controlService.update, request, signal, (bounded) =>
      this.updateHere(request, bounded),
    );
  }

  async remove(request: RemoveRequest, signal: AbortSignal): Promise<void> {
    await this.#lead(controlService.remove, request, signal, (bounded) =>
      this.removeHere(request, bounded),
    );
  }

  async actOnService(request: ServiceActionRequest, signal: AbortSignal): Promise<void> {
    await this.#lead(controlService.actOnService, request, signal, (bounded) =>
      this.actOnServiceHere(request, bounded),
    );
  }

  actOnCluster(request: ClusterActionRequest, signal: AbortSignal): Promise<UpdateResult> {
    return this.#lead(controlService.actOnCluster, request, signal, (bounded) =>
      this.actOnClusterHere(request, bounded),
    );
  }

  async usage(request: UsageRequest, signal: AbortSignal): Promise<Uint8Array> {
    const { json } = await this.#lead(controlService.queryUsage, request, signal, (bounded) =>
      this.usageHere(request, bounded),
    );
    return json;
  }

  async liveUsage(request: LiveUsageRequest, signal: AbortSignal): Promise<Uint8Array> {
    const { json } = await this.#lead(controlService.queryLiveUsage, request, signal, (bounded) =>
      this.liveUsageHere(request, bounded),
    );
    return json;
  }

  /** Asks a task's node to open a stream to this manager. */
  async reachTask(request: ReachTaskRequest, signal: AbortSignal): Promise<void> {
    await this.#lead(controlService.reachTask, request, signal, () =>
      this.reachTaskHere(request, undefined),
    );
  }

  async createHere(request: CreateRequest, signal: AbortSignal): Promise<CreateResult> {
    const document = parseDocument(request);
    const fresh = newId<string>(this.#ports.rng);
    const id = request.kind === "network" && isNodeLocalSpec(document) ? nodeLocalId(fresh) : fresh;
    const plan = this.#planCreate(request, document, id);
    return { id, warnings: [...((await this.#ports.store.update(plan, signal)) ?? [])] };
  }

  #planCreate(request: CreateRequest, document: unknown, id: string): Write {
    switch (request.kind) {
      case "service": {
        const spec = parseServiceSpec(named(document, this.#ports.rng));
        const at = this.#ports.now();
        return this.#limited(id, (tx) =>
          createService(tx, id as ServiceId, spec, request.registryAuth, at),
        );
      }
      case "secret":
      case "config": {
        const { kind } = request;
        const file = parseFile(document);
        return (tx) => createFile(tx, kind, id, file);
      }
      case "network": {
        const spec = parseNetworkSpec(document);
        const hostNetworks = this.#ports.hostNetworks();
        return (tx) => createNetwork(tx, id as NetworkId, spec, hostNetworks);
      }
      case "ui-token": {
        const spec = parseUiToken(document);
        const at = this.#ports.now();
        return (tx) => createUiToken(tx, id, spec, at);
      }
      case "volume":
        throw new ClusterError("UNIMPLEMENTED", "cluster volumes are not supported");
    }
  }

  async updateHere(request: UpdateRequest, signal: AbortSignal): Promise<UpdateResult> {
    const plan = await this.#planUpdate(request);
    return { warnings: [...((await this.#ports.store.update(plan, signal)) ?? [])] };
  }

  async #planSwarmUpdate(request: UpdateRequest, spec: SwarmSpec): Promise<(tx: WriteTx) => void> {
    const { store, freshSecrets, prepareRotation } = this.#ports;
    const fresh = freshSecrets();
    const change = { ...request, id: request.id as ClusterId, spec };
    const before = store.view((tx) => tx.get("cluster", change.id));
    const wanted = before && wantedRoot(before, spec);
    const prepared = before && wanted && (await prepareRotation(before.rootCa, wanted));
    return (tx) => updateCluster(tx, change, fresh, prepared);
  }

  async #planUpdate(request: UpdateRequest): Promise<Write> {
    const { store, now } = this.#ports;
    const document = store.view((tx) => parseUpdateDocument(tx, request));
    switch (request.kind) {
      case "service": {
        // If the spec changes before the write, the write fails as out of sequence.
        const stored = store.view((tx) => tx.get("service", request.id as ServiceId));
        const spec = parseServiceSpec(document, stored?.spec);
        const at = now();
        return this.#limited(request.id, (tx) => updateService(tx, request, spec, at));
      }
      case "node": {
        const spec = parseNodeSpec(document);
        const id = request.id as NodeId;
        return (tx) => updateNode(tx, id, request.versionIndex, spec, this.#membership());
      }
      case "cluster":
        return this.#planSwarmUpdate(request, parseSwarmSpec(document));
      case "secret":
      case "config": {
        const { kind } = request;
        const file = parseFile(document);
        const next = { id: newId<string>(this.#ports.rng), now: now() };
        return (tx) => updateFile(tx, kind, request, file, next);
      }
      case "volume":
        throw new ClusterError("UNIMPLEMENTED", "cluster volumes are not supported");
    }
  }

  async removeHere(request: RemoveRequest, signal: AbortSignal): Promise<object> {
    await this.#ports.store.update((tx) => this.#remove(tx, request), signal);
    return {};
  }

  #remove(tx: WriteTx, request: RemoveRequest): void {
    switch (request.kind) {
      case "service":
        removeService(tx, request.id as ServiceId);
        break;
      case "secret":
      case "config":
        removeFile(tx, request.kind, request.id);
        break;
      case "node": {
        const id = request.id as NodeId;
        removeNode(tx, id, request.force, this.#ports.now(), this.#membership());
        break;
      }
      case "network":
        removeNetwork(tx, request.id as NetworkId);
        break;
      case "ui-token":
        removeUiToken(tx, request.id);
        break;
      case "volume":
        throw new ClusterError("NOT_FOUND", `volume ${request.id} not found`);
    }
  }

  async actOnServiceHere(request: ServiceActionRequest, signal: AbortSignal): Promise<object> {
    const act = parseServiceAction(request);
    const now = this.#ports.now();
    const id = request.serviceId as ServiceId;
    const write = this.#limited(id, (tx) => act(tx, find(tx, "service", id), now));
    await this.#ports.store.update(write, signal);
    return {};
  }

  async actOnClusterHere(
    request: ClusterActionRequest,
    signal: AbortSignal,
  ): Promise<UpdateResult> {
    const act = parseClusterAction(request);
    const now = this.#ports.now();
    return { warnings: [...(await this.#ports.store.update((tx) => act(tx, now), signal))] };
  }

  async usageHere(request: UsageRequest, signal: AbortSignal): Promise<UsageResult> {
    return { json: await this.#ports.usage(request, signal) };
  }

  async liveUsageHere(request: LiveUsageRequest, signal: AbortSignal): Promise<UsageResult> {
    return { json: await this.#ports.liveUsage(request, signal) };
  }

  async leaveHere(nodeId: NodeId, signal: AbortSignal): Promise<object> {
    await this.#ports.store.update((tx) => leaveNode(tx, nodeId, this.#ports.now()), signal);
    return {};
  }

  /** @param caller the manager that gets the stream; undefined: this one */
  async reachTaskHere(
    { streamId, taskId, nodeId: imagesOf }: ReachTaskRequest,
    caller: NodeId | undefined,
  ): Promise<object> {
    const { store, consensus, sendTaskStream } = this.#ports;
    const task = taskId === "" ? undefined : store.view((tx) => find(tx, "task", taskId as TaskId));
    const target = task?.nodeId ?? (imagesOf as NodeId);
    const { members, raftId: own } = consensus.status();
    const manager = members.find(({ nodeId, raftId }) =>
      caller === undefined ? raftId === own : nodeId === caller,
    );
    if (manager === undefined) {
      throw new ClusterError("UNAVAILABLE", `manager ${caller} is not a member of Raft yet`);
    }
    const { nodeId, addr } = manager;
    const name = task === undefined ? "" : taskName(task);
    const message = { streamId, taskId, taskName: name, manager: { nodeId, addr } };
    if (sendTaskStream(target, message)) return {};
    const node = store.view((tx) => tx.get("node", target));
    const of = task === undefined ? "" : ` of task ${taskId}`;
    const words = `node ${node?.description?.hostname ?? target}${of}`;
    if (node === undefined || node.status.state === "down") {
      throw new ClusterError("UNAVAILABLE", `${words} is down`);
    }
    // After a change of leader, the node connects within a second. ABORTED makes the caller try again.
    await sleep(systemClock, RECONNECT_MS);
    throw new ClusterError("ABORTED", `${words} is not connected to the leader`);
  }

  #limited(serviceId: string, write: Write): Write {
    return withinTaskLimit(serviceId as ServiceId, this.#ports.memory, write);
  }

  #membership(): RaftGroupView {
    const { consensus } = this.#ports;
    return {
      members: consensus.status().members,
      canRemove: (raftId) => consensus.canRemoveMember(raftId),
    };
  }

  /**
   * Runs a request on the leader. After ABORTED, which means that nothing was done, it asks the
   * next leader. Other errors go to the caller, because a request must not run twice.
   */
  async #lead<Request extends object, Response extends object>(
    method: Method<Request, Response>,
    request: Request,
    signal: AbortSignal,
    here: (signal: AbortSignal) => Promise<DecodedRequest<Response>>,
  ): Promise<DecodedRequest<Response>> {
    const bounded = withTimeout(signal, REQUEST_TIMEOUT_MS);
    while (true) {
      try {
        const leader = await this.#findLeader(bounded);
        if (leader === "here") return await here(bounded);
        const response = await this.#forward(leader, method, request, bounded);
        return response as DecodedRequest<Response>;
      } catch (error) {
        if (!(error instanceof ClusterError) || error.code !== "ABORTED") throw error;
        await sleep(systemClock, ASK_AGAIN_MS, bounded);
        if (bounded.aborted) throw new ClusterError("UNAVAILABLE", error.message, { cause: error });
      }
    }
  }

  async #forward<Request extends object, Response extends object>(
    to: RaftMember,
    method: Method<Request, Response>,
    request: Request,
    signal: AbortSignal,
  ): Promise<Response> {
    const { store, consensus, leader } = this.#ports;
    const { members, raftId } = consensus.status();
    const self = members.find((member) => member.raftId === raftId)?.nodeId;
    store.view((tx) => checkLeaderKnows(tx, to.nodeId, self, request));
    return await leader.call(to, method, request, signal).catch((error: unknown) => {
      throw store.view((tx) => explainRefusal(tx, to.nodeId, error));
    });
  }

  async #findLeader(signal: AbortSignal): Promise<RaftMember | "here"> {
    const { consensus } = this.#ports;
    const look = (): RaftMember | "here" | undefined => {
      if (consensus.leadership() !== undefined) return "here";
      const { leader, raftId } = consensus.status();
      return leader?.raftId === raftId ? undefined : leader;
    };
    const subscribe = (onEvent: () => void): { close(): void } => {
      const status = consensus.onStatus(onEvent);
      const leadership = consensus.onLeadership(onEvent);
      return {
        close() {
          status.close();
          leadership.close();
        },
      };
    };
    const found = await waitFor(look, subscribe, withTimeout(signal, LEADER_WAIT_MS));
    if (found === undefined) throw new ClusterError("UNAVAILABLE", NO_LEADER);
    return found;
  }
}
