/** A client for one HTTP server behind the proxy: the engine or the local manager. */
import type { IncomingMessage, OutgoingHttpHeaders } from "node:http";
import type { Readable } from "node:stream";
import { type ApiVersion, parseApiVersion } from "../../shared/domain/api/docker-api.ts";
import { readText, statusOf } from "../../shared/node/docker-client/answers.ts";
import type { ProxyAddress } from "../../shared/node/docker-client/connections.ts";
import { DockerClient, type UpgradeAnswer } from "../../shared/node/docker-client/docker-client.ts";
import type { SizeLimit } from "../../shared/node/read-bytes.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";

export interface UpstreamRequest {
  readonly method: string;
  readonly target: string;
  readonly headers: OutgoingHttpHeaders;
  readonly body?: Uint8Array | Readable;
  readonly signal: AbortSignal;
}

export interface JsonAnswer {
  readonly status: number;
  readonly value: unknown;
}

export interface EnginePing {
  readonly version: ApiVersion;
  readonly builderVersion: string;
  readonly experimental: string;
  readonly isPodman: boolean;
}

const PING_TIMEOUT_MS = 5_000;
/** The proxy notices an upgraded engine after this time at the latest. */
const PING_LIFE_MS = 30_000;
const MAX_JSON_BYTES = 64 * 1024 * 1024;
const JSON_LIMIT: SizeLimit = {
  maxBytes: MAX_JSON_BYTES,
  tooLong: () => new Error(`more than ${MAX_JSON_BYTES} bytes`),
};

export function messageIn({ value }: JsonAnswer, otherwise = "cannot parse the response"): string {
  const { message = otherwise } = Object(value);
  return String(message);
}

export class Upstream {
  readonly #client: DockerClient;
  readonly #upgrades: DockerClient;
  readonly #what: string;
  #ping: { readonly answer: Promise<EnginePing>; readonly at: number } | undefined;

  /**
   * @param what names the server in errors, such as "the container engine"
   * @param server with `keepsIdle`, calls share connections, because the server closes no idle one
   */
  constructor(address: ProxyAddress, what: string, server: { readonly keepsIdle?: true } = {}) {
    const failure = (error: Error): ClusterError => this.#failure(error);
    this.#upgrades = new DockerClient({ address, connections: "proxy", failure });
    this.#client =
      server.keepsIdle && address.kind !== "open"
        ? new DockerClient({ address, connections: "reused", failure })
        : this.#upgrades;
    this.#what = what;
  }

  #failure(error: unknown): ClusterError {
    if (error instanceof ClusterError) return error;
    this.#ping = undefined;
    return new ClusterError("UNAVAILABLE", `${this.#what} does not answer: ${messageOf(error)}`, {
      cause: error,
    });
  }

  /** Resolves with the head of any answer. The caller reads or destroys the body. */
  ask({ target, ...request }: UpstreamRequest): Promise<IncomingMessage> {
    return this.#client.send({ ...request, path: target });
  }

  /** Asks for a connection that becomes a byte stream. */
  upgrade({ target, ...request }: UpstreamRequest): Promise<UpgradeAnswer> {
    return this.#upgrades.upgrade({ ...request, path: target });
  }

  /** Reads the answer as JSON. An answer in plain text becomes `{ message }`. */
  async json(
    asked: Omit<UpstreamRequest, "headers"> & { readonly headers?: OutgoingHttpHeaders },
  ): Promise<JsonAnswer> {
    const response = await this.ask({ headers: {}, ...asked });
    try {
      const text = await readText(response, JSON_LIMIT);
      const status = statusOf(response);
      if (text === "") return { status, value: undefined };
      // Podman answers some calls with "OK".
      const isPlain = response.headers["content-type"]?.startsWith("text/plain") === true;
      return { status, value: isPlain ? { message: text.trim() } : JSON.parse(text) };
    } catch (error) {
      throw this.#failure(error);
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
      isPodman: header("libpod-api-version") !== "",
    };
  }

  close(): void {
    this.#client.close();
    this.#upgrades.close();
  }
}
