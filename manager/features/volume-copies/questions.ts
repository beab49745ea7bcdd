/** Keeps the leader's orders on copies standing from one round to the next, and finds their answers. */

import type {
  CopyAnswer,
  CopyOrder,
  CopyReportRow,
  CopyRequest,
} from "../../../shared/features/volume-copies/copies-topic.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import type { LeaderTopic } from "../../topics/leader-topic.ts";

export interface Asking {
  /** The question is asked again when one of these objects is another one. */
  readonly basis?: readonly unknown[];
  /** An answered question is asked again after this time. Its answer counts for twice as long. */
  readonly everyMs?: number;
}

interface Question {
  readonly request: CopyRequest;
  readonly order: CopyOrder;
  readonly basis: readonly unknown[];
  readonly askedMs: Instant;
  readonly earlier?: { readonly answer: CopyAnswer; readonly askedMs: Instant };
}

type ByNode<Row> = Map<NodeId, Map<string, Row>>;

export class Questions {
  readonly #topic: LeaderTopic<CopyOrder, CopyReportRow>;
  readonly #newId: () => string;
  #last: ByNode<Question> = new Map();
  #next: ByNode<Question> = new Map();
  #wakeAt: Instant = Number.POSITIVE_INFINITY;

  constructor(topic: LeaderTopic<CopyOrder, CopyReportRow>, newId: () => string) {
    this.#topic = topic;
    this.#newId = newId;
  }

  /** Returns undefined until the node has answered. A round that does not ask withdraws the order. */
  ask(
    nodeId: NodeId,
    request: CopyRequest,
    now: Instant,
    { basis = [], everyMs = Number.POSITIVE_INFINITY }: Asking = {},
  ): CopyAnswer | undefined {
    const key = keyOf(request);
    const known = this.#next.get(nodeId)?.get(key) ?? this.#last.get(nodeId)?.get(key);
    const isKnown =
      known !== undefined && isSame(known.request, request) && isSameBasis(known.basis, basis);
    const fresh = (): Question => {
      return { request, order: { ...request, id: this.#newId() }, basis, askedMs: now };
    };
    let question = isKnown ? known : fresh();
    const row = this.#topic.reportsOf(nodeId)?.get(key);
    const answer = row?.kind === "answer" && row.id === question.order.id ? row : undefined;
    const { askedMs } = question;
    const newest = answer === undefined ? question.earlier : { answer, askedMs };
    if (answer !== undefined && Math.abs(now - askedMs) >= everyMs)
      question = { ...fresh(), earlier: { answer, askedMs } };
    else if (answer !== undefined) this.wakeAt(askedMs + everyMs);
    cached(this.#next, nodeId, () => new Map()).set(key, question);
    return newest && Math.abs(now - newest.askedMs) < 2 * everyMs ? newest.answer : undefined;
  }

  /** The next `ask` gets a new answer. */
  drop(nodeId: NodeId, request: CopyRequest): void {
    for (const round of [this.#last, this.#next]) round.get(nodeId)?.delete(keyOf(request));
  }

  wakeAt(at: Instant): void {
    this.#wakeAt = Math.min(this.#wakeAt, at);
  }

  /** Sends this round's orders, and returns when the next round is due. */
  endRound(): Instant | null {
    const orders: ByNode<CopyOrder> = new Map();
    for (const [nodeId, questions] of this.#next)
      orders.set(nodeId, new Map([...questions].map(([key, { order }]) => [key, order])));
    this.#topic.order(orders);
    const wakeAt = this.#wakeAt;
    [this.#last, this.#next, this.#wakeAt] = [this.#next, new Map(), Number.POSITIVE_INFINITY];
    return Number.isFinite(wakeAt) ? wakeAt : null;
  }
}

export function isSameBasis(a: readonly unknown[], b: readonly unknown[]): boolean {
  return a.length === b.length && a.every((one, at) => one === b[at]);
}

/** A home and another copy may have one name on one node. A key has at most 300 characters. */
function keyOf(request: CopyRequest): string {
  if ("name" in request)
    return `${request.action}/${request.name} ${request.identity.slice(0, 30)}`;
  return `${request.action}/${"volume" in request ? request.volume : ""}`;
}
