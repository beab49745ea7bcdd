/** Types and helpers that all answers of the proxy share. */

import type { IncomingMessage, ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import type { TLSSocket } from "node:tls";
import type { AnswerOf, ParameterOf } from "../../../shared/contract/lookup.ts";
import type { NodePage, NodeRoutes } from "../../../shared/contract/node.ts";
import {
  type ApiCaller,
  callerHeaders,
  UNIX_SOCKET,
} from "../../../shared/domain/api/api-caller.ts";
import {
  formatApiVersion,
  MAX_API_VERSION,
  type VersionedPath,
} from "../../../shared/domain/api/docker-api.ts";
import type { Finding } from "../../../shared/domain/api/node-reports.ts";
import type { RouteFacts } from "../../../shared/domain/routes/route-facts.ts";
import type { MountedVolume } from "../../../shared/domain/volumes/mounters-topic.ts";
import type { ProxyAddress } from "../../../shared/node/docker-client/connections.ts";
import type { QueryReader } from "../../../shared/node/docker-query.ts";
import { withTimeout } from "../../../shared/node/with-timeout.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import type { Attachments } from "../../attachments/attachments-loop.ts";
import type { EngineWrites } from "../../engine/writes/engine-writes-driver.ts";
import { endToEnd, forward } from "../../http/forward-driver.ts";
import type { ResponseFor } from "../../http/messages-driver.ts";
import type { EnginePing, Upstream } from "../../http/upstream-driver.ts";
import type { ClusterImages } from "../../images/cluster-images-loop.ts";
import { type NodeLife, swarmHeader } from "../../membership/lifecycle.ts";
import { buildPruneQuery, loweredTarget } from "../lowering.ts";
import type { HostInfo } from "../swarm-info.ts";
import type { BuildWatch } from "./build-watch.ts";
import type { ManagerWrites } from "./manager-writes.ts";
import type { PageGuard } from "./page-guard.ts";

const SETTLE_MS = 3_000;

export interface EngineProxyOptions {
  readonly life: NodeLife;
  /** Undefined where tasks run as processes. */
  readonly engine: ProxyAddress | undefined;
  readonly host: HostInfo;
  readonly networks?: () => NetworkAccess | undefined;
  /** Undefined without a web page on this node. */
  readonly page?: () => NodePage | undefined;
  /** Undefined outside a swarm. */
  readonly images?: () => ClusterImages | undefined;
  /** Undefined without an engine on this machine. */
  readonly engineWrites?: EngineWrites | undefined;
  /** Answers the calls of `skep recover`. */
  readonly recovery?: RecoveryCalls;
  /** The anonymous volumes that services keep on this node. */
  readonly keptVolumes?: () => readonly string[];
  readonly volumeMounters?: Mounters;
  readonly version: string;
  readonly warnings?: () => readonly string[];
  readonly now: () => number;
  readonly logger: Logger;
}

export interface Mounters {
  /** Returns the volumes that a service mounts, or undefined if no manager answers. */
  among(
    names: readonly string[],
    signal: AbortSignal,
  ): Promise<readonly MountedVolume[] | undefined>;
}

/** Each gets a request's body, and resolves with the answer's. */
export type RecoveryCalls = {
  readonly [Call in "survey" | "state" | "folder"]: (
    document: unknown,
    signal: AbortSignal,
  ) => Promise<AnswerOf<`POST /skep/v1/recovery/${Call}`>>;
};

export type ContainerAttachments = Pick<Attachments, "attach" | "overlay" | "look" | "settled">;

/** Waits a moment until the managers know the engine's current containers. */
export async function attachmentsSettled(
  attachments: ContainerAttachments | undefined,
  signal: AbortSignal,
): Promise<void> {
  await attachments?.settled(withTimeout(signal, SETTLE_MS)).catch(() => {
    // The next call reports the error.
  });
}

export interface NetworkAccess {
  /** Absent where containers can't join the cluster's networks. */
  readonly attachments?: ContainerAttachments;
  /** Tells the managers this node's subnets and plugins now. */
  readonly redescribe: () => void;
  readonly doctor: () => Promise<readonly Finding[]>;
}

export interface Exchange {
  readonly incoming: IncomingMessage;
  readonly response: ServerResponse;
  readonly target: VersionedPath;
  readonly query: URLSearchParams;
  /** Is made at its first use, because it would be a quarter of what skepd spends on a write. */
  readonly signal: AbortSignal;
}

/** An exchange on one of Skep's own routes, with the query and the answer of the contract. */
export interface ExchangeOf<Name extends keyof NodeRoutes> extends Omit<Exchange, "query"> {
  readonly response: ResponseFor<AnswerOf<Name>>;
  readonly query: QueryReader<ParameterOf<Name>>;
}

interface Declaration<Method, Path extends string, Given> extends Omit<RouteFacts, "method"> {
  readonly method: Method;
  readonly path: Path;
  readonly handler: (parts: ProxyParts, exchange: Given) => Promise<void>;
  /** True if the request is held while the node's manager starts. */
  readonly waitsForManager?: true;
}

type SkepRoute<Name = keyof NodeRoutes> = Name extends `${infer Method} ${infer Path}`
  ? Declaration<Method, Path, ExchangeOf<Name & keyof NodeRoutes>>
  : never;

/** Docker's routes, the probes, and the route that only passes requests on to a node. */
type OtherPath =
  | `/${"_ping" | "healthz" | "info" | "readyz" | "version"}`
  | `/${"distribution" | "swarm"}/${string}`
  | "/skep/v1/migration/nodes/:id/*";

/** A route that skepd answers by itself. */
export type NodeRoute = SkepRoute | Declaration<RouteFacts["method"], OtherPath, Exchange>;

export interface ProxyParts extends EngineProxyOptions {
  readonly engineUpstream: Upstream | undefined;
  /** Throws UNAVAILABLE when no manager answers. Each request needs `callerHeaders`. */
  readonly manager: () => Upstream;
  /** Takes the small writes for `manager`. */
  readonly writes: ManagerWrites | undefined;
  /** Like `manager`, of the manager's live thread. */
  readonly live: () => Upstream;
  readonly builds: BuildWatch;
  readonly closed: AbortSignal;
  readonly refusePages: PageGuard;
  /** Who makes this request. It is nobody until the server's `ChooseApi` has named one. */
  readonly caller: ApiCaller;
  /** True if the caller has a login with the role admin. */
  readonly isAdmin?: boolean;
  /** False for calls that came from a manager: their container is on this node. */
  readonly reachesTasks: boolean;
}

/** A request for an upgrade, with its connection. */
export interface Upgrade {
  readonly incoming: IncomingMessage;
  readonly target: VersionedPath;
  readonly socket: Duplex;
  readonly head: Buffer;
}

/** Answers the requests that the proxy has admitted. */
export interface Api {
  readonly parts: ProxyParts;
  readonly answer: (parts: ProxyParts, exchange: Exchange) => Promise<void>;
  /** Resolves with false for a call that takes no upgrade, and `answer` then gets it. */
  readonly upgrade: (parts: ProxyParts, upgrade: Upgrade) => Promise<boolean>;
}

/** Chooses what answers one request, or rejects to refuse it. */
export type ChooseApi = (incoming: IncomingMessage, whole: Api) => Api | Promise<Api>;

export const NO_ENGINE: string =
  "no container engine on this node: its tasks run as processes of the host " +
  "(start skepd with --engine unix:///var/run/docker.sock to use one)";

/** For the sockets that only root can open, and the port whose clients `--tlsverify` has checked. */
export const chooseAdminApi: ChooseApi = ({ socket }, whole) => {
  const certified = [(socket as Partial<TLSSocket>).getPeerCertificate?.()?.subject?.CN].flat()[0];
  const name = certified ?? socket.remoteAddress ?? UNIX_SOCKET;
  const from = socket.remoteAddress ?? whole.parts.host.hostname;
  return { ...whole, parts: { ...whole.parts, caller: { kind: "admin", name, from } } };
};

/** Keeps the path, since the manager speaks every API version. */
export async function toManager(
  parts: ProxyParts,
  exchange: Exchange,
  body?: Uint8Array,
): Promise<void> {
  const { incoming, response } = exchange;
  const manager = parts.manager();
  const headers = callerHeaders(parts.caller);
  if (await parts.writes?.pass(incoming, response, { body, headers })) return;
  await forward(incoming, response, manager, incoming.url ?? "/", {
    ...(body !== undefined && { body }),
    headers,
    signal: exchange.signal,
  });
}

/**
 * Passes the request on with another body, and returns the answer for the caller to add to.
 * @param images those of the request that a limited caller may run
 */
export function askManager(
  parts: ProxyParts,
  manager: Upstream,
  { incoming, signal }: Exchange,
  body: Uint8Array,
  images: readonly string[] = [],
): ReturnType<Upstream["json"]> {
  const headers = {
    ...endToEnd(incoming),
    ...callerHeaders({ ...parts.caller, ...(images.length > 0 && { images }) }),
    "content-length": body.length,
  };
  return manager.json({ method: "POST", target: incoming.url ?? "/", headers, body, signal });
}

export function engineTarget(
  { incoming, target, query }: Pick<Exchange, "incoming" | "target" | "query">,
  ping: EnginePing,
): string {
  const isBuildPrune = incoming.method === "POST" && target.path === "/build/prune";
  const lowered = isBuildPrune ? buildPruneQuery(ping.version, query) : undefined;
  return loweredTarget(target.version, target.path, lowered ?? target.query, ping.version);
}

export async function engineOf(
  parts: ProxyParts,
): Promise<{ readonly engine: Upstream; readonly ping: EnginePing }> {
  const engine = parts.engineUpstream;
  if (engine === undefined)
    throw new ClusterError("UNAVAILABLE", NO_ENGINE, { reason: { kind: "no-engine" } });
  return { engine, ping: await engine.ping(parts.now()) };
}

/** Sets headers that describe this daemon. */
export function announce(
  response: ServerResponse,
  parts: ProxyParts,
  ping: EnginePing | undefined,
): void {
  response.setHeader("Api-Version", formatApiVersion(MAX_API_VERSION));
  response.setHeader("Docker-Experimental", ping?.experimental ?? "false");
  response.setHeader("Ostype", "linux");
  response.setHeader("Server", `Skep/${parts.version} (linux)`);
  if (ping !== undefined && ping.builderVersion !== "") {
    response.setHeader("Builder-Version", ping.builderVersion);
  }
  response.setHeader("Swarm", swarmHeader(parts.life.status()));
}
