/** An HTTP client for skepd's Docker API, over its unix socket or TCP. */
import type { IncomingMessage, RequestOptions } from "node:http";
import { request as httpRequest } from "node:http";
import { request as httpsRequest } from "node:https";
import { type Duplex, Readable } from "node:stream";
import { text as readText } from "node:stream/consumers";
import type { ConnectionOptions } from "node:tls";
import { errorMessageIn } from "../shared/docker-api.ts";
import { LEAVE_WARNING, SWARM_TEXTS } from "../shared/swarm-errors.ts";
import { CliError, EXIT, type ExitCode } from "./exit.ts";
import { connectOverSsh } from "./ssh-tunnel.ts";

export type CreateConnection = NonNullable<RequestOptions["createConnection"]>;

export interface ApiTarget {
  /** As the user wrote it. */
  readonly name: string;
  readonly send: typeof httpRequest;
  readonly options: RequestOptions;
}

/** Parses unix:///PATH, tcp://HOST:PORT or ssh://HOST/PATH. */
export function targetFrom(name: string, tls?: ConnectionOptions): ApiTarget {
  const [, socketPath] = /^unix:\/\/(\/.+)$/.exec(name) ?? [];
  if (socketPath !== undefined) return { name, send: httpRequest, options: { socketPath } };
  const ssh = /^ssh:\/\/((?:[^@/\s]+@)?[^-@:/\s][^@:/\s]*)(?::(\d+))?(\/.+)$/.exec(name);
  if (ssh !== null) {
    const [, host = "", port, socketPath = ""] = ssh;
    const createConnection = connectOverSsh({ host, port, socketPath });
    // An agent would connect by itself.
    return { name, send: httpRequest, options: { createConnection, agent: undefined } };
  }
  const [, host, port] = /^tcp:\/\/(\[[^\]]+\]|[^:/]+):(\d+)$/.exec(name) ?? [];
  if (host === undefined) {
    throw new CliError(
      EXIT.usage,
      `host: invalid value "${name}": expected unix:///PATH, tcp://HOST:PORT or ssh://[USER@]HOST`,
    );
  }
  const options = { hostname: host.replace(/[[\]]/g, ""), port: Number(port), ...tls };
  return { name, send: tls === undefined ? httpRequest : httpsRequest, options };
}

export interface CallOptions {
  readonly method?: "GET" | "POST" | "DELETE" | "PUT";
  readonly query?: Readonly<Record<string, string | number | boolean | undefined>>;
  /** A stream is sent as it is, other values as JSON. */
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
  /** For `call`, if the answer may take longer than usual. */
  readonly timeoutMs?: number;
}

/** Longest silence before a request fails; streams have no limit. */
const ANSWER_TIMEOUT_MS = 60_000;
const UPLOAD_TIMEOUT_MS = 180_000;

export class ApiClient {
  readonly target: ApiTarget;

  constructor(target: ApiTarget) {
    this.target = target;
  }

  async call<T>(path: string, options: CallOptions = {}): Promise<T> {
    const response = await this.#open(path, options, options.timeoutMs ?? ANSWER_TIMEOUT_MS);
    const text = await readText(response);
    return (isJson(response) && text !== "" ? JSON.parse(text) : text) as T;
  }

  /** Undefined for what does not exist. */
  find<Answer>(path: string): Promise<Answer | undefined> {
    return this.call<Answer>(path).catch((error: unknown) => {
      if (error instanceof CliError && error.exitCode === EXIT.notFound) return undefined;
      throw error;
    });
  }

  /** For endless answers. */
  stream(path: string, options: CallOptions = {}): Promise<IncomingMessage> {
    return this.#open(path, options, 0);
  }

