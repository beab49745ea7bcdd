/** Samples the usage of the tasks and the machine, for the managers and for /metrics. */

import { OOM_KILLS_TOPIC } from "../../shared/domain/tasks/oom-topic.ts";
import type { Capability } from "../capability/capability.ts";
import { followMemory } from "./memory/memory-loop.ts";
import { NodeUsageReader } from "./node-usage-driver.ts";
import { UsageLoop } from "./stats-loop.ts";

export const usage: Capability = {
  name: "stats",
  start(node) {
    const { config, hostname, membership, runtime, worker, session, clock, logger, signal } = node;
    // The tasks of the fake runtime use none of this machine's memory.
    const onSample = runtime.name === "fake" ? undefined : followMemory(node);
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
      onSample,
      clock,
      logger,
      intervalMs: config.usageInterval,
    });
    return { run: () => loop.run(signal), metrics: () => loop.families() };
  },
};
