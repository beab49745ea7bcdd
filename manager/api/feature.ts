/**
 * What a feature's folder may add to a manager. All parts are optional. features.ts lists the
 * features, and docs/design/architecture.md has an example.
 */

import type { ApiCaller } from "../../shared/domain/api/api-caller.ts";
import type { WhyReport } from "../../shared/domain/api/plan-report.ts";
import type { Label } from "../../shared/domain/labels/service-labels.ts";
import type { Secret, Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec, SwarmSpec } from "../../shared/domain/spec.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { ServiceId } from "../../shared/util/ids.ts";
import type { MetricFamily } from "../../shared/util/metrics.ts";
import type { Rng } from "../../shared/util/rng.ts";
import type { Check } from "../checks/finding.ts";
import type { ChangeRule } from "../judge/change.ts";
import type { Consensus } from "../raft/consensus.ts";
import type { DutyOptions } from "../store/duty.ts";
import type { Change, ReadTx, Store, WriteTx } from "../store/types.ts";
import type { DutyViews, ViewReader } from "../topics/duty-views.ts";
import type { LeaderTopics } from "../topics/leader-topic.ts";
import type { UsageReader } from "../topics/usage-reader.ts";
import type { ClusterAction, ServiceAction } from "./action.ts";
import type { EventAttributes, FeatureEvent } from "./event.ts";
import type { GatewayPorts } from "./ports.ts";
import type { ProblemSource } from "./problem-source.ts";
import type { LeaderRequests } from "./requests.ts";
import type { ApiAnswer, ApiRequest, Route } from "./route.ts";

export interface ManagerFeature {
  /** The manager validates these labels, and the feature reads them with `labelOf`. */
  readonly labels?: readonly Label[];
  /**
   * Gets a client's spec before the checks, and returns the spec to store. An earlier spec of the
   * service comes back as it is. `stored` is the service's spec before the request.
   */
  readonly complete?: (spec: ServiceSpec, stored: ServiceSpec | undefined) => ServiceSpec;
  /**
   * For a field that the feature decides in place of clients. Gets a client's spec for a stored
   * service, and returns undefined to leave it as it is.
   */
  readonly overrule?: (spec: ServiceSpec, stored: Service) => Overruled | undefined;
  /** Runs for every request that gives a service a spec, also for an earlier one of its specs. */
  readonly check?: ServiceCheck;
  /** Returns warnings for a service whose spec a stack's deploy leaves as it is, but not its secrets. */
  readonly checkUnchanged?: (tx: ReadTx, service: Service) => readonly string[];
  /** Returns warnings when a client takes a single service back to an earlier spec. */
  readonly checkRollback?: (tx: ReadTx, spec: ServiceSpec, stored: Service) => readonly string[];
  /** These ask about a harmful change, or refuse it, whichever route it takes (../judge/README.md). */
  readonly rules?: readonly ChangeRule[];
  /**
   * Gets the service that a client's create or update is about to store, and returns the service
   * to store. It throws a ClusterError to refuse the request.
   */
  readonly admit?: (tx: ReadTx, write: ServiceWrite) => Service;
  /** Runs when a client's create or update is stored, for warnings that only nodes can give. */
  readonly checkWritten?: WrittenCheck;
  /**
   * Runs in the transaction of a stack's deploy, after all its services have their specs. It gets
   * the unchanged services too, and returns those services that it has given another spec.
   */
  readonly afterDeploy?: (
    tx: WriteTx,
    services: readonly ServiceId[],
    now: Instant,
  ) => readonly ServiceId[];
  /** Ends a stack's deploy. Gets the services that the request lists, and returns those that it starts. */
  readonly startDeployed?: (
    tx: WriteTx,
    services: readonly ServiceId[],
    now: Instant,
  ) => readonly ServiceId[];
  /** Runs in the transaction that removes a service, while the store still has it. */
  readonly beforeRemove?: (tx: WriteTx, service: Service) => void;
  /** Throws a ClusterError to refuse a secret's first or next data, or its removal. */
  readonly checkSecret?: (tx: ReadTx, write: SecretWrite) => void;
  /** Throws a ClusterError to refuse a client's update of the cluster's spec. */
  readonly checkCluster?: (tx: ReadTx, spec: SwarmSpec, stored: SwarmSpec) => void;
  /** Writes what follows from a client's update of the cluster's spec. It may refuse that too. */
  readonly followCluster?: (
    tx: WriteTx,
    spec: SwarmSpec,
    stored: SwarmSpec,
    views: ViewReader,
  ) => void;
  /** These find the feature's problems and notices for `skep status` (../checks/README.md). */
  readonly problemChecks?: readonly Check[];
  /** Starts when this manager begins to lead, and in each plan. It runs until the signal aborts. */
  readonly duty?: (ports: DutyPorts, signal: AbortSignal) => void;
  /** Like `duty`, but never in a plan. It may talk to nodes and to servers outside the cluster. */
  readonly actingDuty?: (ports: ActingPorts, signal: AbortSignal) => void;
  /** Runs on every manager until it stops, also without a quorum. It never runs in a plan. */
  readonly standingDuty?: (ports: StandingPorts, signal: AbortSignal) => void;
  /** Any manager answers these routes. A route that writes asks the leader for an action. */
  readonly routes?: readonly Route[];
  /**
   * Runs around the handler of every route, the first feature outermost. It throws a ClusterError
   * to refuse the request, and may give the handler other ports.
   */
  readonly aroundRequest?: (
    route: Route,
    request: ApiRequest,
    ports: GatewayPorts,
    next: (ports: GatewayPorts) => Promise<ApiAnswer>,
  ) => Promise<ApiAnswer>;
  /**
   * Runs on the leader, in the transaction of each write that a client has asked for, the first
   * feature outermost. It throws a ClusterError to refuse, and may give `write` another view.
   */
  readonly aroundWrite?: <R>(tx: WriteTx, asked: ClientWrite, write: (tx: WriteTx) => R) => R;
  /** Returns what the feature adds to an answer of `skep why`. Any manager calls it. */
  readonly explain?: (
    subject: Pick<WhyReport, "Kind" | "Name">,
    ports: GatewayPorts,
    signal: AbortSignal,
  ) => Promise<Partial<WhyReport>>;
  /** The leader runs these for `POST /skep/v1/services/NAME/ACTION`. */
  readonly serviceActions?: Readonly<Record<string, ServiceAction>>;
  /** The leader runs these when a route calls `control.actOnCluster`. */
  readonly clusterActions?: Readonly<Record<string, ClusterAction>>;
  /** The names of cluster actions that only read, and must answer while a write hangs. */
  readonly unqueuedActions?: readonly string[];
  /** Returns attributes for the event of a service's update. */
  readonly serviceEvent?: (before: Service, after: Service) => EventAttributes;
  /** Returns the event of a change to a kind of object that Docker does not have. */
  readonly event?: (change: Change) => FeatureEvent | undefined;
  /** Each manager calls this once, so the result may keep counters. */
  readonly metrics?: () => FeatureMetrics;
}

