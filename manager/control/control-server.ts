/** Takes requests on any manager: the leader handles them, and the others forward them to it. */

import { controlService } from "../../proto/gen/services.ts";
import type { Method } from "../../proto/method.ts";
import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import { systemClock } from "../../shared/node/clock.ts";
import { sleep } from "../../shared/node/sleep.ts";
import { waitFor } from "../../shared/node/wait-for.ts";
import { bounded as within, withTimeout } from "../../shared/node/with-timeout.ts";
import { parseJson } from "../../shared/util/document.ts";
import { parseReason } from "../../shared/util/error-reason.ts";
import { ClusterError, isErrorCode } from "../../shared/util/errors.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { labelsOf } from "../api/feature.ts";
import type {
  ClusterActionRequest,
  ClusterActionResult,
  CreateRequest,
  CreateResult,
  DecodedRequest,
  LeaderRequests,
  LiveUsageRequest,
  ReachTaskRequest,
  RemoveRequest,
  ServiceActionRequest,
  ServiceActionResult,
  Signed,
  UpdateRequest,
  UpdateResult,
  UsageRequest,
  UsageResult,
} from "../api/requests.ts";
import { REQUEST_TIMEOUT_MS } from "../api/timeout.ts";
import type { RaftMember } from "../raft/consensus.ts";
import { checkLeaderKnows, explainRefusal } from "./older-leader.ts";
import { type ReachTaskPorts, reachTask } from "./reach-task-server.ts";
import { LeaderWrites, type WritePorts } from "./writes-server.ts";

/** Calls the leader over gRPC. Rejects with its ClusterError. */
export interface LeaderControl {
  call<Request extends object, Response extends object>(
    leader: RaftMember,
    method: Method<Request, Response>,
    request: Request,
    signal: AbortSignal,
  ): Promise<Response>;
}

export interface ControlPorts extends WritePorts, ReachTaskPorts {
  readonly leader: LeaderControl;
  /** Names the full disks that keep this manager from writing, if there are any. */
  readonly fullDisks?: () => string | undefined;
  readonly usage: (request: UsageRequest, signal: AbortSignal) => Promise<Uint8Array>;
  readonly liveUsage: (request: LiveUsageRequest, signal: AbortSignal) => Promise<Uint8Array>;
}

/** A request waits for a leader longer than an election takes. */
const LEADER_WAIT_MS = 5_000;
/** A transfer of the lead takes tens of milliseconds. */
const ASK_AGAIN_MS = 10;

const NO_LEADER =
  "The swarm does not have a leader. It's possible that too few managers are online. " +
  "Make sure more than half of the managers are online.";

export class Control implements LeaderRequests<Signed> {
  /** These writes skip the search for the leader, and fail on another manager. */
  readonly writes: LeaderWrites;
  readonly #ports: ControlPorts;

  constructor(ports: ControlPorts) {
    this.#ports = ports;
    this.writes = new LeaderWrites(ports);
  }

