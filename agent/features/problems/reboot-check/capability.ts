/** Tells the leader while the node's system asks for a reboot. */
import { NEEDS_REBOOT_TOPIC } from "../../../../shared/features/problems/reboot-topic.ts";
import type { Capability } from "../../../capability/capability.ts";
import { checkReboot } from "./reboot-check-loop.ts";

export const rebootCheck: Capability = {
  name: "reboot-check",
  start(node) {
    if (node.runtime.name === "fake") return undefined;
    const topic = node.session.topics.follow(NEEDS_REBOOT_TOPIC, () => {});
    return { run: () => checkReboot(node, (isDue) => topic.report("due", isDue ? {} : undefined)) };
  },
};
