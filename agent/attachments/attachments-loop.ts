/**
 * Attaches containers that no service started to the cluster's networks. It asks the managers for
 * an address before the engine creates the container, and releases it when no container has it.
 */
import { randomBytes } from "node:crypto";
import { resourceAllocatorService } from "../../proto/gen/services.ts";
import { decodeNetworkAttachment } from "../../shared/domain/gen/objects.ts";
import type { Task } from "../../shared/domain/objects.ts";
import type { GrpcChannel } from "../../shared/node/grpc/channel.ts";
import { sleep } from "../../shared/node/sleep.ts";
import type { Timer } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { NetworkId, NodeId, TaskId } from "../../shared/util/ids.ts";
import type { LoopPorts } from "../../shared/util/loop-ports.ts";
import { type EngineClient, jsonLines } from "../engine/client-driver.ts";
import type { JoinedNode } from "../membership/lifecycle.ts";
import type { Beside } from "../network/beside.ts";
import { ReconcileLoop } from "../network/kernel/reconcile-loop.ts";
import type { NetworkModel, OverlayNetwork } from "../network/model.ts";
import type { NodeNetwork } from "../network/network.ts";
import { atSomeManager } from "../node/adapters/ca-client.ts";
import type { ContainerNetwork } from "../runtime/runtime.ts";
import { ContainerNames } from "./container-names-driver.ts";
import { LocalNames } from "./local-names-driver.ts";
import { type ListedContainer, matchAttachments } from "./plan-attachments.ts";

export interface AttachmentsOptions extends LoopPorts {
  readonly membership: Pick<JoinedNode, "managers" | "identity" | "nodeId">;
  readonly client: EngineClient;
  readonly network: Pick<NodeNetwork, "attach" | "beside" | "started" | "release">;
  readonly model: NetworkModel;
}

export interface DesiredAttachment {
  /** The network is given by its name or its id. */
  readonly network: string;
  /** The id is empty before the container exists. */
  readonly containerId: string;
  readonly containerName: string;
  /** The addresses have no prefix lengths. */
  readonly addresses: readonly string[];
  readonly aliases: readonly string[];
  readonly resolvers: readonly string[];
}

export interface Attached {
  readonly taskId: TaskId;
  readonly place: ContainerNetwork;
  readonly nameServers: readonly string[];
  /**
   * Call this when the engine has answered. The address is then released if no container has it.
   */
  settle(): void;
}

/** What this agent knows of an attachment's container. */
interface Known {
  /** True while the engine's request to create or connect the container is still running. */
  pending: boolean;
  seen: boolean;
  missingSince: number | undefined;
  /** Holds the container's id and pid for which the namespace was last set up. */
  startedAs: string;
  /** Holds the container's other networks as they were last reported, in JSON. */
  beside: string;
}

const ATTACH_MS = 25_000;
const DETACH_MS = 10_000;
const LOOK_EVERY_MS = 30_000;
/**
 * An unused address is kept this long, since an engine that died may still create its container.
 */
const MISSING_MS = 5_000;
const BACKOFF_MS = 1_000;
const EVENTS = {
  container: ["start", "die", "destroy", "rename"],
  network: ["connect", "disconnect"],
};

export class Attachments {
  readonly #options: AttachmentsOptions;
  readonly #passes: ReconcileLoop;
  readonly #names: LocalNames;
  readonly #ownNames: ContainerNames;
  readonly #known = new Map<TaskId, Known>();
  #timer: Timer | undefined;
  #lastError = "";

