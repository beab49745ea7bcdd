/** Serves the connections on which a manager reaches a task's container or this node's images. */

import type { Duplex } from "node:stream";
import { messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { SearchCalls } from "../features/logs/search-server.ts";
import type { MigrationCalls } from "../features/migration/calls-server.ts";
import { keepLastOutput } from "../features/run/last-output-driver.ts";
import { answerExtractions } from "../features/volume-backups/extract-server.ts";
import type { ResticHost } from "../features/volume-backups/restic-driver.ts";
import type { Images } from "../images/images-driver.ts";
import { serveNodeImages } from "../images/node-images-server.ts";
import { ProcessRuntime } from "../runtime/process/process-driver.ts";
import type { Runtime } from "../runtime/runtime.ts";
import type { ServedTask } from "../session/task-streams.ts";
import { ProcessApi } from "../task-api/process-api-server.ts";

export interface TaskCallsOptions extends ResticHost {
  readonly runtime: Runtime;
  readonly images: Images;
  readonly migration: MigrationCalls;
  readonly searches: SearchCalls;
  /** Passes the connection's calls on to the engine, for one container. */
  readonly serveContainer: (connection: Duplex, containerId: string) => void;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

/** The returned function serves the node's images if it gets no task. */
export function serveTaskCalls(
  options: TaskCallsOptions,
): (connection: Duplex, task: ServedTask | undefined) => void {
  const { runtime, images, migration, searches, serveContainer, logger, signal } = options;
  const extractions = answerExtractions(options, logger);
  const serveImages = serveNodeImages(
    images,
    logger.child({ part: "images" }),
    (request, response) =>
      migration.answer(request, response) ||
      searches.answer(request, response) ||
      extractions(request, response),
  );
  const processes = runtime instanceof ProcessRuntime ? new ProcessApi(runtime, logger) : undefined;
  const serveTask = async (connection: Duplex, task: ServedTask): Promise<void> => {
    const observed = await runtime.inspect(task.id, signal);
    keepLastOutput(connection, async () => (await runtime.hasExited?.(task.id)) === true);
    if (processes !== undefined) processes.serve(connection, task);
    // Given a task's id, the engine answers that there is no such container.
    else serveContainer(connection, observed?.containerId ?? task.id);
  };
  return (connection, task) => {
    if (task === undefined) return serveImages(connection);
    serveTask(connection, task).catch((error: unknown) => {
      logger.warn({ task: task.id, error: messageOf(error) }, "cannot serve a task's API");
      connection.destroy();
    });
  };
}
