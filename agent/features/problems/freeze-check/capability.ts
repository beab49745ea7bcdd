/** Tells the leader which running tasks are paused, or stopped by a signal. */
import { FROZEN_TASKS_TOPIC } from "../../../../shared/features/problems/frozen-topic.ts";
import type { Capability } from "../../../capability/capability.ts";
import { findProcessList } from "../../../runtime/usage/cgroup-usage-driver.ts";
import { checkFreezes } from "./freeze-check-loop.ts";
import { isStopped } from "./stopped-driver.ts";

export const freezeCheck: Capability = {
  name: "freeze-check",
  start(node) {
    // Only a container has a cgroup and sockets that are all its own.
    const find = node.runtime.name === "docker" ? findProcessList : async () => undefined;
    const { report } = node.session.topics.follow(FROZEN_TASKS_TOPIC, () => {});
    return { run: () => checkFreezes({ ...node, report, findProcessList: find, isStopped }) };
  },
};
