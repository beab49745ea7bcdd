/** Runs a search on one node. A node that fails costs its own lines, and says so in a remark. */
import type { Duplex } from "node:stream";
import type { Node } from "../../../shared/domain/objects.ts";
import { REQUEST_LOGS_PATH } from "../../../shared/features/logs/requests.ts";
import {
  type FoundLine,
  LOG_SEARCH_PATH,
  type LogSearch,
} from "../../../shared/features/logs/search.ts";
import { abortWith } from "../../../shared/node/abort-with.ts";
import { DockerClient } from "../../../shared/node/docker-client/docker-client.ts";
import { untilAborted } from "../../../shared/node/until-aborted.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { NodeId, TaskId } from "../../../shared/util/ids.ts";
import type { GatewayPorts } from "../../api/ports.ts";
import { NodeAnswer } from "./node-answer.ts";

export interface SearchPorts extends Pick<GatewayPorts, "store"> {
  readonly reachNode: (nodeId: NodeId, signal: AbortSignal) => Promise<Duplex>;
}

const CONNECT_MS = 5_000;
/** A node that searches shows every 2 s that it is alive. */
const SILENCE_MS = 10_000;

export class NodeSearch {
  readonly node: Node;
  readonly answer: NodeAnswer;
  readonly #ports: SearchPorts;
  readonly #search: LogSearch;
  readonly #end = new AbortController();

  constructor(ports: SearchPorts, search: LogSearch, node: Node, signal: AbortSignal) {
    this.#ports = ports;
    this.#search = search;
    this.node = node;
    this.answer = new NodeAnswer((id) => {
      const task = ports.store.view((tx) => tx.get("task", id as TaskId));
      return task === undefined || task.nodeId === node.id;
    }, search.serviceIds);
    abortWith(this.#end, [signal]);
  }

  /** Resolves with the lines once the node searches, or with none if it fails. Never rejects. */
  async start(): Promise<AsyncIterable<readonly FoundLine[]> | undefined> {
    const { answer } = this;
    try {
      const pieces = await this.#ask();
      let first: readonly FoundLine[] = [];
      while (answer.names === undefined && answer.refusal === undefined && !answer.hasEnded) {
        first = await this.#next(pieces);
      }
      return this.#lines(first, pieces);
    } catch (error) {
      this.#fail(error);
      return undefined;
    }
  }

  async #ask(): Promise<AsyncIterator<string>> {
    const { signal } = this.#end;
    const { id, status } = this.node;
    if (status.state === "down") throw new Error("it is down");
    const stream = await this.#within(CONNECT_MS, this.#ports.reachNode(id, signal));
    signal.addEventListener("abort", () => stream.destroy(), { once: true });
    const client = new DockerClient({ address: { kind: "dial", dial: async () => stream } });
    const path = this.#search.requests ? REQUEST_LOGS_PATH : LOG_SEARCH_PATH;
    const request = { method: "POST", path, document: this.#search, signal };
    const response = await this.#within(SILENCE_MS, client.send(request));
    if (response.statusCode === 200) return response.setEncoding("utf8")[Symbol.asyncIterator]();
    response.resume();
    throw new Error(`it answered with the status ${response.statusCode}`);
  }

  async *#lines(
    first: readonly FoundLine[],
    pieces: AsyncIterator<string>,
  ): AsyncGenerator<readonly FoundLine[]> {
    try {
      yield first;
      while (!this.answer.hasEnded) yield await this.#next(pieces);
    } catch (error) {
      this.#fail(error);
    }
    this.#end.abort();
  }

  async #next(pieces: AsyncIterator<string>): Promise<readonly FoundLine[]> {
    const piece = await this.#within(SILENCE_MS, pieces.next());
    if (piece.done === true) throw new Error("its answer broke off");
    return this.answer.push(piece.value);
  }

  /** Only this wait counts, and not the time in which a slow client holds the node back. */
  async #within<Result>(ms: number, work: Promise<Result>): Promise<Result> {
    const timer = setTimeout(() => this.#end.abort(new Error("it does not answer")), ms);
    try {
      return await untilAborted(work, this.#end.signal);
    } finally {
      clearTimeout(timer);
    }
  }

  #fail(error: unknown): void {
    const isBroken = (error as NodeJS.ErrnoException | undefined)?.code === "ECONNRESET";
    const reason = isBroken ? "its answer broke off" : messageOf(error);
    this.answer.remark("missing", `${reason}, so its lines are missing`);
    this.#end.abort();
  }
}
