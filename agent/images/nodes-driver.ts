/** A manager's calls to its own API, and to the `node-images-server.ts` of other nodes. */

import type { Readable } from "node:stream";
import type { AnswerOf, KnownPath, RouteAt } from "../../shared/contract/lookup.ts";
import { AS_SKEPD } from "../../shared/domain/api/api-caller.ts";
import type { ApiNode } from "../../shared/domain/api/api-types.ts";
import type { ContentPath } from "../../shared/node/images/content-server.ts";
import type { Content } from "../../shared/node/images/content-store.ts";
import { withTimeout } from "../../shared/node/with-timeout.ts";
import { ClusterError, type ErrorCode } from "../../shared/util/errors.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { openNodeStream } from "../http/node-stream-driver.ts";
import { type JsonAnswer, messageIn, Upstream } from "../http/upstream-driver.ts";
import type { NodeLife } from "../membership/lifecycle.ts";
import { contentOf } from "./cluster-content-driver.ts";

export interface NodesOptions {
  readonly life: Pick<NodeLife, "status" | "apiSocket" | "handed">;
  readonly signal: AbortSignal;
}

export interface ClusterNode extends ApiNode {
  readonly ID: NodeId;
}

const API_TIMEOUT_MS = 20_000;
const CODES: Readonly<Record<number, ErrorCode>> = {
  401: "UNAUTHENTICATED",
  403: "PERMISSION_DENIED",
  404: "NOT_FOUND",
};

export function hostOf({ ID, Description }: ClusterNode): string {
  return Description?.Hostname ?? ID;
}

export function isReady({ Status }: ClusterNode): boolean {
  return Status.State === "ready";
}

export class Nodes {
  readonly #options: NodesOptions;

  constructor(options: NodesOptions) {
    this.#options = options;
  }

  /** @param filters as `docker node ls` takes them */
  async others(
    filters: Readonly<Record<string, readonly string[]>>,
  ): Promise<readonly ClusterNode[]> {
    const own = this.#options.life.status().nodeId;
    const query = new URLSearchParams({ filters: JSON.stringify(filters) });
    const all = await this.api<readonly ClusterNode[]>(`/nodes?${query}`, AS_SKEPD);
    return all.filter(({ ID }) => ID !== own);
  }

  /**
   * @param headers must name the caller
   * @param document makes the call a POST
   * @throws NOT_FOUND, UNAVAILABLE, or the manager's refusal of a caller
   */
  api<Path extends `/skep/${string}`>(
    target: KnownPath<"GET", Path>,
    headers: Readonly<Record<string, string>>,
  ): Promise<AnswerOf<RouteAt<"GET", Path>>>;
  /** For Docker's routes and those below /agent, the caller says what they answer. */
  api<T>(
    target: string,
    headers: Readonly<Record<string, string>>,
    document?: object,
  ): Promise<NoInfer<T>>;
  async api<T>(
    target: string,
    headers: Readonly<Record<string, string>>,
    document?: object,
  ): Promise<T> {
    const { life } = this.#options;
    const manager = new Upstream({ kind: "unix", path: life.apiSocket }, "the swarm's manager");
    const signal = withTimeout(this.#options.signal, API_TIMEOUT_MS);
    const post = document && {
      method: "POST",
      headers: { ...headers, "content-type": "application/json" },
      body: Buffer.from(JSON.stringify(document)),
    };
    return valueIn(await manager.json({ method: "GET", target, headers, signal, ...post })) as T;
  }

  /** @throws NOT_FOUND if the node's version does not have the call */
  async ask(
    node: NodeId,
    method: string,
    target: string,
    signal: AbortSignal,
    body: string | Readable = "",
  ): Promise<unknown> {
    const upstream = await this.#connect(node, signal);
    if (typeof body !== "string") {
      return valueIn(await upstream.json({ method, target, body, signal }));
    }
    const bytes = Buffer.from(body);
    const headers = { "content-length": bytes.length };
    return valueIn(await upstream.json({ method, target, headers, body: bytes, signal }));
  }

  /** Returns what the engine of a task's node says of its container; undefined without a container. */
  async inspect(taskId: string, signal: AbortSignal): Promise<unknown> {
    const asksFor = { container: taskId, "task-ids": "1" };
    const found = await openNodeStream(this.#options.life, asksFor, signal);
    if (found === undefined) return undefined;
    const node = new Upstream({ kind: "open", socket: found.socket }, `the node of task ${taskId}`);
    try {
      return valueIn(
        await node.json({ method: "GET", target: `/containers/${taskId}/json`, signal }),
      );
    } finally {
      found.socket.destroy();
    }
  }

  async read(
    node: NodeId,
    { kind, digest }: ContentPath,
    signal: AbortSignal,
  ): Promise<Content | undefined> {
    const upstream = await this.#connect(node, signal);
    const target = `/v2/image/${kind}/${digest}`;
    const answer = await upstream.ask({ method: "GET", target, headers: {}, signal });
    if (answer.statusCode === 200) return contentOf(answer, 0);
    answer.resume();
    return undefined;
  }

  async #connect(node: NodeId, signal: AbortSignal): Promise<Upstream> {
    const asksFor = { "images-of": node };
    const found = await openNodeStream(this.#options.life, asksFor, signal);
    if (found === undefined)
      throw new ClusterError("UNAVAILABLE", `node ${node} cannot be reached`);
    return new Upstream({ kind: "open", socket: found.socket }, `node ${node}`);
  }
}

function valueIn(answer: JsonAnswer): unknown {
  const { status, value } = answer;
  if (status === 200) return value;
  throw new ClusterError(CODES[status] ?? "UNAVAILABLE", messageIn(answer, JSON.stringify(value)));
}