  create(request: CreateRequest & Signed, signal: AbortSignal): Promise<CreateResult> {
    return this.#lead(controlService.create, request, signal, (bounded) =>
      this.writes.create(request, bounded),
    );
  }

  update(request: UpdateRequest & Signed, signal: AbortSignal): Promise<UpdateResult> {
    return this.#lead(controlService.update, request, signal, (bounded) =>
      this.writes.update(request, bounded),
    );
  }

  async remove(request: RemoveRequest & Signed, signal: AbortSignal): Promise<void> {
    await this.#lead(controlService.remove, request, signal, (bounded) =>
      this.writes.remove(request, bounded),
    );
  }

  actOnService(
    request: ServiceActionRequest & Signed,
    signal: AbortSignal,
  ): Promise<ServiceActionResult> {
    return this.#lead(controlService.actOnService, request, signal, (bounded) =>
      this.writes.actOnService(request, bounded),
    );
  }

  actOnCluster(
    request: ClusterActionRequest & Signed,
    signal: AbortSignal,
  ): Promise<ClusterActionResult> {
    return this.#lead(controlService.actOnCluster, request, signal, (bounded) =>
      this.writes.actOnCluster(request, bounded),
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

  async usageHere(request: UsageRequest, signal: AbortSignal): Promise<UsageResult> {
    return { json: await this.#ports.usage(request, signal) };
  }

  async liveUsageHere(request: LiveUsageRequest, signal: AbortSignal): Promise<UsageResult> {
    return { json: await this.#ports.liveUsage(request, signal) };
  }

  /** @param caller the manager that gets the stream; undefined for this one */
  reachTaskHere(request: ReachTaskRequest, caller: NodeId | undefined): Promise<object> {
    return reachTask(this.#ports, request, caller);
  }

  /**
   * Runs a request on the leader. After ABORTED, which means that nothing was done, it asks the
   * next leader. Other errors go to the caller, because a request must not run twice.
   */
  #lead<Request extends object, Response extends object>(
    method: Method<Request, Response>,
    request: Request,
    signal: AbortSignal,
    here: (signal: AbortSignal) => Promise<DecodedRequest<Response>>,
  ): Promise<DecodedRequest<Response>> {
    return within(systemClock, REQUEST_TIMEOUT_MS, signal, async (bounded) => {
      while (true) {
        let leader: RaftMember | "here" | undefined;
        try {
          leader = await this.#findLeader(bounded);
          if (leader === "here") return await here(bounded);
          const response = await this.#forward(leader, method, request, bounded);
          return response as DecodedRequest<Response>;
        } catch (error) {
          if (!(error instanceof ClusterError)) throw error;
          const isCutOff =
            (error.code === "CANCELLED" && bounded.aborted) || error.code === "DEADLINE_EXCEEDED";
          if (isCutOff && leader && !signal.aborted && "caller" in request)
            throw this.#timeOut(leader, error);
          if (error.code !== "ABORTED") throw error;
          await sleep(systemClock, ASK_AGAIN_MS, bounded);
          if (bounded.aborted)
            throw new ClusterError("UNAVAILABLE", error.message, { cause: error });
        }
      }
    });
  }

  /** A write that has only waited for nodes has an error of its own, which says that nothing has changed. */
  #timeOut(leader: RaftMember | "here", cause: ClusterError): ClusterError {
    const node = leader !== "here" && this.#ports.store.view((tx) => tx.get("node", leader.nodeId));
    const silent =
      leader === "here"
        ? "the managers did not store the request"
        : `the leading manager ${node ? hostnameOf(node) : leader.addr} did not answer`;
    const outcome = "If it asks for a change, that may still take effect, as a whole";
    const message = `${silent} within ${REQUEST_TIMEOUT_MS / 1_000} s. ${outcome}`;
    const reason = { kind: "may-take-effect" } as const;
    return new ClusterError("DEADLINE_EXCEEDED", message, { reason, cause });
  }

  async #forward<Request extends object, Response extends object>(
    to: RaftMember,
    method: Method<Request, Response>,
    request: Request,
    signal: AbortSignal,
  ): Promise<Response> {
    const { store, leader, features } = this.#ports;
    store.view((tx) => checkLeaderKnows(tx, to.nodeId, request, labelsOf(features)));
    const sent = leader.call(to, method, { ...request, takesRefusal: true }, signal);
    const response = await sent.catch((error: unknown) => {
      throw store.view((tx) => explainRefusal(tx, to.nodeId, error));
    });
    const { refusalJson }: { readonly refusalJson?: Uint8Array } = response;
    if (!refusalJson?.length) return response;
    const { code, message, reason } = Object(parseJson(refusalJson));
    const options = { reason: parseReason(reason) };
    throw new ClusterError(isErrorCode(code) ? code : "UNKNOWN", String(message), options);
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
    const found = look() ?? (await waitFor(look, subscribe, withTimeout(signal, LEADER_WAIT_MS)));
    if (found !== undefined) return found;
    const full = this.#ports.fullDisks?.();
    throw new ClusterError("UNAVAILABLE", full ? `${NO_LEADER} Also, ${full}.` : NO_LEADER);
  }
}
