/** Samples the usage of the tasks and the machine, for the managers and for /metrics. */

import { OOM_KILLS_TOPIC } from "../../shared/domain/tasks/oom-topic.ts";
import type { Capability } from "../capability/capability.ts";
import { NodeUsageReader } from "./node-usage-driver.ts";
import { UsageLoop } from "./stats-loop.ts";

export const usage: Capability = {
  name: "stats",
  start({ config, hostname, membership, runtime, worker, session, clock, logger, signal }) {
    const reader = new NodeUsageReader();
    const loop = new UsageLoop({
      runtime,
      running: () => worker.running(),
      describe: (id) => worker.described(id),
      state: () => ({
        states: [...worker.statuses()].map(([, status]) => status.state),
        connected: session.connected,
      }),
      node: { nodeId: membership.nodeId, hostname },
      readNode: () => reader.read(),
      send: (batch) => session.sendUsage(batch),
      reportOomKills: session.topics.follow(OOM_KILLS_TOPIC, () => {}).report,
      clock,
      logger,
      intervalMs: config.usageInterval,
    });
    return { run: () => loop.run(signal), metrics: () => loop.families() };
  },
};
