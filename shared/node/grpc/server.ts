/**
 * A gRPC server over a TlsListener. It replaces grpc-js' server, which reads a request before it
 * authorizes the caller, and takes 100 MB for half a megabyte in one-byte frames.
 */
import {
  createServer,
  type Http2Server,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from "node:http2";
import type { Caller } from "../../domain/api/caller.ts";
import { checkProtocol } from "../../domain/version.ts";
import { ClusterError } from "../../util/errors.ts";
import { formatHostPort } from "../../util/host-port.ts";
import { RepeatedWarning } from "../../util/repeated-warning.ts";
import { originOf } from "../listener/peer-address.ts";
import { SharedSlots } from "../listener/shared-slots.ts";
import { Tickets } from "../listener/tickets.ts";
import {
  type TlsConnection,
  TlsListener,
  type TlsListenerOptions,
} from "../listener/tls-listener.ts";
import type { TlsIdentity } from "../tls.ts";
import { CALLER_LIMITS, type CallerKind, kindOf } from "./caller-limits.ts";
import { MAX_MESSAGE_BYTES } from "./channel.ts";
import { MessageReader, RequestMemory } from "./message-reader.ts";
import { ServedMethods, type ServedMethodsOptions } from "./served-methods.ts";
import { refuseCall, ServerCall } from "./server-call.ts";
import { ServerConnection } from "./server-connection.ts";
import { versionsIn } from "./status.ts";
import { UnreadMemory } from "./unread-memory.ts";
import { WideWindow } from "./wide-window.ts";

export type { CallContext } from "./served-methods.ts";

/**
 * Called before a request is read and again before it is served.
 * @param caller as the certificate says
 */
export type Authorize = (path: string, caller: Caller) => ClusterError | undefined;

export interface GrpcServerOptions extends ServedMethodsOptions {
  readonly identity: TlsIdentity;
  readonly authorize: Authorize;
  /** Sees each call first, with the release that the caller claims to run. Throws to refuse it. */
  readonly admit?: (path: string, caller: Caller, skepVersion: string) => void;
  /** Returns the current role; default: the certificate's. */
  readonly identify?: (caller: Caller) => Caller;
  /** Default: MAX_MESSAGE_BYTES. */
  readonly maxRequestBytes?: (path: string) => number;
  readonly keepaliveMs?: number;
}

const KEEPALIVE_MS = 10_000;
/** The period grows with the connections, because a ping costs as much as a heartbeat. */
const MAX_PINGS_A_SECOND = 100;
const MAX_HEADERS = 32;
/** One of the running calls may have changed the role. */
const ROLE_CHANGE_GRACE_MS = 1_000;

/** Per caller; all strangers count as one. */
interface Share {
  readonly places: SharedSlots<ServerConnection>;
  readonly memory: RequestMemory;
  readonly unread: UnreadMemory;
}

/**
 * Admits everyone: new machines need a certificate, and removed nodes must learn that they were
 * removed.
 */
export function openGrpcPort(
  address: string,
  options: Pick<
    TlsListenerOptions,
    "identity" | "onConnection" | "onTicket" | "logger" | "expects"
  >,
): Promise<TlsListener> {
  const colon = address.lastIndexOf(":");
  const host = address.slice(0, colon).replace(/^\[|\]$/g, "");
  const port = Number(address.slice(colon + 1));
  return TlsListener.open({ ...options, host, port, alpn: ["h2"], admit: () => undefined });
}

export class GrpcServer extends ServedMethods {
  /** With a ticket, a call's handler lets its caller open a further connection to the port. */
  readonly tickets: Tickets = new Tickets();
  readonly #options: GrpcServerOptions;
  readonly #http = new Map<CallerKind, Http2Server>();
  readonly #shares = new Map<string, Share>();
  readonly #connections = new Set<ServerConnection>();
  readonly #refusals: RepeatedWarning;
  #listener: TlsListener | undefined;
  #stopping = false;

  constructor(options: GrpcServerOptions) {
    super(options);
    this.#options = options;
    this.#refusals = new RepeatedWarning(options.log, Date.now, "refused a call");
  }

  /** Returns the port. */
  async listen(address: string): Promise<number> {
    const { identity, log: logger } = this.#options;
    const onConnection = (connection: TlsConnection): void => this.serve(connection);
    const onTicket = this.tickets.redeem.bind(this.tickets);
    this.#listener = await openGrpcPort(address, { identity, logger, onConnection, onTicket });
    return this.#listener.port;
  }

  serve(client: TlsConnection): void {
    if (this.#stopping) {
      client.socket.destroy();
      return;
    }
    const kind = kindOf(this.#identify(client));
    const limits = CALLER_LIMITS[kind];
    const connection = new ServerConnection({
      ...{ http: this.#httpFor(kind), client, kind, limits },
      keepaliveMs: this.#keepaliveMs,
    });
    this.#connections.add(connection);
    connection.session.once("close", () => this.#connections.delete(connection));
    const { memory, unread } = this.#enter(connection);
    const window = new WideWindow(connection.session, unread, () => {
      const why = `the caller has sent more than ${limits.unreadBytes} bytes ahead`;
      this.#tell(client, "", new ClusterError("RESOURCE_EXHAUSTED", why));
      connection.destroy();
    });
    connection.session.on("stream", (http, headers) => {
      window.add(http);
      this.#onCall(connection, { memory, widenWindow: window.widen }, http, headers);
    });
  }

  readonly #keepaliveMs = (): number =>
    this.#options.keepaliveMs ??
    Math.max(KEEPALIVE_MS, Math.ceil(this.#connections.size / MAX_PINGS_A_SECOND) * 1_000);

  /** Ends calls that roles no longer allow, and makes their callers reconnect. */
  recheck(): void {
    for (const connection of this.#connections) {
      if (kindOf(this.#identify(connection.client)) === connection.kind) continue;
      for (const [call, path] of connection.streams) {
        const refusal = this.#options.authorize(path, connection.client.caller);
        if (refusal !== undefined) call.fail(refusal);
      }
      connection.end(ROLE_CHANGE_GRACE_MS);
    }
  }

  /** Makes peers use current certificates; running calls get `graceMs`. */
  reconnectPeers(graceMs: number): void {
    for (const connection of this.#connections) connection.end(graceMs);
  }

  async stop(graceMs: number): Promise<void> {
    this.#stopping = true;
    this.#listener?.stopAccepting();
    const closed = [...this.#connections].map(
      ({ session }) => new Promise<void>((resolve) => session.once("close", resolve)),
    );
    this.reconnectPeers(graceMs);
    await Promise.all(closed);
    await this.#listener?.close();
  }

  #onCall(
    { client, track, sendWindow }: ServerConnection,
    { memory, widenWindow }: { readonly memory: RequestMemory; readonly widenWindow: () => void },
    http: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
  ): void {
    const path = headers[":path"] ?? "";
    const { from } = client;
    const peer = formatHostPort(from);
    try {
      const { protocol, skepVersion } = versionsIn(headers);
      this.#options.admit?.(path, client.caller, skepVersion);
      checkProtocol(protocol, skepVersion);
      this.#authorize(path, client);
      const { method, begin } = this.methodAt(path);
      const { maxRequestBytes = () => MAX_MESSAGE_BYTES } = this.#options;
      const unary = !method.requestStream && !method.responseStream;
      const call = new ServerCall<object, object>(http, {
        peer,
        sendWindow,
        reader: new MessageReader({ maxBytes: maxRequestBytes(path), memory, holds: unary }),
        decode: method.requestDeserialize,
        encode: method.responseSerialize,
        onBadRequest: (why) => this.#tell(client, path, why),
      });
      if (!unary) track(call, path);
      begin(call, () => {
        this.#authorize(path, client);
        const [caller, certified] = [this.#identify(client), client.caller];
        return { caller, certified, peer, from, skepVersion, widenWindow };
      });
    } catch (error) {
      const why = this.explain(path, error);
      this.#tell(client, path, why);
      refuseCall(http, why);
    }
  }

  #authorize(path: string, { caller, isOutOfDate }: TlsConnection): void {
    const refusal = this.#options.authorize(path, caller);
    if (refusal === undefined) return;
    if (isOutOfDate !== true) throw refusal;
    // A node that is denied removes its containers, and the fault may be this machine's clock.
    const time = new Date().toISOString();
    throw new ClusterError("UNAVAILABLE", `the caller's certificate is not valid at ${time}`);
  }

  #tell(client: TlsConnection, path: string, { code, message }: ClusterError): void {
    const { caller, from, isOutOfDate } = client;
    // A retry will succeed.
    if (code === "UNAVAILABLE" && isOutOfDate !== true) return;
    const node = caller.kind === "node" ? caller.nodeId : undefined;
    const fields = { node, from: from.host, path: path.slice(0, 100), reason: message };
    this.#refusals.warn(`${code} ${node ?? from.host}`, fields);
  }

  #identify({ caller }: TlsConnection): Caller {
    return this.#options.identify?.(caller) ?? caller;
  }

  /** Above the limit, the caller's oldest connection closes. */
  #enter(connection: ServerConnection): Share {
    const { kind, client } = connection;
    const { caller } = client;
    const known = kind !== "stranger" && caller.kind === "node";
    const key = known ? `${kind} ${caller.nodeId}` : kind;
    const origin = known ? key : originOf(client.from);
    const { connections, requestBytes, unreadBytes } = CALLER_LIMITS[kind];
    const share = this.#shares.getOrInsertComputed(key, () => ({
      places: new SharedSlots(connections),
      memory: new RequestMemory(requestBytes),
      unread: new UnreadMemory(unreadBytes),
    }));
    connection.session.once("close", () => {
      share.places.giveBack(origin, connection);
      if (share.places.taken === 0) this.#shares.delete(key);
    });
    share.places.take(origin, connection)?.destroy();
    return share;
  }

  #httpFor(kind: CallerKind): Http2Server {
    const existing = this.#http.get(kind);
    if (existing !== undefined) return existing;
    const { streams, headerBytes } = CALLER_LIMITS[kind];
    const http = createServer({
      maxHeaderListPairs: MAX_HEADERS,
      // Node's limit also counts sent data, so a slow agent would lose its assignments.
      maxSessionMemory: Number.MAX_SAFE_INTEGER,
      settings: { maxConcurrentStreams: streams, maxHeaderListSize: headerBytes },
    });
    this.#http.set(kind, http);
    return http;
  }
}
