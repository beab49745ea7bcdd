/** Passes small writes to the manager over one connection (shared/node/write-channel.ts). */
import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from "node:http";
import { connect } from "../../../shared/node/owned/net.ts";
import {
  openChannel,
  type WriteAnswer,
  type WriteCancellation,
  type WriteRequest,
} from "../../../shared/node/write-channel.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { endToEnd, wholeBody } from "../../http/forward-driver.ts";
import { hasBody } from "../../http/messages-driver.ts";

const METHODS: ReadonlySet<string> = new Set(["POST", "PUT", "DELETE"]);
/** Larger requests go over HTTP, where the manager applies its limits and nothing waits behind them. */
const MAX_HEAD_BYTES = 8 * 1024;
const MAX_BODY_BYTES = 256 * 1024;
const NO_BODY = new Uint8Array(0);

type Send = (message: WriteRequest | WriteCancellation) => void;

/** Gets undefined if the client has gone. */
type Waiter = (outcome: WriteAnswer | ClusterError | undefined) => void;

export class ManagerWrites {
  readonly #path: string;
  readonly #closed: AbortSignal;
  readonly #waiters = new Map<number, Waiter>();
  #channel: Promise<Send | undefined> | undefined;
  #lastId = 0;

  constructor(path: string, closed: AbortSignal) {
    this.#path = path;
    this.#closed = closed;
  }

  /**
   * Resolves with false if nothing was sent, and the request must go over HTTP. Rejects with
   * UNAVAILABLE if the manager ends before its answer: a write is never repeated.
   *
   * @param own replaces the request's body, and those of its headers that have these names
   */
  async pass(
    incoming: IncomingMessage,
    response: ServerResponse,
    own: { readonly body?: Uint8Array | undefined; readonly headers: OutgoingHttpHeaders },
  ): Promise<boolean> {
    const { method = "", url = "/" } = incoming;
    if (!METHODS.has(method) || headBytesOf(incoming) > MAX_HEAD_BYTES) return false;
    const body = own.body ?? (hasBody(incoming) ? await wholeBody(incoming) : NO_BODY);
    if (body === undefined || body.length > MAX_BODY_BYTES) return false;
    this.#channel ??= this.#connect();
    const send = await this.#channel;
    if (send === undefined) return false;
    if (response.destroyed) return true;
    const headers = endToEnd(incoming);
    for (const [name, value] of Object.entries(own.headers)) headers[name.toLowerCase()] = value;
    const id = ++this.#lastId;
    const base64 = Buffer.from(body.buffer, body.byteOffset, body.length).toString("base64");
    const outcome = await new Promise<Parameters<Waiter>[0]>((resolve) => {
      this.#waiters.set(id, resolve);
      send({ id, method, url, headers, body: base64 });
      response.on("close", () => {
        if (this.#settle(id, undefined)) send({ cancels: id });
      });
    });
    if (outcome instanceof ClusterError) throw outcome;
    if (outcome !== undefined)
      response.writeHead(outcome.status, outcome.headers).end(outcome.text);
    return true;
  }

  /** Returns false if the request had its outcome already. */
  #settle(id: number, outcome: Parameters<Waiter>[0]): boolean {
    this.#waiters.get(id)?.(outcome);
    return this.#waiters.delete(id);
  }

  /** Resolves with undefined if nobody listens. After a downgrade, the manager speaks only HTTP. */
  #connect(): Promise<Send | undefined> {
    return new Promise((resolve) => {
      const socket = connect(this.#path);
      const stop = (): unknown => socket.destroy();
      this.#closed.addEventListener("abort", stop);
      let why = "the connection closed";
      socket.once("connect", () =>
        resolve(openChannel(socket, (answer: WriteAnswer) => this.#settle(answer.id, answer))),
      );
      socket.on("error", ({ message }) => {
        why = message;
      });
      socket.once("close", () => {
        this.#closed.removeEventListener("abort", stop);
        this.#channel = undefined;
        resolve(undefined);
        const message = `the swarm's manager does not answer: ${why}`;
        for (const id of this.#waiters.keys()) {
          this.#settle(id, new ClusterError("UNAVAILABLE", message));
        }
      });
    });
  }
}

function headBytesOf({ url = "", rawHeaders }: IncomingMessage): number {
  return rawHeaders.reduce((sum, text) => sum + text.length + 2, url.length);
}
