/** The nodes of a plan: each has at once done what a move asks of it. */

import type { Rows } from "../../../shared/domain/topic.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { LeaderTopic, LeaderTopics } from "../../topics/leader-topic.ts";

export const PLANNED_NODES: LeaderTopics = {
  open(topic, onChange): LeaderTopic<object, ReturnType<typeof topic.parseReport>> {
    type Report = ReturnType<typeof topic.parseReport>;
    let reports = new Map<NodeId, Rows<Report>>();
    let told = "";
    const done = (rows: Rows<object>): Rows<Report> =>
      new Map(
        [...rows].map(([key, order]) => [
          key,
          topic.parseReport({ ...order, identity: "", state: "done" }, key),
        ]),
      );
    return {
      order(byNode) {
        reports = new Map([...byNode].map(([nodeId, rows]) => [nodeId, done(rows)]));
        const text = JSON.stringify([...reports.values()].map((rows) => [...rows]));
        if (text === told) return;
        told = text;
        for (const nodeId of reports.keys()) onChange(nodeId);
      },
      reportsOf: (nodeId) => reports.get(nodeId),
    };
  },
};
