/** Tells the leader while a mount of a running task does not answer or is full. The task runs on. */
import {
  FULL_MOUNTS_TOPIC,
  SILENT_MOUNTS_TOPIC,
} from "../../../../shared/features/problems/mounts-topic.ts";
import type { Capability } from "../../../capability/capability.ts";
import { MountCheck } from "./mount-check-loop.ts";
import { stateOf, watchedMountsOf } from "./mounts-driver.ts";

export const mountCheck: Capability = {
  name: "mount-check",
  start({ runtime, session, worker, clock, logger, signal }) {
    // The tasks of such a runtime are no processes of this machine.
    if (runtime.name === "fake" || runtime.folderIdentity === undefined) return undefined;
    const topics = {
      silent: session.topics.follow(SILENT_MOUNTS_TOPIC, () => {}),
      full: session.topics.follow(FULL_MOUNTS_TOPIC, () => {}),
    };
    const check = new MountCheck({
      ...{ worker, clock, logger, signal, stateOf, watchedMountsOf },
      report: (fault, device, mount) => topics[fault].report(device, mount),
    });
    return { run: () => check.start() };
  },
};
