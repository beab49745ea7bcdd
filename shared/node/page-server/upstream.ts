/** Calls the Docker API for the page. */
import type {
  ClientRequest,
  request as httpRequest,
  IncomingMessage,
  OutgoingHttpHeaders,
  RequestOptions,
} from "node:http";
import type { Duplex } from "node:stream";
import { CLIENT_HEADER, errorMessageIn } from "../../docker-api.ts";
import { ClusterError, messageOf } from "../../errors.ts";
import { withTimeout } from "../with-timeout.ts";

/** Where skepd listens. */
export interface ApiAddress {
  readonly send: typeof httpRequest;
  readonly options: RequestOptions;
}

export interface ApiCall {
  readonly method: string;
  /** With its query. */
  readonly path: string;
  readonly headers?: OutgoingHttpHeaders;
  readonly body?: Uint8Array;
  readonly signal: AbortSignal;
}

interface JsonCall extends Omit<ApiCall, "body"> {
  readonly document?: object;
  readonly timeoutMs?: number;
}

/** An answer of the API that is an error. */
export class ApiRefusal extends Error {
  override readonly name = "ApiRefusal";
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

const MAX_JSON_BYTES = 4 * 1024 * 1024;
const JSON_TIMEOUT_MS = 30_000;

export class PageUpstream {
  readonly #address: ApiAddress;
  readonly #headers: OutgoingHttpHeaders;

  constructor(address: ApiAddress, headers: OutgoingHttpHeaders = {}) {
    this.#address = address;
    this.#headers = headers;
  }

  /** Tells skepd who asks, for its log and for services' histories. */
  as(login: string): PageUpstream {
    return new PageUpstream(this.#address, { [CLIENT_HEADER]: login });
  }

  /** Resolves with any answer, also a refusal. */
  request(call: ApiCall): Promise<IncomingMessage> {
    return new Promise((resolve, reject) => {
      this.#send(call, reject).on("response", resolve).end(call.body);
    });
  }

  /** Rejects with ApiRefusal. */
  async stream(call: ApiCall): Promise<IncomingMessage> {
    const answer = await this.request(call);
    if ((answer.statusCode ?? 500) < 400) return answer;
    throw await refusalOf(answer);
  }

  async json<Answer>(call: JsonCall): Promise<Answer> {
    const { document, headers, timeoutMs = JSON_TIMEOUT_MS, ...rest } = call;
    const body = document && Buffer.from(JSON.stringify(document));
    const answer = await this.stream({
      ...rest,
      signal: withTimeout(call.signal, timeoutMs),
      headers: { ...headers, ...jsonHeaders(body) },
      ...(body && { body }),
    });
    const text = await readShort(answer);
    return (text === "" ? undefined : JSON.parse(text)) as Answer;
  }

  /** Opens a connection that becomes a byte stream. It outlives the signal. */
  upgrade(path: string, document: object, signal: AbortSignal): Promise<Duplex> {
    const body = Buffer.from(JSON.stringify(document));
    const headers = { ...jsonHeaders(body), connection: "Upgrade", upgrade: "tcp" };
    const bound = withTimeout(signal, JSON_TIMEOUT_MS);
    const opening = new AbortController();
    const abort = (): void => opening.abort(bound.reason);
    bound.addEventListener("abort", abort, { once: true });
    if (bound.aborted) abort();
    return new Promise((resolve, reject) => {
      const call = { method: "POST", path, headers, signal: opening.signal };
      const request = this.#send(call, reject);
      request.on("upgrade", (_answer, socket, head) => {
        bound.removeEventListener("abort", abort);
        socket.unshift(head);
        resolve(socket);
      });
      request.on("response", (answer) => void refusalOf(answer).then(reject, reject));
      request.end(body);
    });
  }

  #send(call: ApiCall, fail: (error: Error) => void): ClientRequest {
    const { method, path, headers, signal } = call;
    const { send, options } = this.#address;
    // skepd may close an idle connection at any time, so each request opens its own.
    const request = send({
      agent: false,
      ...options,
      method,
      path,
      headers: { ...headers, ...this.#headers },
      signal,
    });
    // `on`, not `once`: a connection can fail again after its answer began.
    return request.on("error", (error) => {
      const message = `cannot reach skepd: ${messageOf(error)}`;
      fail(new ClusterError("UNAVAILABLE", message, { cause: error }));
    });
  }
}

function jsonHeaders(body: Uint8Array | undefined): OutgoingHttpHeaders {
  return {
    "content-length": body?.length ?? 0,
    ...(body !== undefined && { "content-type": "application/json" }),
  };
}

async function refusalOf(answer: IncomingMessage): Promise<ApiRefusal> {
  const status = answer.statusCode ?? 500;
  return new ApiRefusal(status, errorMessageIn(await readShort(answer), status));
}

async function readShort(answer: IncomingMessage): Promise<string> {
  const parts: Buffer[] = [];
  let size = 0;
  for await (const part of answer as AsyncIterable<Buffer>) {
    size += part.length;
    if (size > MAX_JSON_BYTES) throw new ApiRefusal(502, "the API's answer is too long");
    parts.push(part);
  }
  return Buffer.concat(parts).toString();
}

export function describeError(error: unknown): {
  readonly status: number;
  readonly message: string;
} {
  const known = error instanceof ApiRefusal ? error.status : undefined;
  const status = error instanceof ClusterError ? error.httpStatus : 500;
  return { status: known ?? status, message: messageOf(error) };
}
