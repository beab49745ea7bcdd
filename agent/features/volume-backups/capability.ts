/** Backs up the volumes whose home this node is, when the leader says so. */
import type { Capability } from "../../capability/capability.ts";
import { followBackups } from "./backups-loop.ts";
import { Mirrors } from "./mirror/mirrors-loop.ts";
import { Pauser } from "./pause-driver.ts";

export const volumeBackups: Capability = {
  name: "backups",
  start(node) {
    // The fake runtime's tasks have no files.
    if (node.runtime.name === "fake") return undefined;
    const pauser = new Pauser(node);
    const mirrors = new Mirrors(node);
    const endBackups = followBackups(node, pauser, mirrors);
    return {
      async run() {
        await Promise.all([pauser.recover(), mirrors.run()]);
      },
      tasks: { start: (id, start) => pauser.start(id, start) },
      async stop() {
        await endBackups();
        await mirrors.stop();
      },
    };
  },
};
