/** Tells the leader how full the disks of the engine and of skepd are. */
import { DISKS_TOPIC } from "../../../../shared/features/problems/disks-topic.ts";
import type { Capability } from "../../../capability/capability.ts";
import { reportDisks } from "./disks-loop.ts";

export const disks: Capability = {
  name: "disks",
  start(node) {
    if (node.runtime.name === "fake") return undefined;
    const topic = node.session.topics.follow(DISKS_TOPIC, () => {});
    return {
      run: () => reportDisks(node, (use, disk) => topic.report(use, disk && { ...disk, use })),
    };
  },
};
