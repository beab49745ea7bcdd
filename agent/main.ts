/** The skepd process: its options, its log, its signals and its exit status. */

import "../shared/node/close-inherited-files.ts";
import { whyNeedsLinux } from "../shared/domain/specs/needs-linux.ts";
import { SKEP_VERSION } from "../shared/domain/version.ts";
import { waitForFarServers } from "../shared/node/far-servers.ts";
import { createLogger } from "../shared/node/logger.ts";
import { compactHeapAtRest } from "../shared/node/resting-heap.ts";
import { sourceStack } from "../shared/node/source-stack.ts";
import { enlargeThreadPool } from "../shared/node/thread-pool.ts";
import { raiseThreadPriority } from "../shared/node/thread-priority.ts";
import { messageOf } from "../shared/util/errors.ts";
import type { Logger } from "../shared/util/logger.ts";
import { parseConfig } from "./config/config.ts";
import { checkOnMachine, readConfigFile } from "./config/config-driver.ts";
import type { SkepdConfig } from "./config/config-schema.ts";
import { logFormatOf, logLevelOf } from "./config/log-settings.ts";
import { type StopDaemon, startDaemon } from "./daemon/daemon-driver.ts";
import { notifySystemd } from "./daemon/host-driver.ts";
import { boundExit } from "./programs/exit-driver.ts";

const STOP_TIMEOUT_MS = 30_000;

function configure(): { readonly config: SkepdConfig; readonly warnings: readonly string[] } {
  const result = parseConfig({
    argv: process.argv.slice(2),
    env: process.env,
    readFile: readConfigFile,
    version: SKEP_VERSION,
  });
  // The help works anywhere: a Mac makes the manual page of a server's package from it.
  const why = result.kind === "text" ? undefined : whyNeedsLinux(process.platform);
  if (why !== undefined) return refuse(`a node ${why}`);
  switch (result.kind) {
    case "config": {
      const refusal = checkOnMachine(result.config);
      return refusal === undefined ? result : refuse(refusal);
    }
    case "text":
      process.stdout.write(result.text);
      return process.exit(0);
    case "refused":
      return refuse(result.message);
  }
}

function refuse(message: string): never {
  process.stderr.write(`skepd: ${message}\n`);
  return process.exit(2);
}

function stopOn(signals: readonly NodeJS.Signals[], logger: Logger, stop: StopDaemon): void {
  let limit: NodeJS.Timeout | undefined;
  const setLimit = (ms: number): void => {
    clearTimeout(limit);
    limit = setTimeout(() => {
      logger.error({}, "did not stop in time");
      process.exit(1);
    }, ms).unref();
  };
  // The unit's own timeout stays short, for a restart of a skepd that hangs.
  const allow = (ms: number): Promise<void> => {
    setLimit(ms + STOP_TIMEOUT_MS);
    const message = `EXTEND_TIMEOUT_USEC=${(ms + 2 * STOP_TIMEOUT_MS) * 1_000}`;
    return notifySystemd(process.env, message).catch((error: unknown) =>
      logger.error({ err: messageOf(error) }, "could not ask systemd for time to stop the tasks"),
    );
  };
  for (const signal of signals) {
    process.on(signal, () => {
      if (limit !== undefined) return;
      logger.info({ signal }, "received a signal to stop");
      setLimit(STOP_TIMEOUT_MS);
      stop(allow).then(
        () => process.exit(0),
        (error: unknown) => {
          logger.error({ err: messageOf(error) }, "did not stop cleanly");
          process.exit(1);
        },
      );
    });
  }
}

async function main(): Promise<void> {
  boundExit();
  const { config, warnings } = configure();
  const logger = createLogger({
    name: "skepd",
    level: logLevelOf(config),
    format: logFormatOf(config),
  });
  for (const warning of warnings) logger.warn({}, warning);
  for (const event of ["uncaughtException", "unhandledRejection"] as const) {
    process.on(event, (error: unknown) => {
      logger.error(
        { err: messageOf(error), stack: sourceStack(error) },
        "skepd exits on an internal error",
      );
      process.exit(1);
    });
  }
  // Otherwise busy tasks would delay heartbeats and the node's networks.
  const refusal = raiseThreadPriority("above-normal");
  if (refusal !== undefined) logger.info({ reason: refusal }, "cannot raise skepd's priority");
  await enlargeThreadPool();
  compactHeapAtRest(logger);
  waitForFarServers();
  try {
    stopOn(["SIGTERM", "SIGINT"], logger, await startDaemon(config, logger));
  } catch (error) {
    logger.error({ err: messageOf(error) }, "skepd cannot start");
    process.exit(1);
  }
}

await main();