  /** Passes on another client's request. Resolves with any answer, also a refusal. */
  forward(
    path: string,
    request: Pick<IncomingMessage, "headers"> & { method: string; body: Uint8Array },
    signal: AbortSignal,
  ): Promise<IncomingMessage> {
    const { method, body } = request;
    const { host: _host, connection: _connection, ...headers } = request.headers;
    return new Promise((resolve, reject) => {
      const { send, options } = this.target;
      const outgoing = send({ agent: false, ...options, path, method, headers, signal });
      outgoing.on("error", (error) => reject(this.#unreachable(error)));
      outgoing.on("response", resolve);
      outgoing.end(body);
    });
  }

  /** For connections that become byte streams. */
  upgrade(path: string, body: object): Promise<{ readonly socket: Duplex; readonly head: Buffer }> {
    const text = JSON.stringify(body);
    const headers = {
      "Content-Type": "application/json",
      "Content-Length": String(Buffer.byteLength(text)),
      Connection: "Upgrade",
      Upgrade: "tcp",
    };
    return new Promise((resolve, reject) => {
      const { send, options } = this.target;
      const request = send({ agent: false, ...options, path, method: "POST", headers });
      request.on("error", (error) => reject(this.#unreachable(error)));
      request.on("upgrade", (_answer, socket, head) => resolve({ socket, head }));
      request.on("response", (response) => {
        readText(response).then((answer) => reject(refusal(response, answer)), reject);
      });
      request.end(text);
    });
  }

  async #open(
    path: string,
    options: CallOptions,
    answerTimeoutMs: number,
  ): Promise<IncomingMessage> {
    const { method = "GET", body, signal } = options;
    const bytes = body instanceof Readable ? body : undefined;
    const json = body === undefined || bytes !== undefined ? undefined : JSON.stringify(body);
    const timeoutMs = bytes === undefined ? answerTimeoutMs : UPLOAD_TIMEOUT_MS;
    // Don't set Host: over TLS, Node.js checks the certificate against it.
    const headers: Record<string, string> = { ...options.headers };
    if (json !== undefined) {
      headers["Content-Type"] = "application/json";
      headers["Content-Length"] = String(Buffer.byteLength(json));
    }
    if (signal?.aborted === true) throw new CliError(EXIT.interrupted, "interrupted");
    return new Promise((resolve, reject) => {
      const { send, options: target } = this.target;
      const at = path + queryText(options.query);
      // The server may close an idle connection at any time, so each request opens its own.
      const request = send({ agent: false, ...target, path: at, method, headers });
      const abort = (): void => {
        request.destroy(new CliError(EXIT.interrupted, "interrupted"));
      };
      signal?.addEventListener("abort", abort, { once: true });
      request.setTimeout(timeoutMs, () =>
        request.destroy(
          new CliError(
            EXIT.unavailable,
            `${this.target.name}: no answer for ${timeoutMs / 1000} s`,
          ),
        ),
      );
      request.on("error", (error) => reject(this.#unreachable(error)));
      request.on("response", (response) => {
        if ((response.statusCode ?? 500) < 400) return resolve(response);
        readText(response).then((text) => reject(refusal(response, text)), reject);
      });
      if (bytes === undefined) request.end(json);
      else bytes.on("error", (error) => request.destroy(error)).pipe(request);
    });
  }

  #unreachable(error: Error): Error {
    if (error instanceof CliError) return error;
    return new CliError(
      EXIT.unavailable,
      `cannot reach skepd at ${this.target.name}: ${error.message}. Is it running? ` +
        "Name another with -H or SKEP_HOST.",
    );
  }
}

function isJson(response: IncomingMessage): boolean {
  return (response.headers["content-type"] ?? "").startsWith("application/json");
}

function refusal({ statusCode = 500 }: IncomingMessage, text: string): CliError {
  const message = errorMessageIn(text, statusCode);
  return new CliError(exitCodeOf(statusCode, message), message);
}

/** A retry can't fix these. */
const FINAL = [
  SWARM_TEXTS.alreadyInSwarm,
  SWARM_TEXTS.notInSwarm,
  SWARM_TEXTS.leaveLocked,
  LEAVE_WARNING,
];

export function exitCodeOf(status: number, message: string): ExitCode {
  if (status === 404) return EXIT.notFound;
  if (status !== 503 || FINAL.some((text) => message.startsWith(text))) return EXIT.failed;
  return message.startsWith(SWARM_TEXTS.joinTimeout) ? EXIT.notConverged : EXIT.unavailable;
}

function queryText(query: CallOptions["query"]): string {
  const search = new URLSearchParams();
  for (const [name, value] of Object.entries(query ?? {})) {
    if (value !== undefined) search.set(name, String(value));
  }
  const text = search.toString();
  return text === "" ? "" : `?${text}`;
}
