/** One session's part in all topics: the orders that it has not got yet, and what it has reported. */
import type { skep } from "../../proto/messages.ts";
import { jsonBytes } from "../../shared/domain/api/json-bytes.ts";
import { inParts, type Rows, type WireRow } from "../../shared/domain/topic.ts";

type TopicChanges = skep.v1.TopicChanges.$Properties;

const REMOVED = new Uint8Array();

export class TopicLink {
  /** The parsed reports, by topic. */
  readonly reports: Map<string, Map<string, object>> = new Map();
  /** True once the session's first, complete reports are here. */
  hasReported = false;
  readonly #wake: () => void;
  /** The newest orders of each topic that has changed since the last message. */
  readonly #wanted = new Map<string, Rows<object>>();
  readonly #sent = new Map<string, Rows<object>>();
  #parts: TopicChanges[] = [];

  constructor(wake: () => void) {
    this.#wake = wake;
  }

  order(topic: string, orders: Rows<object>): void {
    if ((this.#wanted.get(topic) ?? this.#sent.get(topic)) === orders) return;
    this.#wanted.set(topic, orders);
    this.#wake();
  }

  /** Returns undefined if the node has all its orders. */
  next(): TopicChanges | undefined {
    if (this.#parts.length === 0 && this.#wanted.size > 0) this.#parts = this.#changes();
    return this.#parts.shift();
  }

  #changes(): TopicChanges[] {
    const replaced = [...this.#wanted.keys()].filter((topic) => !this.#sent.has(topic));
    const rows = [...this.#wanted].flatMap(([topic, orders]) => {
      const before = this.#sent.get(topic);
      this.#sent.set(topic, orders);
      return difference(topic, before ?? new Map(), orders);
    });
    this.#wanted.clear();
    if (replaced.length === 0 && rows.length === 0) return [];
    return inParts(rows).map((part, index) => (index === 0 ? { ...part, replaced } : part));
  }
}

function difference(topic: string, before: Rows<object>, after: Rows<object>): WireRow[] {
  const rows: WireRow[] = [];
  for (const [key, order] of after) {
    const earlier = before.get(key);
    if (earlier === order) continue;
    if (earlier !== undefined && JSON.stringify(earlier) === JSON.stringify(order)) continue;
    rows.push({ topic, key, json: jsonBytes(order) });
  }
  for (const key of before.keys()) if (!after.has(key)) rows.push({ topic, key, json: REMOVED });
  return rows;
}