  constructor(options: AttachmentsOptions) {
    this.#options = options;
    this.#names = new LocalNames(options.client);
    this.#ownNames = new ContainerNames({
      ...options,
      tell: (taskId, aliases, signal) => this.#name(taskId, aliases, signal),
    });
    this.#passes = new ReconcileLoop({
      loop: { name: "attaching containers to networks" },
      pass: async (_look, signal) => {
        await this.#pass(signal);
        return true;
      },
      onEnd: (error) => this.#tell(error === undefined ? "" : messageOf(error)),
      clock: options.clock,
      signal: options.signal,
    });
  }

  async run(): Promise<void> {
    const { signal, logger, clock } = this.#options;
    while (!signal.aborted) {
      this.look();
      try {
        await this.#follow(signal);
      } catch (error) {
        if (!signal.aborted)
          logger.debug({ err: messageOf(error) }, "the engine's event stream ended");
      }
      await sleep(clock, BACKOFF_MS);
    }
    this.#timer?.cancel();
  }

  async attach(desired: DesiredAttachment, signal: AbortSignal): Promise<Attached> {
    const { network, membership, logger } = this.#options;
    const { nodeId } = membership;
    const request = {
      network: desired.network,
      containerId: desired.containerId || randomBytes(16).toString("hex"),
      containerName: desired.containerName,
      addresses: [...desired.addresses],
      aliases: [...desired.aliases],
      nodeId,
    };
    const answer = await this.#atManager((channel) => {
      const options = { signal, timeoutMs: ATTACH_MS };
      return channel.call(resourceAllocatorService.attachNetwork, request, options);
    });
    const taskId = (answer.taskId ?? "") as TaskId;
    const known = this.#of(taskId);
    known.pending = true;
    const settle = (): void => {
      known.pending = false;
      this.look();
    };
    try {
      const task = {
        ...taskOf(taskId, nodeId),
        networks: [decodeNetworkAttachment(answer.attachment ?? {})],
      };
      const ContainerSpec = { DNSConfig: { Nameservers: desired.resolvers } };
      const spec = { TaskTemplate: { ContainerSpec } };
      const { networks, nameServers } = await network.attach({ task, spec }, signal);
      const [place] = networks;
      if (place === undefined)
        throw new Error(`network ${desired.network}: this node has no networks`);
      return { taskId, place, nameServers, settle };
    } catch (error) {
      known.pending = false;
      await this.#detach(taskId, this.#options.signal).catch((later: unknown) => {
        logger.warn({ taskId, err: messageOf(later) }, "cannot release an unused address");
      });
      throw error;
    }
  }

  #detach(taskId: TaskId, signal: AbortSignal): Promise<unknown> {
    const request = { taskId, nodeId: this.#options.membership.nodeId };
    const options = { signal, timeoutMs: DETACH_MS };
    return this.#atManager((channel) =>
      channel.call(resourceAllocatorService.detachNetwork, request, options),
    );
  }

  #name(taskId: TaskId, aliases: readonly string[], signal: AbortSignal): Promise<unknown> {
    const request = { taskId, nodeId: this.#options.membership.nodeId, aliases: [...aliases] };
    const options = { signal, timeoutMs: DETACH_MS };
    return this.#atManager((channel) =>
      channel.call(resourceAllocatorService.nameAttachment, request, options),
    );
  }

  #atManager<Answer>(call: (channel: GrpcChannel) => Promise<Answer>): Promise<Answer> {
    const { membership } = this.#options;
    const addresses = membership.managers().map(({ addr }) => addr);
    return atSomeManager(addresses, membership.identity.channelCredentials(), call);
  }

  #of(taskId: TaskId): Known {
    return this.#known.getOrInsertComputed(taskId, () => ({
      pending: false,
      seen: false,
      missingSince: undefined,
      startedAs: "",
      beside: "",
    }));
  }

  overlay(nameOrId: string): OverlayNetwork | undefined {
    const { model } = this.#options;
    const byId = model.network(nameOrId as NetworkId);
    if (byId !== undefined) return byId;
    for (const network of model.networks()) if (network.name === nameOrId) return network;
    return undefined;
  }

  look(): void {
    this.#passes.look("other");
  }

  /** Resolves when ended containers' addresses are released. */
  settled(signal: AbortSignal): Promise<void> {
    return this.#passes.next(signal);
  }

  #tell(err: string): void {
    const isNews = err !== this.#lastError;
    this.#lastError = err;
    if (isNews && err !== "")
      this.#options.logger.warn({ err }, "cannot update attached containers");
  }

  async #pass(signal: AbortSignal): Promise<void> {
    const { model, membership, client, clock } = this.#options;
    this.#timer?.cancel();
    const members = [...model.members()].filter(
      (member) => member.serviceId === "" && member.nodeId === membership.nodeId,
    );
    const attached = new Set(members.map(({ taskId }) => taskId));
    for (const [taskId, { pending }] of this.#known) {
      if (!attached.has(taskId) && !pending) this.#known.delete(taskId);
    }
    const query = { all: true };
    const all =
      members.length === 0
        ? []
        : await client.call<readonly ListedContainer[]>(
            "GET",
            "/containers/json",
            { query },
            signal,
          );
    const matches = matchAttachments(members, all);
    let nextMs = LOOK_EVERY_MS;
    for (const { taskId, container, possible } of matches) {
      if (container === undefined) {
        if (!possible) nextMs = Math.min(nextMs, await this.#missing(taskId, signal));
        continue;
      }
      const known = this.#of(taskId);
      known.seen = true;
      known.missingSince = undefined;
      if (container.State !== "running") continue;
      const tasks = matches.flatMap((one) =>
        one.container === container && one.taskId !== taskId ? [one.taskId] : [],
      );
      this.#besideIs(taskId, { tasks, local: await this.#names.of(container, all, signal) });
      await this.#started(taskId, container.Id, signal);
    }
    this.#ownNames.keep(matches);
    this.#timer = clock.after(nextMs, () => this.look());
  }

  /** Releases an address that no container has. Returns the milliseconds until the next check. */
  async #missing(taskId: TaskId, signal: AbortSignal): Promise<number> {
    const { network, clock } = this.#options;
    const known = this.#of(taskId);
    if (known.pending) return LOOK_EVERY_MS;
    known.missingSince ??= clock.now();
    const leftMs = known.missingSince + MISSING_MS - clock.now();
    if (leftMs > 0 && !known.seen) return leftMs;
    await this.#detach(taskId, signal);
    await network.release(taskId);
    return LOOK_EVERY_MS;
  }

  #besideIs(taskId: TaskId, beside: Beside): void {
    const known = this.#of(taskId);
    const local = beside.local.map((one) => [one.name, one.internal, [...one.addresses]]);
    const key = JSON.stringify([beside.tasks, local]);
    if (known.beside === key) return;
    known.beside = key;
    this.#options.network.beside?.(taskId, beside);
  }

  /** Sets up the container's namespace once for each start, since a restart creates a new one. */
  async #started(taskId: TaskId, containerId: string, signal: AbortSignal): Promise<void> {
    const { client, network } = this.#options;
    const known = this.#of(taskId);
    const pid = await processOf(client, containerId, signal);
    const key = `${containerId} ${pid}`;
    if (pid <= 0 || known.startedAs === key) return;
    await network.started(taskId, pid, signal);
    known.startedAs = key;
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const filters = { type: Object.keys(EVENTS), event: Object.values(EVENTS).flat() };
    const query = { filters: JSON.stringify(filters) };
    const stream = await this.#options.client.stream("GET", "/events", { query }, signal);
    this.look();
    for await (const _event of jsonLines<unknown>(stream)) this.look();
  }
}

/** Returns 0 if the container doesn't run. */
async function processOf(client: EngineClient, id: string, signal: AbortSignal): Promise<number> {
  const path = `/containers/${id}/json`;
  type Inspected = { State: { Pid: number } } | undefined;
  const found = await client.call<Inspected>("GET", path, { expected: [404] }, signal);
  return found?.State.Pid ?? 0;
}

function taskOf(id: TaskId, nodeId: NodeId): Task {
  return {
    id,
    meta: { versionIndex: 0, createdMs: 0, updatedMs: 0 },
    serviceId: "" as Task["serviceId"],
    serviceName: "",
    slot: 0,
    nodeId,
    specVersion: 0,
    desiredState: "running",
    status: { state: "running", timestampMs: 0, message: "" },
    networks: [],
    endpointPorts: [],
    assignedGeneric: [],
  };
}
