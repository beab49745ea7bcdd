/** Takes the leader's orders to the capabilities, and their reports to the leader. */

import type { skep } from "../../proto/messages.ts";
import { jsonBytes } from "../../shared/domain/api/json-bytes.ts";
import {
  inParts,
  MAX_KEY_LENGTH,
  MAX_REPORT_BYTES,
  type Rows,
  type Topic,
  type WireRow,
} from "../../shared/domain/topic.ts";
import { parseJson } from "../../shared/util/document.ts";
import { invariant, messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { NodeTopic, NodeTopics } from "./node-topic.ts";
import type { SessionStream } from "./session-stream-loop.ts";

type TopicChanges = skep.v1.TopicChanges.$Properties;
type Stream = Pick<SessionStream, "isReady" | "send">;

interface Followed {
  readonly onOrders: (orders: Rows<object>) => void;
  orders: Rows<object>;
  readonly reports: Map<string, Uint8Array>;
  /** The keys whose newest report this session has not sent. */
  readonly unsent: Set<string>;
}

const REMOVED = new Uint8Array();

export class TopicExchange implements NodeTopics {
  readonly #topics = new Map<string, Followed>();
  readonly #stream: () => Stream | undefined;
  readonly #logger: Logger;
  #parts: TopicChanges[] = [];
  /** The leader waits for a session's first reports, even if there are none. */
  #owesFirst = false;
  #isFlushDue = false;

  constructor(stream: () => Stream | undefined, logger: Logger) {
    this.#stream = stream;
    this.#logger = logger;
  }

  follow<Order extends object, Report extends object>(
    { name }: Topic<Order, Report>,
    onOrders: (orders: Rows<Order>) => void,
  ): NodeTopic<Report> {
    invariant(!this.#topics.has(name), `the topic ${name} is followed already`);
    const followed: Followed = {
      onOrders: onOrders as Followed["onOrders"],
      orders: new Map(),
      reports: new Map(),
      unsent: new Set(),
    };
    this.#topics.set(name, followed);
    return { report: (key, report) => this.#report(followed, key, report) };
  }

  #report({ reports, unsent }: Followed, key: string, report: object | undefined): void {
    const json = report === undefined ? REMOVED : jsonBytes(report);
    invariant(
      key.length <= MAX_KEY_LENGTH && json.length <= MAX_REPORT_BYTES,
      "a report is too long",
    );
    if (Buffer.compare(json, reports.get(key) ?? REMOVED) === 0) return;
    if (report === undefined) reports.delete(key);
    else reports.set(key, json);
    if (this.#stream() === undefined) return;
    unsent.add(key);
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    // Reports that are set together travel together.
    queueMicrotask(() => {
      this.#isFlushDue = false;
      this.flush();
    });
  }

  noteWelcome(): void {
    this.#parts = [];
    this.#owesFirst = true;
    for (const { reports, unsent } of this.#topics.values()) {
      unsent.clear();
      for (const key of reports.keys()) unsent.add(key);
    }
    this.flush();
  }

  /** Sends the changed reports, if the stream can take them. */
  flush(): void {
    const stream = this.#stream();
    if (stream?.isReady !== true) return;
    const rows: WireRow[] = [];
    for (const [topic, { reports, unsent }] of this.#topics) {
      for (const key of unsent) rows.push({ topic, key, json: reports.get(key) ?? REMOVED });
      unsent.clear();
    }
    if (rows.length === 0 && !this.#owesFirst) return;
    this.#owesFirst = false;
    for (const part of inParts(rows)) stream.send({ reports: part });
  }

  receive(part: TopicChanges): void {
    this.#parts.push(part);
    if (part.more) return;
    const parts = this.#parts;
    this.#parts = [];
    const replaced = new Set(parts.flatMap((one) => one.replaced ?? []));
    const rows = parts.flatMap((one) => one.rows ?? []);
    for (const [topic, followed] of this.#topics) {
      const own = rows.filter((row) => row.topic === topic);
      if (own.length === 0 && !replaced.has(topic)) continue;
      followed.orders = changed(followed.orders, own, replaced.has(topic));
      try {
        followed.onOrders(followed.orders);
      } catch (error) {
        // One capability's fault must not end the session, which all tasks need.
        this.#logger.error({ topic, err: messageOf(error) }, "cannot take the leader's orders");
      }
    }
  }
}

function changed(
  before: Rows<object>,
  rows: readonly skep.v1.TopicRow.$Properties[],
  isReplaced: boolean,
): Rows<object> {
  const after = new Map(isReplaced ? [] : before);
  for (const row of rows) {
    const key = row.key ?? "";
    if (!row.json?.length) {
      after.delete(key);
      continue;
    }
    const order = parseJson(row.json) as object;
    const earlier = before.get(key);
    const isSame = earlier !== undefined && JSON.stringify(earlier) === JSON.stringify(order);
    after.set(key, isSame ? earlier : order);
  }
  return after;
}
