/** Follows the links in the sources of a task's mounts. */
import { realpath, stat } from "node:fs/promises";
import { resolve } from "node:path";
import { Slots } from "../../../shared/node/slots.ts";
import { untilAborted } from "../../../shared/node/until-aborted.ts";
import type { FoundFile } from "./plan-socket.ts";

export class FileFinder {
  /** A dead NFS server blocks the thread that asks, and Node.js has only four for all files. */
  readonly #thread = new Slots(1);

  /** Adds the files that exist to `found`, until `signal` aborts. */
  async find(
    paths: readonly string[],
    found: Map<string, FoundFile>,
    signal: AbortSignal,
  ): Promise<void> {
    for (const path of paths) {
      const asked = this.#thread.run(signal, () => findFile(path));
      const file = await untilAborted(asked, signal);
      if (file !== undefined) found.set(path, file);
    }
  }
}

async function findFile(path: string): Promise<FoundFile | undefined> {
  try {
    const realPath = await realpath(resolve(path));
    const { dev, ino } = await stat(realPath, { bigint: true });
    return { realPath, identity: `${dev}:${ino}` };
  } catch {
    return undefined; // the runtime says what is wrong with the path
  }
}
