/** A client for one HTTP server behind the proxy: the engine or the local manager. */
import { Agent, type IncomingMessage, type OutgoingHttpHeaders, request } from "node:http";
import { connect } from "node:net";
import type { Duplex } from "node:stream";
import { type ApiVersion, parseApiVersion } from "../../shared/docker-api.ts";
import { ClusterError, messageOf } from "../../shared/errors.ts";

export type UpstreamAddress =
  | { readonly kind: "unix"; readonly path: string }
  | { readonly kind: "tcp"; readonly host: string; readonly port: number }
  /** A connection for a single request. */
  | { readonly kind: "open"; readonly socket: Duplex };

export interface UpstreamRequest {
  readonly method: string;
  readonly target: string;
  readonly headers: OutgoingHttpHeaders;
  readonly body?: Uint8Array;
  readonly signal: AbortSignal;
}

export interface EnginePing {
  readonly version: ApiVersion;
  readonly builderVersion: string;
  readonly experimental: string;
}

const PING_TIMEOUT_MS = 5_000;
/** How late an engine's upgrade may be noticed. */
const PING_LIFE_MS = 30_000;
const MAX_JSON_BYTES = 64 * 1024 * 1024;

/**
 * Opens a connection for each request, because a server may close a kept one just as it is reused.
 * Does not send `Connection: close`: the server might close before the request's last write, and
 * that error would lose the answer.
 */
class OneRequestAgent extends Agent {
  readonly #connect: () => Duplex;

  constructor(connect: () => Duplex) {
    super({ keepAlive: true, maxSockets: Number.POSITIVE_INFINITY });
    this.#connect = connect;
  }

  override createConnection(): Duplex {
    return this.#connect();
  }

  /** The types say void, but Node reads a boolean. */
  override keepSocketAlive(): boolean {
    return false;
  }
}

export class Upstream {
  readonly #address: UpstreamAddress;
  readonly #what: string;
  readonly #agent: Agent = new OneRequestAgent(() => this.connect());
  #ping: { readonly answer: Promise<EnginePing>; readonly at: number } | undefined;

  constructor(address: UpstreamAddress, what: string) {
    this.#address = address;
    this.#what = what;
  }

  /** Either end may stop sending first. */
  connect(): Duplex {
    const address = this.#address;
    if (address.kind === "open") return address.socket;
    return address.kind === "unix"
      ? connect({ path: address.path, allowHalfOpen: true })
      : connect({ host: address.host, port: address.port, allowHalfOpen: true });
  }

  get place(): { socketPath: string } | { host: string; port: number } | { host: string } {
    const address = this.#address;
    if (address.kind === "unix") return { socketPath: address.path };
    return address.kind === "tcp" ? { host: address.host, port: address.port } : { host: "task" };
  }

  get agent(): Agent {
    return this.#agent;
  }

  failure(error: unknown): ClusterError {
    if (error instanceof ClusterError) return error;
    this.#ping = undefined;
    return new ClusterError("UNAVAILABLE", `${this.#what} does not answer: ${messageOf(error)}`, {
      cause: error,
    });
  }

  /** Resolves with the head; the caller reads or destroys the body. */
  ask(asked: UpstreamRequest): Promise<IncomingMessage> {
    return new Promise((resolve, reject) => {
      const outgoing = request({
        ...this.place,
        agent: this.#agent,
        method: asked.method,
        path: asked.target,
        headers: asked.headers,
        signal: asked.signal,
      });
      outgoing.once("response", resolve);
      outgoing.once("error", (error) => reject(this.failure(error)));
      outgoing.end(asked.body);
    });
  }

  /** Plain text becomes a message. */
  async json(
    asked: Omit<UpstreamRequest, "headers"> & { readonly headers?: OutgoingHttpHeaders },
  ): Promise<{ readonly status: number; readonly value: unknown }> {
    const response = await this.ask({ headers: {}, ...asked });
    const parts: Buffer[] = [];
    let size = 0;
    try {
      for await (const part of response) {
        size += part.length;
        if (size > MAX_JSON_BYTES) throw new Error(`more than ${MAX_JSON_BYTES} bytes`);
        parts.push(part);
      }
      const text = Buffer.concat(parts).toString();
      const status = response.statusCode ?? 500;
      if (text === "") return { status, value: undefined };
      // Podman answers some calls with "OK".
      const isPlain = response.headers["content-type"]?.startsWith("text/plain") === true;
      return { status, value: isPlain ? { message: text.trim() } : JSON.parse(text) };
    } catch (error) {
      throw this.failure(error);
    }
  }

  ping(now: number): Promise<EnginePing> {
    if (this.#ping === undefined || now - this.#ping.at > PING_LIFE_MS) {
      const answer = this.#askPing();
      const remembered = { answer, at: now };
      this.#ping = remembered;
      answer.catch(() => {
        if (this.#ping === remembered) this.#ping = undefined;
      });
    }
    return this.#ping.answer;
  }

  async #askPing(): Promise<EnginePing> {
    const signal = AbortSignal.timeout(PING_TIMEOUT_MS);
    const response = await this.ask({ method: "GET", target: "/_ping", headers: {}, signal });
    response.resume();
    const header = (name: string): string => {
      const value = response.headers[name];
      return typeof value === "string" ? value : "";
    };
    const version = parseApiVersion(header("api-version"));
    if (version === undefined) {
      throw new ClusterError("UNAVAILABLE", `${this.#what} did not report its API version`);
    }
    return {
      version,
      builderVersion: header("builder-version"),
      experimental: header("docker-experimental") || "false",
    };
  }

  close(): void {
    this.#agent.destroy();
  }
}
