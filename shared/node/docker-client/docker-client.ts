/** Sends requests to a server of the Docker API: an engine, skepd or a manager. */
import { addAbortListener } from "node:events";
import {
  type Agent,
  type ClientRequest,
  IncomingMessage,
  type OutgoingHttpHeaders,
} from "node:http";
import { type Duplex, Readable } from "node:stream";
import { request as httpRequest } from "../owned/http.ts";
import { request as httpsRequest } from "../owned/https.ts";
import { agentFor, type ConnectionUse, requestOptionsOf, singleAgentFor } from "./connections.ts";

export type Query = Readonly<Record<string, string | number | boolean | undefined>>;

export interface ApiRequest {
  readonly method: string;
  /** The path may end in a query of its own if `query` is absent. */
  readonly path: string;
  /** Undefined values are left out. */
  readonly query?: Query | undefined;
  readonly headers?: OutgoingHttpHeaders | undefined;
  /** The client sends this value as JSON, in place of `body`. */
  readonly document?: unknown;
  /** The client pipes a stream, and passes on the trailers of another HTTP message. */
  readonly body?: Uint8Array | Readable | undefined;
  /** The signal ends the request and its answer, but not a connection that is upgraded. */
  readonly signal?: AbortSignal | undefined;
  /** The request fails after this much silence, also while connecting. 0 or none means no limit. */
  readonly timeoutMs?: number | undefined;
  /** If true, a client with kept connections opens one for this request alone. */
  readonly newConnection?: boolean | undefined;
  /** Gets the request before it is sent, for a caller that watches its connection. */
  readonly onStart?: ((outgoing: ClientRequest) => void) | undefined;
}

export interface UpgradeAnswer {
  readonly answer: IncomingMessage;
  /** The byte stream, or undefined if the server refused. Then the caller reads `answer`. */
  readonly socket: Duplex | undefined;
}

export type DockerClientOptions = ConnectionUse & {
  /** Returns the error that the caller gets when a request has no answer. */
  readonly failure?: (error: Error, request: ApiRequest) => unknown;
};

/** The server was silent for the request's `timeoutMs`. */
export class SilenceError extends Error {
  constructor(timeoutMs: number) {
    super(`no answer for ${timeoutMs / 1000} s`);
  }
}

/**
 * @example
 * const client = new DockerClient({ address: { kind: "unix", path: "/run/docker.sock" } });
 * const answer = await client.send({ method: "GET", path: "/info", signal });
 * const info = JSON.parse(await readText(answer));
 */
export class DockerClient {
  readonly #address: ConnectionUse["address"];
  readonly #agent: Agent | false;
  readonly #use: ConnectionUse["connections"];
  readonly #failure: NonNullable<DockerClientOptions["failure"]>;

  constructor(options: DockerClientOptions) {
    this.#address = options.address;
    this.#agent = agentFor(options);
    this.#use = options.connections;
    this.#failure = options.failure ?? ((error) => error);
  }

  /** Resolves with the head of any answer, also a refusal. The caller must consume its body. */
  send(request: ApiRequest): Promise<IncomingMessage> {
    return new Promise((resolve, reject) => {
      this.#start(request, reject, (outgoing) => outgoing.once("response", resolve));
    });
  }

  /** Asks the server to turn the connection into a byte stream, as attach and exec do. */
  upgrade(request: ApiRequest): Promise<UpgradeAnswer> {
    const headers = { connection: "Upgrade", upgrade: "tcp", ...request.headers };
    return new Promise((resolve, reject) => {
      this.#start({ ...request, headers }, reject, (outgoing) => {
        outgoing.once("response", (answer) => resolve({ answer, socket: undefined }));
        outgoing.once("upgrade", (answer, socket, head) => {
          // Node stops handling the socket's errors here, before the caller can listen for them.
          socket.on("error", () => socket.destroy());
          if (head.length > 0) socket.unshift(head);
          resolve({ answer, socket });
        });
      });
    });
  }

  /** Ends the kept connections, and the requests that use them. */
  close(): void {
    if (this.#agent !== false) this.#agent.destroy();
  }

  #start(
    request: ApiRequest,
    fail: (error: unknown) => void,
    listen: (outgoing: ClientRequest) => void,
    mayRepeat = this.#use === "kept" || (this.#use === "dialed" && request.method === "GET"),
  ): void {
    const { method, signal, timeoutMs } = request;
    const { body, headers } = encodeBody(request);
    const isAlone = request.newConnection && (this.#use === "kept" || this.#use === "dialed");
    const outgoing = (this.#address.kind === "tls" ? httpsRequest : httpRequest)({
      ...requestOptionsOf(this.#address),
      agent: isAlone ? singleAgentFor(this.#address) : this.#agent,
      method,
      path: request.path + encodeQuery(request.query),
      headers,
      signal,
      // `outgoing.setTimeout` would not limit the connect, which a dead host holds for minutes.
      ...(timeoutMs !== undefined && { timeout: timeoutMs }),
    });
    if (timeoutMs !== undefined) {
      outgoing.on("timeout", () => outgoing.destroy(new SilenceError(timeoutMs)));
    }
    let isAnswered = false;
    outgoing.once("response", (answer) => {
      isAnswered = true;
      if (signal !== undefined) endWith(signal, answer);
    });
    // A connection can fail again after its answer began, so the listener stays.
    outgoing.on("error", (error: NodeJS.ErrnoException) => {
      const hadClosed = outgoing.reusedSocket && !isAnswered && error.code === "ECONNRESET";
      const canRepeat = mayRepeat && !(body instanceof Readable) && signal?.aborted !== true;
      if (hadClosed && canRepeat) this.#start(request, fail, listen, false);
      else fail(this.#failure(error, request));
    });
    listen(outgoing);
    request.onStart?.(outgoing);
    if (body instanceof Readable) pipeBody(body, outgoing);
    else outgoing.end(body);
  }
}

/**
 * On an abort, Node discards the unread rest of an answer that has arrived whole, and keeps its
 * connection. A pipe that ends just then pauses the answer, and both would stay for ever.
 */
function endWith(signal: AbortSignal, answer: IncomingMessage): void {
  const listener = addAbortListener(signal, () => {
    if (answer.complete && answer.readableLength > 0) answer.destroy();
  });
  answer.once("close", () => listener[Symbol.dispose]());
}

function encodeBody({ document, body, headers }: ApiRequest): {
  readonly body: string | Uint8Array | Readable | undefined;
  readonly headers: OutgoingHttpHeaders;
} {
  if (document === undefined) return { body, headers: headers ?? {} };
  const json = JSON.stringify(document);
  const length = Buffer.byteLength(json);
  return {
    body: json,
    headers: { "Content-Type": "application/json", "Content-Length": length, ...headers },
  };
}

function encodeQuery(query: Query | undefined): string {
  if (query === undefined) return "";
  const search = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) {
    if (value !== undefined) search.set(name, String(value));
  }
  return search.size === 0 ? "" : `?${search}`;
}

function pipeBody(body: Readable, outgoing: ClientRequest): void {
  // This listener must come before the pipe's, which ends the request.
  if (body instanceof IncomingMessage) {
    body.once("end", () => outgoing.addTrailers(body.trailersDistinct));
  }
  body.on("error", (error) => outgoing.destroy(error)).pipe(outgoing);
}
