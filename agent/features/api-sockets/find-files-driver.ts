/** Follows the links in the sources of a task's mounts. */
import { realpath, stat } from "node:fs/promises";
import { resolve } from "node:path";
import { type PathJob, pathJob } from "../../paths/jobs-driver.ts";
import type { FoundFile } from "./plan-socket.ts";

export const findFile: PathJob<string, FoundFile | undefined> = pathJob(
  "find a file",
  async (path: string) => {
    try {
      const realPath = await realpath(resolve(path));
      const { dev, ino } = await stat(realPath, { bigint: true });
      return { realPath, identity: `${dev}:${ino}` };
    } catch {
      return undefined; // the runtime says what is wrong with the path
    }
  },
);
