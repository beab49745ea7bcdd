/** The topics of one leader, on which a test answers in the nodes' place. */
import type { LeaderTopics } from "../../manager/topics/leader-topic.ts";
import type { Rows } from "../../shared/domain/topic.ts";

export interface HandTopic {
  /** By node. Undefined until the duty has given its first orders. */
  orders: ReadonlyMap<string, Rows<object>> | undefined;
  /** By node. */
  readonly reports: Map<string, Rows<object>>;
  /** Tells the duty that a node's reports have changed. */
  readonly onChange: (nodeId: string) => void;
}

export class HandTopics {
  readonly #opened = new Map<string, HandTopic>();

  /** For a duty's ports. */
  readonly leader = {
    open: ({ name }: { name: string }, onChange: HandTopic["onChange"]) => {
      const topic: HandTopic = { orders: undefined, reports: new Map(), onChange };
      this.#opened.set(name, topic);
      return {
        order: (orders: HandTopic["orders"]) => Object.assign(topic, { orders }),
        reportsOf: (nodeId: string) => topic.reports.get(nodeId),
      };
    },
  } as LeaderTopics;

  /** Undefined if no duty has opened it. */
  of({ name }: { name: string }): HandTopic | undefined {
    return this.#opened.get(name);
  }
}
