/**
 * A client of the Docker Engine API. Each stream (events, logs, a pull) has its own connection, so
 * that it can't starve calls. Dockerode manages only 70 requests a second with kept connections,
 * and has four more dependencies.
 */

import { setMaxListeners } from "node:events";
import type { IncomingMessage } from "node:http";
import type { Readable } from "node:stream";
import { readText, statusOf } from "../../shared/node/docker-client/answers.ts";
import {
  DockerClient,
  type Query,
  SilenceError,
} from "../../shared/node/docker-client/docker-client.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import { jsonIn } from "../../shared/util/json.ts";
import { negotiateApi, parseEngineAddress } from "./address.ts";

/** The engine's refusal of a request. */
export class EngineError extends ClusterError {
  readonly status: number;

  constructor(status: number, message: string) {
    super(status === 404 ? "NOT_FOUND" : "UNKNOWN", message);
    this.status = status;
  }
}

/** Returns the system's code for a failed connection, such as ENOENT. */
export function connectionErrorOf(error: unknown): string | undefined {
  const cause = error instanceof ClusterError ? error.cause : undefined;
  return (cause as NodeJS.ErrnoException | undefined)?.code;
}

export interface EngineRequest {
  readonly query?: Query;
  readonly body?: unknown;
  /** Is sent as it is, in place of `body`. */
  readonly archive?: Uint8Array | Readable;
  readonly headers?: Readonly<Record<string, string>>;
  /** The request fails if the engine is silent for this long. With 0, there is no limit. */
  readonly timeoutMs?: number;
  /** Statuses for which `call` returns undefined instead of throwing. */
  readonly expected?: readonly number[];
  /** If true, `call` does not use a kept connection. */
  readonly newConnection?: boolean;
}

/** The API versions that both sides speak. */
interface SpokenApi {
  readonly docker: string;
  /** The version of Podman's own API. It is empty for another engine. */
  readonly libpod: string;
}

const CALL_TIMEOUT_MS = 120_000;
const PING_TIMEOUT_MS = 10_000;

export class EngineClient {
  readonly #client: DockerClient;
  #spoken: Promise<SpokenApi> | null = null;

  constructor(address: string) {
    this.#client = new DockerClient({
      address: parseEngineAddress(address),
      connections: "kept",
      failure: (error, { method, path, signal }) => {
        if (!(error instanceof SilenceError)) return this.#unreachable(error, signal);
        const message = `container engine: no answer to ${method} ${path}`;
        return this.#unreachable(new ClusterError("DEADLINE_EXCEEDED", message), signal);
      },
    });
  }

  async version(signal: AbortSignal): Promise<string> {
    return (await this.#api(signal)).docker;
  }

  /** Rejects unless the engine answers now. */
  async ping(signal: AbortSignal): Promise<void> {
    await this.#negotiate(signal);
  }

  /** True if the engine is Podman, which also serves paths that begin with `/libpod/`. */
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
    const response = await this.#send("GET", "/_ping", request, signal);
    const status = statusOf(response);
    const answer = await this.#read(response, signal);
    if (status !== 200) throw refusal(status, answer);
    const header = (name: string): string | undefined => response.headers[name]?.toString();
    return {
      docker: negotiateApi(header("api-version")),
      libpod: header("libpod-api-version") ?? "",
    };
  }

  /** Returns the answer's parsed JSON, or undefined if the answer is empty. */
  async call<T>(
    method: string,
    path: string,
    request: EngineRequest,
    signal: AbortSignal,
  ): Promise<T> {
    const target = await this.#versioned(path, signal);
    const response = await this.#send(method, target, request, signal);
    const answer = await this.#read(response, signal);
    const status = statusOf(response);
    if (request.expected?.includes(status)) return undefined as T;
    if (status >= 400) throw refusal(status, answer);
    // Podman answers some calls with an empty line, or with a bare OK.
    return (["", "OK"].includes(answer.trim()) ? undefined : JSON.parse(answer)) as T;
  }

  /** Returns the answer as a stream on its own connection. Aborting the signal ends the stream. */
  async stream(
    method: string,
    path: string,
    request: EngineRequest,
    signal: AbortSignal,
  ): Promise<IncomingMessage> {
    const target = await this.#versioned(path, signal);
    const response = await this.#send(method, target, { ...request, newConnection: true }, signal);
    const status = statusOf(response);
    if (status < 400) return response;
    throw refusal(status, await this.#read(response, signal));
  }

  close(): void {
    this.#client.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  async #versioned(path: string, signal: AbortSignal): Promise<string> {
    const { docker, libpod } = await this.#api(signal);
    return `/v${path.startsWith("/libpod/") ? libpod : docker}${path}`;
  }

  #send(
    method: string,
    path: string,
    { query, body, archive, headers, timeoutMs = CALL_TIMEOUT_MS, newConnection }: EngineRequest,
    signal: AbortSignal,
  ): Promise<IncomingMessage> {
    // The calls of many tasks may share one signal.
    setMaxListeners(0, signal);
    return this.#client.send({
      method,
      path,
      query,
      headers: { Host: "engine", ...headers },
      document: body,
      body: archive,
      signal,
      timeoutMs,
      newConnection,
    });
  }

  async #read(response: IncomingMessage, signal: AbortSignal): Promise<string> {
    try {
      return await readText(response);
    } catch (cause) {
      const error = new Error("the connection closed in the middle of a response", { cause });
      throw this.#unreachable(error, signal);
    }
  }

  #unreachable(error: unknown, signal: AbortSignal | undefined): unknown {
    if (signal?.aborted === true) return signal.reason;
    if (error instanceof ClusterError) return error;
    this.#spoken = null;
    const message = `container engine: ${messageOf(error)}`;
    return new ClusterError("UNAVAILABLE", message, { cause: error });
  }
}

/** Encodes X-Registry-Auth as the engine expects it: padded base64 with the URL alphabet. */
export function encodeAuth(auth: Uint8Array): string {
  return Buffer.from(auth).toString("base64").replaceAll("+", "-").replaceAll("/", "_");
}

/** Reads `{"message": …}`, Podman's `{"cause", "message"}`, or plain text. */
function refusal(status: number, text: string): EngineError {
  const parsed = jsonIn(text) as { message?: string; errorDetail?: { message?: string } } | null;
  if (!parsed) return new EngineError(status, text.trim() || `HTTP status ${status}`);
  return new EngineError(status, parsed.message ?? parsed.errorDetail?.message ?? text);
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
