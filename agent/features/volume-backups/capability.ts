/** Backs up the volumes whose home this node is, when the leader says so. */
import type { Capability } from "../../capability/capability.ts";
import { followBackups } from "./backups-loop.ts";
import { Pauser } from "./pause-driver.ts";

export const volumeBackups: Capability = {
  name: "backups",
  start(node) {
    // The fake runtime's tasks have no files.
    if (node.runtime.name === "fake") return undefined;
    const pauser = new Pauser(node);
    return {
      run: () => pauser.recover(),
      tasks: { start: (id, start) => pauser.start(id, start) },
      stop: followBackups(node, pauser),
    };
  },
};
