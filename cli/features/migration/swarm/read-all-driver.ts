/** Reads a Swarm together with what its Raft files hide. */
import { poll, UNINTERRUPTED } from "../../../base/poll.ts";
import { type HiddenRead, readHidden } from "./raft/raft-driver.ts";
import type { SwarmSnapshot } from "./snapshot.ts";
import { type Engine, type EngineOfNode, readSwarm } from "./swarm-driver.ts";

const ATTEMPTS = 3;
const PAUSE_MS = 500;

/** Tries again if something is missing: the Swarm may have written or compacted its log meanwhile. */
export function readSwarmAndFiles(
  engine: Engine,
  engineOf?: EngineOfNode,
): Promise<{ readonly swarm: SwarmSnapshot; readonly hidden: HiddenRead }> {
  return poll(UNINTERRUPTED, {
    everyMs: PAUSE_MS,
    maxRounds: ATTEMPTS,
    ask: async () => {
      const swarm = await readSwarm(engine, engineOf);
      return { swarm, hidden: await readHidden(engine, swarm) };
    },
    until: ({ swarm, hidden }) =>
      hidden.secrets.size === swarm.secrets.length && hidden.logins.size === swarm.services.length,
  });
}
