/** Tells the leader when a node whose reboot is overdue can take its tasks back. */
import { LATE_REBOOT_TOPIC } from "../../../shared/features/setup/late-reboot-topic.ts";
import type { Capability } from "../../capability/capability.ts";
import { runsPackageManager } from "./package-manager-driver.ts";
import { watchQuiet } from "./quiet-loop.ts";

export const lateReboot: Capability = {
  name: "late-reboot",
  start(node) {
    const isBusy = node.runtime.name === "fake" ? async () => false : runsPackageManager;
    const ask = watchQuiet(node, isBusy, (key, isQuiet) =>
      topic.report(key, isQuiet ? {} : undefined),
    );
    const topic = node.session.topics.follow(LATE_REBOOT_TOPIC, (orders) =>
      ask([...orders.keys()][0]),
    );
    return {};
  },
};
