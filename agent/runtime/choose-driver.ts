/** Chooses this machine's runtime: a container engine, or processes. */

import { join } from "node:path";
import type { Clock } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { connectionErrorOf, EngineClient } from "../engine/client-driver.ts";
import type { EngineWrites } from "../engine/writes/engine-writes-driver.ts";
import { DockerRuntime } from "./docker/docker-driver.ts";
import type { ClusterImageSource } from "./docker/image-sources.ts";
import { TaskFiles } from "./files-driver.ts";
import { ProcessRuntime } from "./process/process-driver.ts";

export interface RuntimeChoice {
  /** Empty: tasks are processes. */
  readonly engine: string;
  readonly dataRoot: string;
  /** EXEC_ROOT; holds secrets and configs in memory. */
  readonly runFolder: string;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The operator named the engine, so its absence is an error. */
  readonly engineRequired?: boolean;
  readonly images?: ClusterImageSource;
  readonly writes?: EngineWrites | undefined;
}

export const TASKS_SHARE_USER: string =
  "skepd is not root, so tasks run as its own user: they can read each other's files and this " +
  "node's keys";

const ASK_BOUND_MS = 10_000;

export async function chooseRuntime(
  choice: RuntimeChoice,
): Promise<DockerRuntime | ProcessRuntime> {
  const { clock, logger, dataRoot } = choice;
  const files = new TaskFiles(choice.runFolder || join(dataRoot, "run"), logger);
  if (choice.engine !== "" && (await answers(choice))) {
    return new DockerRuntime({
      engine: choice.engine,
      writes: choice.writes,
      files,
      clock,
      logger,
      ...(choice.images !== undefined && { images: choice.images }),
    });
  }
  if (process.getuid?.() !== 0) logger.warn({ uid: process.getuid?.() }, TASKS_SHARE_USER);
  return new ProcessRuntime({ dataRoot, files, clock, logger });
}

async function answers({ engine, engineRequired, logger }: RuntimeChoice): Promise<boolean> {
  const client = new EngineClient(engine);
  try {
    const api = await client.version(AbortSignal.timeout(ASK_BOUND_MS));
    logger.info({ engine, api }, "tasks run as containers of this engine");
    return true;
  } catch (error) {
    if (engineRequired === true || !isAbsent(error)) throw error;
    const reason = messageOf(error);
    logger.warn({ engine, reason }, "no container engine answers: tasks run as processes");
    return false;
  } finally {
    client.close();
  }
}

/**
 * Other errors mean that the engine is starting. If skepd ran processes then, the node would lose
 * its containers.
 */
function isAbsent(error: unknown): boolean {
  const code = connectionErrorOf(error);
  return code === "ENOENT" || code === "EACCES";
}
