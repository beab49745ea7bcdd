/** Says where a server of the Docker API listens, and opens connections to it. */
import { Agent, type RequestOptions } from "node:http";
import type { Duplex } from "node:stream";
import type { ConnectionOptions } from "node:tls";
import { connect } from "../owned/net.ts";

export type SocketAddress =
  | { readonly kind: "unix"; readonly path: string }
  | { readonly kind: "tcp"; readonly host: string; readonly port: number };

export type ProxyAddress =
  | SocketAddress
  /** The connection exists already, and serves a single request. */
  | { readonly kind: "open"; readonly socket: Duplex };

export type ApiAddress =
  | SocketAddress
  | {
      readonly kind: "tls";
      readonly host: string;
      readonly port: number;
      readonly tls: ConnectionOptions;
    }
  | DialAddress;

/** The caller opens each connection, for example through an ssh tunnel. */
type DialAddress = { readonly kind: "dial"; readonly dial: () => Promise<Duplex> };

/**
 * How a client uses its connections. README.md says who needs which.
 *
 * - `single`: each request opens a connection, and sends `Connection: close`.
 * - `proxy`: each request opens a connection, on which either end may stop sending first.
 * - `kept`: idle connections serve later requests.
 * - `reused`: likewise, but no request is repeated. The server must never close an idle connection.
 * - `dialed`: likewise, and only a GET is repeated.
 */
export type ConnectionUse =
  | { readonly connections?: "single"; readonly address: ApiAddress }
  | { readonly connections: "proxy"; readonly address: ProxyAddress }
  | { readonly connections: "kept" | "reused"; readonly address: SocketAddress }
  | { readonly connections: "dialed"; readonly address: DialAddress };

const MAX_IDLE_CONNECTIONS = 16;
/** The client closes a `reused` connection after this time without a request. */
const IDLE_MS = 10_000;

/** Returns the options that tell Node where to connect, and which `Host` to send. */
export function requestOptionsOf(address: ConnectionUse["address"]): RequestOptions {
  switch (address.kind) {
    case "unix":
      return { socketPath: address.path };
    case "tcp":
      return { host: address.host, port: address.port };
    case "tls":
      return { host: address.host, port: address.port, ...address.tls };
    case "open":
      return { host: "task" };
    case "dial":
      return {};
  }
}

/** Returns false where Node's own agent for a single request will do. */
export function agentFor(use: ConnectionUse): Agent | false {
  if (use.connections === "kept") {
    return new Agent({ keepAlive: true, maxFreeSockets: MAX_IDLE_CONNECTIONS });
  }
  if (use.connections === "reused") return new Agent({ keepAlive: true, timeout: IDLE_MS });
  if (use.connections === "proxy") return new ProxyAgent(use.address);
  if (use.connections === "dialed") return new DialingAgent(use.address.dial, true);
  return singleAgentFor(use.address);
}

export function singleAgentFor(address: ConnectionUse["address"]): Agent | false {
  return address.kind === "dial" ? new DialingAgent(address.dial, false) : false;
}

function connectHalfOpen(address: ProxyAddress): Duplex {
  if (address.kind === "open") return address.socket;
  return address.kind === "unix"
    ? connect({ path: address.path, allowHalfOpen: true })
    : connect({ host: address.host, port: address.port, allowHalfOpen: true });
}

/**
 * Opens a connection for each request, because a server may close a kept one just as it is reused.
 * The agent does not send `Connection: close`: the server might then close before the request's
 * last write, and that write's error would lose the answer.
 */
class ProxyAgent extends Agent {
  readonly #address: ProxyAddress;

  constructor(address: ProxyAddress) {
    super({ keepAlive: true, maxSockets: Number.POSITIVE_INFINITY });
    this.#address = address;
  }

  override createConnection(): Duplex {
    return connectHalfOpen(this.#address);
  }

  /**
   * Returns false, so that Node closes the socket. The types say void, but Node reads a boolean.
   */
  override keepSocketAlive(): boolean {
    return false;
  }
}

class DialingAgent extends Agent {
  readonly #dial: () => Promise<Duplex>;

  constructor(dial: () => Promise<Duplex>, keepAlive: boolean) {
    super({ keepAlive });
    this.#dial = dial;
  }

  override createConnection(
    _options: RequestOptions,
    done: (error: Error | null, socket: Duplex) => void,
  ): undefined {
    this.#dial().then(
      (socket) => done(null, socket),
      // Node expects no socket beside an error, although its types do.
      (error: Error) => done(error, undefined as never),
    );
  }
}
