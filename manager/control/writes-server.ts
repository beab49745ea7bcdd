/** On the leader: validates each request that writes, and stores its result. */

import { parseApiCaller } from "../../shared/domain/api/api-caller.ts";
import { passGuard } from "../../shared/domain/api/guard.ts";
import { jsonBytes } from "../../shared/domain/api/json-bytes.ts";
import { notFound } from "../../shared/domain/api/refusals.ts";
import type { Label } from "../../shared/domain/labels/service-labels.ts";
import { nodeLocalId } from "../../shared/domain/network/node-local.ts";
import type { SwarmSpec } from "../../shared/domain/spec.ts";
import { parseSwarmSpec } from "../../shared/domain/swarm-spec.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import {
  type ClusterId,
  type NetworkId,
  type NodeId,
  newId,
  type ServiceId,
} from "../../shared/util/ids.ts";
import type { Rng } from "../../shared/util/rng.ts";
import { AskFirst, parseAction } from "../api/action.ts";
import { type ClientWrite, labelsOf, type ManagerFeature } from "../api/feature.ts";
import {
  type ClusterActionRequest,
  type ClusterActionResult,
  type CreateRequest,
  type CreateResult,
  guardOf,
  NO_BYTES,
  type RemoveRequest,
  type Sender,
  type ServiceActionRequest,
  type ServiceActionResult,
  type Signed,
  type UpdateRequest,
  type UpdateResult,
} from "../api/requests.ts";
import { wantedRoot } from "../ca/wanted-root.ts";
import { deployedSecretDoubts } from "../protections/rotated-secrets.ts";
import type { Consensus } from "../raft/consensus.ts";
import type { Store, WriteTx } from "../store/types.ts";
import type { MemoryOption } from "../task-limit/limit.ts";
import { setTaskLimit, withinTaskLimit } from "../task-limit/limit-writes.ts";
import { NO_VIEWS, type ViewReader } from "../topics/duty-views.ts";
import { drainWarnings } from "./drain-warnings.ts";
import { createFile, parseFile, removeFile, updateFile } from "./file-writes.ts";
import { find } from "./find.ts";
import { named } from "./generated-name.ts";
import { withNodeAnswers } from "./mount-writes.ts";
import { isNodeLocalSpec, parseNetworkSpec } from "./network-rules.ts";
import { createNetwork, removeNetwork } from "./network-writes.ts";
import {
  leaveNode,
  parseNodeSpec,
  type RaftGroupView,
  removeNode,
  updateNode,
} from "./node-writes.ts";
import { parseDocument, parseUpdateDocument } from "./parse-document.ts";
import { onSeenVersion, SERVICE_ACTIONS } from "./service-actions.ts";
import { parseServiceSpec } from "./service-spec.ts";
import {
  createService,
  removeService,
  updateService,
  type WriteContext,
} from "./service-writes.ts";
import { type FreshSecrets, type PrepareRotation, updateCluster } from "./swarm-writes.ts";
import { createUiToken, parseUiToken, removeUiToken } from "./ui-token-writes.ts";

/** A write may return warnings for the client. */
// biome-ignore lint/suspicious/noConfusingVoidType: most writes return nothing
type Write = (tx: WriteTx, context: WriteContext) => readonly string[] | void;

type Asked = Pick<ClientWrite, "call" | "name" | "subject" | "document" | "argumentsJson">;

export interface WritePorts extends MemoryOption {
  readonly store: Store;
  readonly consensus: Consensus;
  readonly features: readonly ManagerFeature[];
  readonly rng: Rng;
  /** A plan has none. */
  readonly views?: ViewReader;
  /** The secrets must come from a cryptographic source. */
  readonly freshSecrets: () => FreshSecrets;
  readonly prepareRotation: PrepareRotation;
  /** Returns this machine's networks (CIDR), which new networks avoid. */
  readonly hostNetworks: () => readonly string[];
  readonly now: () => Instant;
}

export class LeaderWrites {
  readonly #ports: WritePorts;
  readonly #labels: readonly Label[];

  constructor(ports: WritePorts) {
    this.#ports = ports;
    this.#labels = labelsOf(ports.features);
  }

