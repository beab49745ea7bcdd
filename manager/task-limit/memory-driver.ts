/** Tells the other managers how much memory this one has, and learns how much they have. */
import type { ChannelCredentials } from "@grpc/grpc-js";
import { controlService } from "../../proto/gen/services.ts";
import type { skep } from "../../proto/messages.ts";
import { SERVER_NAMES } from "../../shared/domain/api/caller.ts";
import { GrpcChannel } from "../../shared/node/grpc/channel.ts";
import type { GrpcServer } from "../../shared/node/grpc/server.ts";
import { Reconciler } from "../../shared/node/reconciler.ts";
import type { Clock, Instant } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { Consensus, RaftMember } from "../raft/consensus.ts";
import type { Subscription } from "../store/types.ts";
import type { ManagersMemory, Memory } from "./limit.ts";

export interface MemoryExchangeOptions {
  readonly nodeId: NodeId;
  readonly own: () => Memory;
  readonly consensus: Pick<Consensus, "status" | "onStatus">;
  readonly credentials: () => ChannelCredentials;
  readonly clock: Clock;
  readonly logger: Logger;
}

const RETRY_MS = 2_000;
/** A manager that starts calls the others, so this only notices a cgroup's new limit. */
const AGAIN_MS = 300_000;

/** Every manager keeps the figures, so a new leader has them at once. */
export class MemoryExchange implements ManagersMemory {
  readonly reported: Map<NodeId, Memory> = new Map();
  readonly #options: MemoryExchangeOptions;
  readonly #listeners = new Set<() => void>();
  readonly #dueAt = new Map<NodeId, Instant>();

  constructor(options: MemoryExchangeOptions) {
    this.#options = options;
    this.#note(options.nodeId, options.own());
  }

  onChange(listener: () => void): Subscription {
    this.#listeners.add(listener);
    return { close: () => void this.#listeners.delete(listener) };
  }

  start(server: Pick<GrpcServer, "unary">, signal: AbortSignal): void {
    const { consensus, clock, logger, own } = this.#options;
    server.unary(controlService.exchangeMemory, async (theirs, { caller }) => {
      if (caller.kind === "node") this.#note(caller.nodeId, theirs);
      return own();
    });
    const reconciler = new Reconciler({
      loop: { name: "reading the memory limits" },
      clock,
      signal,
      retryMs: RETRY_MS,
      pass: (clockWentBack) => this.#pass(clockWentBack, signal),
      onFailure: (error) => logger.warn({ err: messageOf(error) }, "cannot read the memory limits"),
    });
    const subscription = consensus.onStatus(() => reconciler.wake());
    signal.addEventListener("abort", () => subscription.close(), { once: true });
    reconciler.wake();
  }

  async #pass(clockWentBack: boolean, signal: AbortSignal): Promise<Instant | null> {
    const { consensus, clock } = this.#options;
    if (clockWentBack) this.#dueAt.clear();
    const { members } = consensus.status();
    const dueAt = ({ nodeId }: RaftMember): Instant => this.#dueAt.get(nodeId) ?? 0;
    const due = members.filter((member) => dueAt(member) <= clock.now());
    await Promise.all(
      due.map(async (member) => {
        const isDone = await this.#exchange(member, signal);
        this.#dueAt.set(member.nodeId, clock.now() + (isDone ? AGAIN_MS : RETRY_MS));
      }),
    );
    return members.length === 0 ? null : Math.min(...members.map(dueAt));
  }

  /** Returns false if the member must be called again soon. */
  async #exchange({ nodeId, addr }: RaftMember, signal: AbortSignal): Promise<boolean> {
    const { own, credentials, logger } = this.#options;
    const memory = own();
    if (nodeId === this.#options.nodeId) {
      this.#note(nodeId, memory);
      return true;
    }
    const serverName = SERVER_NAMES.manager;
    const channel = new GrpcChannel({ address: addr, credentials: credentials(), serverName });
    try {
      const options = { signal, timeoutMs: RETRY_MS };
      this.#note(nodeId, await channel.call(controlService.exchangeMemory, memory, options));
      return true;
    } catch (error) {
      logger.debug({ node: nodeId, err: messageOf(error) }, "a manager did not tell its memory");
      return false;
    } finally {
      channel.close();
    }
  }

  #note(nodeId: NodeId, told: skep.v1.ManagerMemory.$Properties): void {
    const memory = { heapBytes: told.heapBytes ?? 0, totalBytes: told.totalBytes ?? 0 };
    const known = this.reported.get(nodeId);
    if (known?.heapBytes === memory.heapBytes && known.totalBytes === memory.totalBytes) return;
    this.reported.set(nodeId, memory);
    for (const listener of this.#listeners) listener();
  }
}
