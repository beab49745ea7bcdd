/** Measures tasks and asks servers for the leader's autoscaler, while it gives orders for that. */
import { SIGNALS_TOPIC } from "../../../shared/features/autoscale/signals-topic.ts";
import type { Capability } from "../../capability/capability.ts";
import { SignalsLoop } from "./signals-loop.ts";

export const loadSignals: Capability = {
  name: "load-signals",
  start(node) {
    const loop = new SignalsLoop(node, (key, report) => topic.report(key, report));
    const topic = node.session.topics.follow(SIGNALS_TOPIC, (orders) => loop.follow(orders));
    return {};
  },
};
