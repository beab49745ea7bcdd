/** Joins the duties' topics with the nodes' sessions, for one term. */

import type { Rows, Topic, WireRow } from "../../shared/domain/topic.ts";
import { parseJson, refuse } from "../../shared/util/document.ts";
import { invariant, messageOf } from "../../shared/util/errors.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { LeaderTopic, LeaderTopics } from "./leader-topic.ts";
import { TopicLink } from "./topic-link.ts";

interface OpenTopic {
  readonly topic: Topic<object, object>;
  readonly onChange: (nodeId: NodeId) => void;
  /** Undefined until the duty has given its first orders. */
  orders: ReadonlyMap<NodeId, Rows<object>> | undefined;
}

const NO_ROWS: Rows<never> = new Map<string, never>();

export class TopicHub implements LeaderTopics {
  readonly #topics = new Map<string, OpenTopic>();
  readonly #links = new Map<NodeId, TopicLink>();
  readonly #complain: (nodeId: NodeId, reason: string) => void;

  constructor(complain: (nodeId: NodeId, reason: string) => void) {
    this.#complain = complain;
  }

  open<Order extends object, Report extends object>(
    topic: Topic<Order, Report>,
    onChange: (nodeId: NodeId) => void,
  ): LeaderTopic<Order, Report> {
    const { name } = topic;
    invariant(!this.#topics.has(name), `the topic ${name} is open already`);
    const open: OpenTopic = { topic, onChange, orders: undefined };
    this.#topics.set(name, open);
    const reportsOf = (nodeId: NodeId): Rows<Report> | undefined => {
      const link = this.#links.get(nodeId);
      if (link?.hasReported !== true) return undefined;
      return (link.reports.get(name) as Rows<Report> | undefined) ?? NO_ROWS;
    };
    return { order: (byNode) => this.#order(open, byNode), reportsOf };
  }

  #order(open: OpenTopic, byNode: ReadonlyMap<NodeId, Rows<object>>): void {
    const concerned = [...(open.orders ?? this.#links).keys(), ...byNode.keys()];
    // The copies let the duty go on changing its maps.
    const orders = new Map([...byNode].map(([nodeId, rows]) => [nodeId, new Map(rows)]));
    open.orders = orders;
    for (const nodeId of concerned) {
      this.#links.get(nodeId)?.order(open.topic.name, orders.get(nodeId) ?? NO_ROWS);
    }
  }

  /** `wake` is called when the link has something to send. */
  connect(nodeId: NodeId, wake: () => void): TopicLink {
    const link = new TopicLink(wake);
    this.#links.set(nodeId, link);
    for (const [name, { orders }] of this.#topics) {
      if (orders !== undefined) link.order(name, orders.get(nodeId) ?? NO_ROWS);
    }
    return link;
  }

  disconnect(nodeId: NodeId): void {
    const hadReported = this.#links.get(nodeId)?.hasReported === true;
    this.#links.delete(nodeId);
    if (hadReported) for (const { onChange } of this.#topics.values()) onChange(nodeId);
  }

  /** Ignores rows of unknown topics, which a later version may send. A refused row is removed. */
  receive(nodeId: NodeId, rows: readonly WireRow[], more: boolean): void {
    const link = this.#links.get(nodeId);
    if (link === undefined) return;
    const changed = new Set<OpenTopic>();
    for (const row of rows) {
      const open = this.#topics.get(row.topic);
      if (open === undefined) continue;
      const reports = link.reports.getOrInsertComputed(row.topic, () => new Map<string, object>());
      changed.add(open);
      try {
        setReport(reports, open.topic, row);
      } catch (error) {
        reports.delete(row.key);
        this.#complain(nodeId, `a report on ${row.topic}: ${messageOf(error)}`);
      }
    }
    const isFirst = !link.hasReported && !more;
    link.hasReported ||= !more;
    if (!link.hasReported) return;
    for (const { onChange } of isFirst ? this.#topics.values() : changed) onChange(nodeId);
  }
}

function setReport(
  reports: Map<string, object>,
  { parseReport, maxReports }: Topic<object, object>,
  { key, json }: WireRow,
): void {
  if (json.length === 0) reports.delete(key);
  else if (reports.has(key) || reports.size < maxReports) {
    reports.set(key, parseReport(parseJson(json), key));
  } else refuse("rows", `more than ${maxReports}: expected at most that many`);
}
