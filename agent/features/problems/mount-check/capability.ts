/** Tells the leader while a mount of a running task does not answer. The task runs on. */
import { SILENT_MOUNTS_TOPIC } from "../../../../shared/features/problems/mounts-topic.ts";
import type { Capability } from "../../../capability/capability.ts";
import { MountCheck } from "./mount-check-loop.ts";
import { answers, servedMountsOf } from "./served-mounts-driver.ts";

export const mountCheck: Capability = {
  name: "mount-check",
  start({ runtime, session, worker, clock, logger, signal }) {
    // The tasks of such a runtime are no processes of this machine.
    if (runtime.name === "fake" || runtime.folderIdentity === undefined) return undefined;
    const { report } = session.topics.follow(SILENT_MOUNTS_TOPIC, () => {});
    const ports = { worker, clock, logger, signal, report, answers, servedMountsOf };
    return { run: () => new MountCheck(ports).start() };
  },
};
