/** On the leader: validates each request that writes, and stores its result. */

import { formatApiCaller, parseApiCaller, SKEPD } from "../../shared/domain/api/api-caller.ts";
import { jsonBytes } from "../../shared/domain/api/json-bytes.ts";
import { notFound } from "../../shared/domain/api/refusals.ts";
import type { Label } from "../../shared/domain/labels/service-labels.ts";
import { nodeLocalId } from "../../shared/domain/network/node-local.ts";
import type { ServiceSpec, SwarmSpec } from "../../shared/domain/spec.ts";
import { parseSwarmSpec } from "../../shared/domain/swarm-spec.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { Finding } from "../../shared/util/error-reason.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import {
  type ClusterId,
  type NetworkId,
  type NodeId,
  newId,
  type ServiceId,
} from "../../shared/util/ids.ts";
import type { Rng } from "../../shared/util/rng.ts";
import { parseAction } from "../api/action.ts";
import { type ClientWrite, labelsOf, type ManagerFeature } from "../api/feature.ts";
import {
  type ClusterActionRequest,
  type ClusterActionResult,
  type CreateRequest,
  type CreateResult,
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
import type { Intent } from "../judge/change.ts";
import { withAnswers } from "../judge/inquiry-driver.ts";
import { Review, type Table } from "../judge/review.ts";
import { parseYes } from "../judge/yes.ts";
import type { Consensus } from "../raft/consensus.ts";
import type { Store, WriteTx } from "../store/types.ts";
import type { MemoryOption } from "../task-limit/limit.ts";
import { setTaskLimit, withinTaskLimit } from "../task-limit/limit-writes.ts";
import { NO_VIEWS, type ViewReader } from "../topics/duty-views.ts";
import { createFile, parseFile, removeFile, updateFile } from "./file-writes.ts";
import { find } from "./find.ts";
import { named } from "./generated-name.ts";
import { inquiring } from "./inquiring-views.ts";
import { withMovedTag } from "./moved-tag-previous-release.ts";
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
import { tableOf } from "./rules.ts";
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
  /** Gets the findings of each request that is no mere check, also of a refused one. */
  readonly onFindings?: (findings: readonly Finding[]) => void;
  readonly storesNothing?: true;
}

export class LeaderWrites {
  readonly #ports: WritePorts;
  readonly #labels: readonly Label[];
  readonly #table: Table;

  constructor(ports: WritePorts) {
    this.#ports = ports;
    this.#labels = labelsOf(ports.features);
    this.#table = tableOf(ports.features);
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
        return this.#limited(id, (tx, context) => {
          context.review.intent = intentOf(spec);
          return createService(tx, id as ServiceId, spec, request, context);
        });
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
    return (tx, { views }) => {
      const stored = tx.get("cluster", change.id)?.spec ?? {};
      updateCluster(tx, change, fresh, prepared);
      const next = tx.get("cluster", change.id)?.spec ?? {};
      for (const { checkCluster } of features) checkCluster?.(tx, next, stored);
      for (const { followCluster } of features) followCluster?.(tx, next, stored, views);
    };
  }

  async #planUpdate(request: UpdateRequest, document: unknown): Promise<Write> {
    const { store, now } = this.#ports;
    switch (request.kind) {
      case "service": {
        // If the spec changes before the write, the write fails as out of sequence.
        const stored = store.view((tx) => tx.get("service", request.id as ServiceId));
        const spec = parseServiceSpec(document, this.#labels, stored?.spec);
        return this.#limited(request.id, (tx, context) => {
          context.review.intent = request.rollback === "" ? intentOf(spec) : "rollback";
          return updateService(tx, request, spec, context);
        });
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
        return (tx, { review }) => {
          if (request.replaceData) review.intent = "values";
          updateFile(tx, kind, request, file, next, this.#ports.features);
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

  /** Returns what the rules would find in an admin's action. An invalid one has no findings. */
  async rehearse(
    action: ServiceActionRequest | ClusterActionRequest,
    signal: AbortSignal,
  ): Promise<readonly Finding[]> {
    const found: Finding[] = [];
    const onFindings = (findings: readonly Finding[]): unknown => found.push(...findings);
    const writes = new LeaderWrites({ ...this.#ports, onFindings, storesNothing: true });
    const request = { ...action, caller: formatApiCaller(SKEPD), guard: "refuse" };
    const sent =
      "serviceId" in request
        ? writes.actOnService(request, signal)
        : writes.actOnCluster(request, signal);
    await sent.catch(() => {});
    return found;
  }

  async leave(nodeId: NodeId, signal: AbortSignal): Promise<object> {
    await this.#ports.store.update((tx) => leaveNode(tx, nodeId, this.#ports.now()), signal);
    return {};
  }

  /** Every write of a client passes the rules, and the features' `aroundWrite`. */
  async #store<R>(
    sender: Sender & Signed,
    what: Asked,
    write: (tx: WriteTx, context: WriteContext) => R,
    signal: AbortSignal,
    overtakes?: boolean,
  ): Promise<R> {
    const { store, features, rng, views: all = NO_VIEWS, onFindings } = this.#ports;
    const table = sender.isOfPreviousRelease ? withMovedTag(this.#table) : this.#table;
    const [caller, yes] = [parseApiCaller(sender.caller), parseYes(sender, table.rules)];
    let review: Review | undefined;
    return withAnswers(signal, async (inquiry, requireAnswers) => {
      const [now, views] = [this.#ports.now(), inquiring(all, inquiry)];
      const asked = {
        caller,
        client: sender.client,
        ...what,
        now,
        newId: () => newId<string>(rng),
      };
      const judged = (tx: WriteTx): R => {
        review = new Review(table, yes, { now, views });
        const result = review.pass(tx, write(tx, { now, features, views, review }));
        requireAnswers(tx.changes().length > 0);
        return result;
      };
      const whole = features.reduceRight(
        (inner, { aroundWrite }) => (aroundWrite ? (tx) => aroundWrite(tx, asked, inner) : inner),
        judged,
      );
      if (this.#ports.storesNothing || this.#skipsQueue(what)) return store.dryRun(whole).result;
      return store.update(whole, signal, overtakes);
    }).finally(() => {
      // A check sees images without their digests, so the deploy that follows it may find less.
      if (review?.isCheck === false) onFindings?.(review.findings);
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

/** An update of one service sends back the spec that it has read, in which the API has filled in `Runtime`. */
function intentOf({ TaskTemplate }: ServiceSpec): Intent {
  return TaskTemplate?.Runtime === undefined ? "file" : "edit";
}
