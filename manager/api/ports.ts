/** What the handler of a route gets from the rest of the manager. */

import type { Duplex } from "node:stream";
import type { ApiCaller } from "../../shared/domain/api/api-caller.ts";
import type { PlanReport, WhyReport } from "../../shared/domain/api/plan-report.ts";
import type { Task } from "../../shared/domain/objects.ts";
import type { Indispensable, LossReport, SoleImage } from "../../shared/features/plan/loss.ts";
import type { AddressStatus } from "../../shared/features/sites/floating/address-report.ts";
import type { LogRequest } from "../../shared/node/docker-query.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { Consistency } from "../consistency/consistency-loop.ts";
import type { Consensus, StateImage } from "../raft/consensus.ts";
import type { RaftDetails } from "../raft/options.ts";
import type { Store } from "../store/types.ts";
import type { MemoryOption } from "../task-limit/limit.ts";
import type { ViewReader } from "../topics/duty-views.ts";
import type { CopiedLists } from "../volumes/mounts/lists.ts";
import type { SwarmEvent } from "./event.ts";
import type { ManagerFeature } from "./feature.ts";
import type { LogLine } from "./log-types.ts";
import type { LeaderRequests, Signed } from "./requests.ts";
import type { HandlerOf, JsonAnswer } from "./route.ts";

export interface LogSelector {
  readonly serviceIds: readonly string[];
  readonly taskIds: readonly string[];
}

export interface LogReader {
  /** Reports gaps as `warning`. */
  read(
    selector: LogSelector,
    options: LogRequest,
    signal: AbortSignal,
  ): AsyncIterable<{ readonly lines: readonly LogLine[]; readonly warning?: string }>;
}

export interface EventSource {
  /**
   * Past events from `sinceMs` (undefined: none), then live ones until `untilMs` (undefined: until
   * aborted). Throws UNAVAILABLE without history.
   */
  events(
    range: { readonly sinceMs: Instant | undefined; readonly untilMs: Instant | undefined },
    signal: AbortSignal,
  ): AsyncIterable<SwarmEvent>;
}

/** What a plan is asked. All answers are plain data. */
export type PlanQuestion = {
  /** A limited caller reaches only its own plans, and sees only its stacks there. */
  readonly caller: ApiCaller;
} /** A request of the Docker API, to the plan's own gateway. */ & (
  | {
      readonly kind: "request";
      readonly method: string;
      readonly url: string;
      readonly registryAuth: string | undefined;
      readonly body: Uint8Array;
      /** The nodes' volumes. They come with the plan's first write. */
      readonly lists?: CopiedLists;
    }
  | { readonly kind: "report"; readonly showsValues?: boolean }
  | { readonly kind: "why"; readonly name: string }
  | {
      readonly kind: "loss";
      readonly node: string;
      readonly soleImages?: readonly SoleImage[];
      readonly addresses: readonly AddressStatus[];
    }
);

export type LossQuestion = PlanQuestion & { readonly kind: "loss" };

/** The answers to the questions that a plan accepts. A refusal has its own status and body. */
export interface PlanAnswers {
  request: Awaited<ReturnType<HandlerOf<"GET /skep/v1/plans/:id/docker/*">>>;
  report: JsonAnswer<PlanReport>;
  why: JsonAnswer<WhyReport>;
  loss: JsonAnswer<LossReport>;
}

/** Copies of the cluster, on which changes are tried. */
export interface Plans {
  open(signal: AbortSignal, caller: ApiCaller): Promise<string>;
  ask<Question extends PlanQuestion>(
    id: string,
    question: Question,
  ): Promise<PlanAnswers[Question["kind"]]>;
  close(id: string, caller: ApiCaller): Promise<void>;
  /** Lists the nodes that the cluster can't lose. It opens no plan. */
  indispensable(caller: ApiCaller, soleImages?: readonly SoleImage[]): Indispensable;
}

/** Something for the audit that is no change of the cluster's state. */
export interface AuditNote {
  /** Like `exec`. */
  readonly action: string;
  /** The name of a task, a service or a stack. */
  readonly subject: string;
  /** The service whose stack the note concerns. */
  readonly serviceId?: string;
  /** Why the caller may not do that. It must hold no value of a variable. */
  readonly refusal?: string;
  /** Names the caller of a request that had none, such as a login. */
  readonly caller?: ApiCaller;
}

export interface GatewayPorts extends MemoryOption {
  /** Records a note in the request's name, as soon as there is a quorum. A plan has no audit. */
  readonly audit?: (note: AuditNote) => void;
  readonly store: Store;
  readonly consensus: Consensus;
  readonly features: readonly ManagerFeature[];
  readonly control: LeaderRequests;
  readonly logs: LogReader;
  readonly events: EventSource;
  /** Opens a connection for HTTP requests to a node's skepd. A plan has no nodes. */
  readonly reachNode?: (nodeId: NodeId, signal: AbortSignal) => Promise<Duplex>;
  /** Returns the ids of the only services whose logs the caller may search. Undefined means all. */
  readonly searchedServices?: () => readonly string[] | undefined;
  /** Set for a limited caller. Throws unless it may exec, copy, attach or forward in the task. */
  readonly requireEntry?: (task: Task) => void;
  /** A plan has no views. */
  readonly views?: ViewReader;
  readonly metrics?: () => Promise<string>;
  /** A plan has no plans. */
  readonly plans?: Plans;
  /** A plan has no other managers. */
  readonly consistency?: Consistency;
  /** True if the caller passes the read barrier itself, before each request. */
  readonly passesBarrier?: boolean;
  readonly details: () => RaftDetails;
  readonly image: () => StateImage;
  readonly issuerOf: (rootCertPem: string) => IssuerInfo;
  readonly logger: Logger;
  readonly now: () => Instant;
}

/** The router gives each handler a `control` that writes in the name of the request's caller. */
export type RouterPorts = Omit<GatewayPorts, "control"> & {
  readonly control: LeaderRequests<Signed>;
};

/** As DER. */
export interface IssuerInfo {
  readonly certIssuerSubject: Uint8Array;
  readonly certIssuerPublicKey: Uint8Array;
}
