/**
 * A client of the Docker Engine API. Each stream (events, logs, a pull) has its own connection, so
 * that it can't starve calls. Dockerode manages only 70 requests a second with kept connections,
 * and has four more dependencies.
 */
import { setMaxListeners } from "node:events";
import * as http from "node:http";
import { text } from "node:stream/consumers";
import { ClusterError, messageOf } from "../../shared/errors.ts";
import { TaskRejected } from "../runtime/runtime.ts";
import { type EngineAddress, negotiateApi, parseEngineAddress } from "./address.ts";

/** The engine's refusal of a request. */
export class EngineError extends ClusterError {
  readonly status: number;

  constructor(status: number, message: string) {
    super(status === 404 ? "NOT_FOUND" : "UNKNOWN", message);
    this.status = status;
  }
}

/** Rejects the task if the engine would refuse the request again. */
export function asRejection(error: unknown): unknown {
  const isFinal = error instanceof EngineError && error.status < 500;
  return isFinal ? new TaskRejected(error.message, { cause: error }) : error;
}

/** The system's code for a failed connection, such as ENOENT. */
export function connectionErrorOf(error: unknown): string | undefined {
  const cause = error instanceof ClusterError ? error.cause : undefined;
  return (cause as NodeJS.ErrnoException | undefined)?.code;
}

export interface EngineRequest {
  readonly query?: Readonly<Record<string, string | number | boolean | undefined>>;
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  /** The longest silence; 0 for no limit. */
  readonly timeoutMs?: number;
  /** Statuses for which `call` returns undefined instead of throwing. */
  readonly expected?: readonly number[];
  /** `call` does not use a kept connection. */
  readonly newConnection?: boolean;
}

/** `libpod` is Podman's own API; empty: another engine. */
interface SpokenApi {
  readonly docker: string;
  readonly libpod: string;
}

const CALL_TIMEOUT_MS = 120_000;
const PING_TIMEOUT_MS = 10_000;

export class EngineClient {
  readonly #address: EngineAddress;
  readonly #agent: http.Agent = new http.Agent({ keepAlive: true, maxFreeSockets: 16 });
  #spoken: Promise<SpokenApi> | null = null;

  constructor(address: string) {
    this.#address = parseEngineAddress(address);
  }

