/** Calls the Docker API for the page. */

import type { IncomingMessage, OutgoingHttpHeaders } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { CALLER_HEADER, formatApiCaller } from "../../domain/api/api-caller.ts";
import type { ErrorReason } from "../../util/error-reason.ts";
import { ClusterError, messageOf } from "../../util/errors.ts";
import { isRefusal, readRefusal, readText } from "../docker-client/answers.ts";
import type { ApiAddress } from "../docker-client/connections.ts";
import { type ApiRequest, DockerClient } from "../docker-client/docker-client.ts";
import { peerAddress } from "../listener/peer-address.ts";
import type { SizeLimit } from "../read-bytes.ts";
import { withTimeout } from "../with-timeout.ts";
import type { Login } from "./logins.ts";

/** Every call of the page ends with its visitor. */
type ApiCall = ApiRequest & { readonly signal: AbortSignal };

/** An answer of the API that is an error. */
export class ApiRefusal extends Error {
  override readonly name = "ApiRefusal";
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

const JSON_LIMIT: SizeLimit = {
  maxBytes: 4 * 1024 * 1024,
  tooLong: () => new ApiRefusal(502, "the API's answer is too long"),
};
const JSON_TIMEOUT_MS = 30_000;

/** For a way to the API that may change its manager. */
export type PageClient = Pick<DockerClient, "send" | "upgrade">;

export class PageUpstream {
  readonly #client: PageClient;
  readonly #headers: OutgoingHttpHeaders;

  constructor(to: ApiAddress | PageClient, headers: OutgoingHttpHeaders = {}) {
    this.#client = "send" in to ? to : new DockerClient({ address: to, failure: unreachable });
    this.#headers = headers;
  }

  /** Tells skepd who asks. Only the socket of a node's own page believes that. */
  as({ name, identity }: Login, { remoteAddress = "" }: Socket): PageUpstream {
    const { host: from } = peerAddress(remoteAddress, 0);
    const caller = formatApiCaller({ ...identity, name, from });
    return new PageUpstream(this.#client, { [CALLER_HEADER]: caller });
  }

  /** Resolves with any answer, also a refusal. */
  request(call: ApiCall): Promise<IncomingMessage> {
    return this.#client.send({ ...call, headers: { ...call.headers, ...this.#headers } });
  }

  /** Rejects with ApiRefusal. */
  async stream(call: ApiCall): Promise<IncomingMessage> {
    const answer = await this.request(call);
    if (isRefusal(answer)) throw await refusalOf(answer);
    return answer;
  }

  /** Here `timeoutMs` limits the whole call. Rejects with ApiRefusal. */
  async json<Answer>({ timeoutMs = JSON_TIMEOUT_MS, ...call }: ApiCall): Promise<Answer> {
    const answer = await this.stream({ ...call, signal: withTimeout(call.signal, timeoutMs) });
    const text = await readText(answer, JSON_LIMIT);
    return (text === "" ? undefined : JSON.parse(text)) as Answer;
  }

  /** Opens a connection that becomes a byte stream. It outlives the signal. */
  async upgrade(path: string, document: object, signal: AbortSignal): Promise<Duplex> {
    const { answer, socket } = await this.#client.upgrade({
      method: "POST",
      path,
      headers: this.#headers,
      document,
      signal: withTimeout(signal, JSON_TIMEOUT_MS),
    });
    if (socket === undefined) throw await refusalOf(answer);
    return socket;
  }
}

export function unreachable(cause: unknown): ClusterError {
  return new ClusterError("UNAVAILABLE", `cannot reach skepd: ${messageOf(cause)}`, { cause });
}

async function refusalOf(answer: IncomingMessage): Promise<ApiRefusal> {
  const { status, message } = await readRefusal(answer, JSON_LIMIT);
  return new ApiRefusal(status, message);
}

export function describeError(error: unknown): {
  readonly status: number;
  readonly message: string;
  readonly reason?: ErrorReason;
} {
  const known = error instanceof ApiRefusal ? error.status : undefined;
  const status = error instanceof ClusterError ? error.httpStatus : 500;
  const reason = error instanceof ClusterError ? error.reason : undefined;
  return { status: known ?? status, message: messageOf(error), ...(reason && { reason }) };
}
