/** Reads a Swarm together with what its Raft files hide. */
import { setTimeout as pause } from "node:timers/promises";
import { type HiddenRead, readHidden } from "./raft/raft-driver.ts";
import type { SwarmSnapshot } from "./snapshot.ts";
import { type Engine, type EngineOfNode, readSwarm } from "./swarm-driver.ts";

const ATTEMPTS = 3;
const PAUSE_MS = 500;

/** Tries again if something is missing: the Swarm may have written or compacted its log meanwhile. */
export async function readSwarmAndFiles(
  engine: Engine,
  engineOf?: EngineOfNode,
): Promise<{ readonly swarm: SwarmSnapshot; readonly hidden: HiddenRead }> {
  for (let attempt = 1; ; attempt++) {
    const swarm = await readSwarm(engine, engineOf);
    const hidden = await readHidden(engine, swarm);
    const isWhole =
      hidden.secrets.size === swarm.secrets.length && hidden.logins.size === swarm.services.length;
    if (isWhole || attempt === ATTEMPTS) return { swarm, hidden };
    await pause(PAUSE_MS);
  }
}