  async version(signal: AbortSignal): Promise<string> {
    return (await this.#api(signal)).docker;
  }

  /** Podman's own paths begin with `/libpod/`. */
  async isPodman(signal: AbortSignal): Promise<boolean> {
    return (await this.#api(signal)).libpod !== "";
  }

  #api(signal: AbortSignal): Promise<SpokenApi> {
    this.#spoken ??= this.#negotiate(signal).catch((error: unknown) => {
      this.#spoken = null;
      throw error;
    });
    return this.#spoken;
  }

  async #negotiate(signal: AbortSignal): Promise<SpokenApi> {
    const request = { timeoutMs: PING_TIMEOUT_MS };
    const response = await this.#send("GET", "/_ping", request, signal, this.#agent);
    const status = response.statusCode ?? 0;
    const answer = await this.#read(response, signal);
    if (status !== 200) throw refusal(status, answer);
    const header = (name: string): string | undefined => response.headers[name]?.toString();
    return {
      docker: negotiateApi(header("api-version")),
      libpod: header("libpod-api-version") ?? "",
    };
  }

  /** Returns undefined for an empty answer. */
  async call<T>(
    method: string,
    path: string,
    request: EngineRequest,
    signal: AbortSignal,
  ): Promise<T> {
    const target = await this.#versioned(path, signal);
    const agent = request.newConnection === true ? false : this.#agent;
    const response = await this.#send(method, target, request, signal, agent);
    const answer = await this.#read(response, signal);
    const status = response.statusCode ?? 0;
    if (request.expected?.includes(status)) return undefined as T;
    if (status >= 400) throw refusal(status, answer);
    // Podman answers some calls with an empty line.
    return (answer.trim() === "" ? undefined : JSON.parse(answer)) as T;
  }

  /** The signal ends the stream. */
  async stream(
    method: string,
    path: string,
    request: EngineRequest,
    signal: AbortSignal,
  ): Promise<http.IncomingMessage> {
    const target = await this.#versioned(path, signal);
    const response = await this.#send(method, target, request, signal, false);
    const status = response.statusCode ?? 0;
    if (status < 400) return response;
    throw refusal(status, await this.#read(response, signal));
  }

  close(): void {
    this.#agent.destroy();
  }

  async #versioned(path: string, signal: AbortSignal): Promise<string> {
    const { docker, libpod } = await this.#api(signal);
    return `/v${path.startsWith("/libpod/") ? libpod : docker}${path}`;
  }

  #send(
    method: string,
    path: string,
    request: EngineRequest,
    signal: AbortSignal,
    agent: http.Agent | false,
  ): Promise<http.IncomingMessage> {
    setMaxListeners(0, signal);
    const body = request.body === undefined ? undefined : JSON.stringify(request.body);
    const options: http.RequestOptions = {
      method,
      path: path + encodeQuery(request.query ?? {}),
      agent,
      signal,
      // `outgoing.setTimeout` would not limit the connect: a dead host holds it for minutes.
      timeout: request.timeoutMs ?? CALL_TIMEOUT_MS,
      headers: {
        Host: "engine",
        ...(body !== undefined && { "Content-Type": "application/json" }),
        "Content-Length": Buffer.byteLength(body ?? ""),
        ...request.headers,
      },
      ...(this.#address.kind === "unix"
        ? { socketPath: this.#address.path }
        : { host: this.#address.host, port: this.#address.port }),
    };
    const attempt = (again: boolean): Promise<http.IncomingMessage> =>
      new Promise((resolve, reject) => {
        const outgoing = http.request(options, resolve);
        outgoing.on("timeout", () => {
          const message = `container engine: no answer to ${method} ${path}`;
          outgoing.destroy(new ClusterError("DEADLINE_EXCEEDED", message));
        });
        outgoing.on("error", (error: NodeJS.ErrnoException) => {
          // The engine had closed the idle connection.
          const stale = outgoing.reusedSocket && error.code === "ECONNRESET";
          if (stale && again && !signal.aborted) attempt(false).then(resolve, reject);
          else reject(this.#unreachable(error, signal));
        });
        outgoing.end(body);
      });
    return attempt(true);
  }

  async #read(response: http.IncomingMessage, signal: AbortSignal): Promise<string> {
    try {
      return await text(response);
    } catch (cause) {
      const error = new Error("the connection closed in the middle of a response", { cause });
      throw this.#unreachable(error, signal);
    }
  }

  #unreachable(error: unknown, signal: AbortSignal): unknown {
    if (signal.aborted) return signal.reason;
    if (error instanceof ClusterError) return error;
    this.#spoken = null;
    const message = `container engine: ${messageOf(error)}`;
    return new ClusterError("UNAVAILABLE", message, { cause: error });
  }
}

/** X-Registry-Auth: the engine expects padded base64 with the URL alphabet. */
export function encodeAuth(auth: Uint8Array): string {
  return Buffer.from(auth).toString("base64").replaceAll("+", "-").replaceAll("/", "_");
}

function encodeQuery(query: NonNullable<EngineRequest["query"]>): string {
  const pairs = Object.entries(query)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`);
  return pairs.length === 0 ? "" : `?${pairs.join("&")}`;
}

/** Reads `{"message": …}`, Podman's `{"cause", "message"}`, or plain text. */
function refusal(status: number, text: string): EngineError {
  try {
    const parsed = JSON.parse(text) as { message?: string; errorDetail?: { message?: string } };
    return new EngineError(status, parsed.message ?? parsed.errorDetail?.message ?? text);
  } catch {
    return new EngineError(status, text.trim() || `HTTP status ${status}`);
  }
}

/** Parses one JSON document a line. */
export async function* jsonLines<T>(response: AsyncIterable<Uint8Array>): AsyncIterable<T> {
  const decoder = new TextDecoder();
  let rest = "";
  for await (const part of response) {
    rest += decoder.decode(part, { stream: true });
    const lines = rest.split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) if (line.trim() !== "") yield JSON.parse(line) as T;
  }
  if (rest.trim() !== "") yield JSON.parse(rest) as T;
}
