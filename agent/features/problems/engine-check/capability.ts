/** Tells the leader while the engine does not answer. Its containers may run on meanwhile. */
import { SILENT_ENGINE_TOPIC } from "../../../../shared/features/problems/engine-topic.ts";
import type { Capability } from "../../../capability/capability.ts";
import { checkEngine } from "./engine-check-loop.ts";

export const engineCheck: Capability = {
  name: "engine-check",
  start(node) {
    if (node.runtime.ping === undefined) return undefined;
    const topic = node.session.topics.follow(SILENT_ENGINE_TOPIC, () => {});
    return {
      run: () => checkEngine(node, (isUp) => topic.report("engine", isUp ? undefined : {})),
    };
  },
};
