/** Reads the Raft files of the Swarm's manager on this machine. It opens them only to read. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { asCliError } from "../../../../base/exit.ts";
import type { SwarmSnapshot } from "../snapshot.ts";
import type { Engine } from "../swarm-driver.ts";
import { findHidden, type Hidden, type Wanted } from "./hidden.ts";
import { dataKeysOf } from "./keys.ts";

export interface HiddenRead extends Hidden {
  /** Says why the files could not be read at all. */
  readonly problem?: string;
}

export async function readHidden(engine: Engine, swarm: SwarmSnapshot): Promise<HiddenRead> {
  const { UnlockKey } = await engine.call("/swarm/unlockkey");
  return readHiddenIn(join(swarm.manager.dataRoot, "swarm"), UnlockKey ?? "", swarm);
}

/** @param folder such as /var/lib/docker/swarm */
export function readHiddenIn(folder: string, unlockKey: string, wanted: Wanted): HiddenRead {
  const nothing = { secrets: new Map(), logins: new Map() };
  try {
    const pem = readFileSync(join(folder, "certificates/swarm-node.key"), "utf8");
    const found = dataKeysOf(pem, unlockKey);
    if ("problem" in found) return { ...nothing, ...found };
    // Names begin with numbers of a fixed width, so they sort by age.
    const snapshots = pathsIn(join(folder, "raft/snap-v3-encrypted"), ".snap").toReversed();
    const logs = pathsIn(join(folder, "raft/wal-v3-encrypted"), ".wal");
    const files = { snapshots: contentsOf(snapshots), logs: contentsOf(logs) };
    return findHidden(files, found.keys, wanted);
  } catch (error) {
    const failure = asCliError(error);
    if (failure === undefined) throw error;
    return { ...nothing, problem: failure.message };
  }
}

function pathsIn(folder: string, ending: string): readonly string[] {
  const names = readdirSync(folder).filter((name) => name.endsWith(ending));
  return names.sort().map((name) => join(folder, name));
}

/** Holds one file at a time, since each file of the log has 64 MB. */
function* contentsOf(paths: readonly string[]): Generator<Uint8Array> {
  for (const path of paths) yield readFileSync(path);
}
