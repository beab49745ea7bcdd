/** Watches the anonymous volumes of this node's tasks for their first data. */
import type { Capability } from "../../../capability/capability.ts";
import { HOST_DISK } from "../../../volumes/folder-driver.ts";
import { Records } from "../../../volumes/records-driver.ts";
import { AnonymousWatch } from "./watch-loop.ts";

export const anonymousVolumes: Capability = {
  name: "anonymous volumes",
  async start(node) {
    const { volumes } = node.runtime;
    if (volumes === undefined) return undefined;
    const records = new Records(node.config.dataRoot, HOST_DISK);
    const watch = new AnonymousWatch({ ...node, volumes, disk: HOST_DISK, records });
    await watch.restore();
    return { tasks: watch.hooks, run: async () => watch.start() };
  },
};