  async create(request: CreateRequest & Signed, signal: AbortSignal): Promise<CreateResult> {
    const document = parseDocument(request);
    const fresh = newId<string>(this.#ports.rng);
    const id = request.kind === "network" && isNodeLocalSpec(document) ? nodeLocalId(fresh) : fresh;
    const asked = { call: "create", name: request.kind, subject: id, document } as const;
    const plan = this.#planCreate(request, document, id);
    return { id, warnings: [...(await this.#write(request, asked, plan, signal))] };
  }

  /** Returns the write's warnings, and for a service those of the features' `checkWritten`. */
  async #write(
    sender: Sender & Signed,
    what: Asked,
    plan: Write,
    signal: AbortSignal,
  ): Promise<readonly string[]> {
    const { store, features, views = NO_VIEWS } = this.#ports;
    const specNow = () => store.view((tx) => tx.get("service", what.subject as ServiceId)?.spec);
    const before = specNow();
    const warnings = [...((await this.#store(sender, what, plan, signal, true)) ?? [])];
    const spec = specNow();
    if (spec === undefined) return warnings;
    for (const { checkWritten } of features) {
      if (checkWritten === undefined) continue;
      const late = await checkWritten({ store, views }, spec, before, signal);
      const given = warnings;
      warnings.push(...late.filter((warning) => !given.includes(warning)));
    }
    return warnings;
  }

  #planCreate(request: CreateRequest, document: unknown, id: string): Write {
    switch (request.kind) {
      case "service": {
        const spec = parseServiceSpec(named(document, this.#ports.rng), this.#labels);
        return this.#limited(id, (tx, context) =>
          createService(tx, id as ServiceId, spec, request, context),
        );
      }
      case "secret":
      case "config": {
        const { kind } = request;
        const file = parseFile(document);
        const next = { id, now: this.#ports.now() };
        return (tx) => createFile(tx, kind, file, next, this.#ports.features);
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

  async update(request: UpdateRequest & Signed, signal: AbortSignal): Promise<UpdateResult> {
    const document = this.#ports.store.view((tx) => parseUpdateDocument(tx, request));
    const asked = { call: "update", name: request.kind, subject: request.id, document } as const;
    const plan = await this.#planUpdate(request, document);
    return { warnings: [...(await this.#write(request, asked, plan, signal))] };
  }

  async #planSwarmUpdate(request: UpdateRequest, spec: SwarmSpec): Promise<Write> {
    const { store, features, freshSecrets, prepareRotation } = this.#ports;
    const fresh = freshSecrets();
    const change = { ...request, id: request.id as ClusterId, spec };
    const before = store.view((tx) => tx.get("cluster", change.id));
    const wanted = before && wantedRoot(before, spec);
    const prepared = before && wanted && (await prepareRotation(before.rootCa, wanted));
    const followers = features.flatMap(({ followCluster }) => followCluster?.() ?? []);
    return (tx, { views = NO_VIEWS }) => {
      const stored = tx.get("cluster", change.id)?.spec ?? {};
      updateCluster(tx, change, fresh, prepared);
      const next = tx.get("cluster", change.id)?.spec ?? {};
      for (const { checkCluster } of features) checkCluster?.(tx, next, stored);
      for (const follow of followers) follow(tx, next, stored, views);
    };
  }

  async #planUpdate(request: UpdateRequest, document: unknown): Promise<Write> {
    const { store, now } = this.#ports;
    switch (request.kind) {
      case "service": {
        // If the spec changes before the write, the write fails as out of sequence.
        const stored = store.view((tx) => tx.get("service", request.id as ServiceId));
        const spec = parseServiceSpec(document, this.#labels, stored?.spec);
        return this.#limited(request.id, (tx, context) =>
          updateService(tx, request, spec, context),
        );
      }
      case "node": {
        const spec = parseNodeSpec(document);
        const id = request.id as NodeId;
        return (tx, { guard }) => {
          const before = tx.get("node", id);
          updateNode(tx, id, request.versionIndex, spec, this.#membership());
          const drains = spec.Availability === "drain" && before?.spec.Availability !== "drain";
          const warnings = before && drains ? drainWarnings(tx, before) : [];
          // A drain loses no data. Only a client that asks for it, as `--careful` does, is refused.
          return passGuard(warnings, guard ?? "accept");
        };
      }
      case "cluster":
        return this.#planSwarmUpdate(request, parseSwarmSpec(document));
      case "secret":
      case "config": {
        const { kind } = request;
        const file = parseFile(document);
        const next = { id: newId<string>(this.#ports.rng), now: now() };
        const isDeployedSecret = kind === "secret" && !request.replaceData;
        return (tx, { guard }) => {
          const doubts = isDeployedSecret ? deployedSecretDoubts(tx, file, guard) : [];
          updateFile(tx, kind, request, file, next, this.#ports.features);
          return passGuard(doubts, guard);
        };
      }
      case "volume":
        throw new ClusterError("UNIMPLEMENTED", "cluster volumes are not supported");
    }
  }

  async remove(request: RemoveRequest & Signed, signal: AbortSignal): Promise<object> {
    const asked = { call: "remove", name: request.kind, subject: request.id } as const;
    await this.#store(request, asked, (tx) => this.#remove(tx, request), signal);
    return {};
  }

  #remove(tx: WriteTx, request: RemoveRequest): void {
    switch (request.kind) {
      case "service":
        removeService(tx, request.id as ServiceId, this.#ports.features);
        break;
      case "secret":
      case "config":
        removeFile(tx, request.kind, request.id, this.#ports.features);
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
        throw notFound("volume", request.id);
    }
  }

  async actOnService(
    request: ServiceActionRequest & Signed,
    signal: AbortSignal,
  ): Promise<ServiceActionResult> {
    const ofFeatures = this.#ports.features.map(({ serviceActions = {} }) => serviceActions);
    const act = parseAction([SERVICE_ACTIONS, ...ofFeatures].map(onSeenVersion), request);
    const { client = "" } = request;
    const id = request.serviceId as ServiceId;
    const warnings = await this.#store(
      request,
      { call: "service-action", name: request.action, subject: id },
      this.#limited(id, (tx, context) => act(tx, find(tx, "service", id), { ...context, client })),
      signal,
    );
    return { warnings: [...(warnings ?? [])] };
  }

  async actOnCluster(
    request: ClusterActionRequest & Signed,
    signal: AbortSignal,
  ): Promise<ClusterActionResult> {
    const ofFeatures = this.#ports.features.map(({ clusterActions = {} }) => clusterActions);
    const act = parseAction([{ "task-limit": setTaskLimit }, ...ofFeatures], request);
    const { rng, memory, hostNetworks } = this.#ports;
    const more = {
      subject: request.subject ?? "",
      client: request.client ?? "",
      newId: () => newId<string>(rng),
      hostNetworks,
      memory,
    };
    const result = await this.#store(
      request,
      {
        call: "cluster-action",
        name: request.action,
        subject: more.subject,
        argumentsJson: request.argumentsJson,
      },
      (tx, context) => act(tx, context.now, { ...context, ...more }),
      signal,
    );
    return "answer" in result
      ? { warnings: [], answerJson: jsonBytes(result.answer) }
      : { warnings: [...result], answerJson: NO_BYTES };
  }

  async leave(nodeId: NodeId, signal: AbortSignal): Promise<object> {
    await this.#ports.store.update((tx) => leaveNode(tx, nodeId, this.#ports.now()), signal);
    return {};
  }

  /** Every write of a client passes the features' `aroundWrite`. */
  #store<R>(
    sender: Sender & Signed,
    what: Asked,
    write: (tx: WriteTx, context: WriteContext) => R,
    signal: AbortSignal,
    overtakes?: boolean,
  ): Promise<R> {
    const { store, features, rng, views: all = NO_VIEWS } = this.#ports;
    const [caller, guard] = [parseApiCaller(sender.caller), guardOf(sender)];
    return withNodeAnswers(all, signal, async (views) => {
      const now = this.#ports.now();
      const asked = {
        caller,
        client: sender.client,
        ...what,
        now,
        newId: () => newId<string>(rng),
      };
      const whole = features.reduceRight(
        (inner, { aroundWrite }) => (aroundWrite ? (tx) => aroundWrite(tx, asked, inner) : inner),
        (tx: WriteTx) => write(tx, { now, features, views, guard }),
      );
      if (this.#skipsQueue(what)) return store.dryRun(whole).result;
      return store.update(whole, signal, overtakes);
    }).catch(async (error: unknown) => {
      if (!(error instanceof AskFirst)) throw error;
      await error.ask(signal);
      return this.#store(sender, what, write, signal, overtakes);
    });
  }

  /** A manager that does not lead uses the queue, which refuses the request. */
  #skipsQueue(what: Asked): boolean {
    const { consensus, features } = this.#ports;
    return (
      what.call === "cluster-action" &&
      features.some(({ unqueuedActions }) => unqueuedActions?.includes(what.name)) &&
      consensus.leadership() !== undefined
    );
  }

  #limited(serviceId: string, write: Write): Write {
    const { memory } = this.#ports;
    return (tx, context) =>
      withinTaskLimit(serviceId as ServiceId, memory, (inner) => write(inner, context))(tx);
  }

  #membership(): RaftGroupView {
    const { consensus } = this.#ports;
    return {
      members: consensus.status().members,
      canRemove: (raftId) => consensus.canRemoveMember(raftId),
    };
  }
}