/**
 * Throws a ClusterError to refuse an invalid spec. A check that is newer than a release must accept what `stored`
 * has already, or that service could not be changed any more.
 *
 * @param stored the service before the request; undefined for a new one
 * @returns warnings, which the docker CLI and `skep` print after a create or an update
 */
export type ServiceCheck = (
  tx: ReadTx,
  spec: ServiceSpec,
  stored: Service | undefined,
  now: Instant,
  views: ViewReader,
) => readonly string[];

/** The client waits for the warnings, so the check must take a few seconds at most. */
export type WrittenCheck = (
  ports: { readonly store: Store; readonly views: ViewReader },
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
  signal: AbortSignal,
) => Promise<readonly string[]>;

export interface Overruled {
  readonly spec: ServiceSpec;
  /** These say what the client has asked for in vain. */
  readonly warnings: readonly string[];
}

export interface ClientWrite {
  readonly call: "create" | "update" | "remove" | "service-action" | "cluster-action";
  /** The kind of object, or the name of the action. */
  readonly name: string;
  /** The id of the object, or the `subject` of a cluster action. */
  readonly subject: string;
  /** The parsed JSON of a create or an update. It may have a secret's data. */
  readonly document?: unknown;
  /** Those of a cluster action. */
  readonly argumentsJson?: Uint8Array;
  readonly caller: ApiCaller;
  /** The name that histories show. */
  readonly client?: string | undefined;
  readonly now: Instant;
  readonly newId: () => string;
}

export interface ServiceWrite {
  readonly service: Service;
  /** The service before the request; undefined for a new one. */
  readonly stored: Service | undefined;
  /** True if the client asked for the previous spec. */
  readonly isRollback: boolean;
  readonly now: Instant;
  /** Set if this transaction gives a whole stack its specs, so that no later call belongs to it. */
  readonly stack?: "deploy" | "rollback";
}

export type SecretWrite =
  | { readonly kind: "remove"; readonly stored: Secret }
  | {
      /** A deploy may change the secret's services later, and `skep secret set` does not. */
      readonly kind: "set" | "deploy";
      readonly stored: Secret;
      readonly data: Uint8Array;
      readonly now: Instant;
    };

export interface DutyPorts extends DutyOptions {
  readonly rng: Rng;
  readonly usage: UsageReader;
}

export interface ActingPorts extends DutyPorts {
  readonly topics: LeaderTopics;
  readonly views: DutyViews;
}

export interface StandingPorts extends DutyOptions {
  readonly consensus: Consensus;
  readonly control: LeaderRequests;
  readonly rng: Rng;
  readonly views: DutyViews;
  readonly problems: ProblemSource;
  readonly stateDir: string;
}

export interface FeatureMetrics {
  /** Only the leader's gets the store's changes, so that sums over managers are right. */
  record?(change: Change): void;
  /** Runs at each scrape. */
  families(tx: ReadTx, isLeader: boolean, now: Instant, views: ViewReader): readonly MetricFamily[];
}

export function labelsOf(features: readonly ManagerFeature[]): readonly Label[] {
  return features.flatMap(({ labels = [] }) => labels);
}

/** The caller has just started the dispatcher, which gave it `topics`. */
export function startActing(
  ports: Omit<ActingPorts, "topics"> & { readonly features: readonly ManagerFeature[] },
  topics: LeaderTopics | undefined,
  signal: AbortSignal,
): void {
  if (topics === undefined) return;
  for (const { actingDuty } of ports.features) actingDuty?.({ ...ports, topics }, signal);
}

/** Call it before `completeSpec`. */
export function overruleSpec(
  features: readonly ManagerFeature[],
  spec: ServiceSpec,
  stored: Service | undefined,
): Overruled {
  let result: Overruled = { spec, warnings: [] };
  for (const { overrule } of features) {
    const next = stored && overrule?.(result.spec, stored);
    if (next) result = { spec: next.spec, warnings: [...result.warnings, ...next.warnings] };
  }
  return result;
}

/** Returns the spec to store for a client's spec. Compare only such specs with stored ones. */
export function completeSpec(
  features: readonly ManagerFeature[],
  spec: ServiceSpec,
  stored: ServiceSpec | undefined,
): ServiceSpec {
  return features.reduce((next, { complete }) => complete?.(next, stored) ?? next, spec);
}
