/**
 * Looks for foreign changes in the containers' namespaces. One monitor on the host hears of their
 * devices and routes. `nft monitor` hears of its own namespace alone, so their tables are polled.
 */
import type { Clock, Instant } from "../../../../shared/clock.ts";
import { messageOf } from "../../../../shared/errors.ts";
import type { Logger } from "../../../../shared/logger.ts";
import { Reconciler } from "../../../../shared/node/reconciler.ts";
import { sleep } from "../../../../shared/node/sleep.ts";
import type { NetCommands } from "../commands/commands-driver.ts";
import type { ReconcileLoop } from "../reconcile-loop.ts";
import { isOfOtherNamespace } from "../watch/monitor-line.ts";
import type { ContainerPlane } from "./container-plane-driver.ts";

export interface ContainerChecksOptions {
  readonly containers: Pick<ContainerPlane, "verify" | "suspectAll" | "size">;
  /** These run in the engine's namespace. */
  readonly commands: Pick<NetCommands, "follow">;
  readonly passes: Pick<ReconcileLoop, "look">;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

const PERIOD_MS = 5_000;
/** With many containers, the period is this time multiplied by their number. */
const PER_CONTAINER_MS = 1_000;

/** Runs until the signal aborts. */
export function watchContainers(options: ContainerChecksOptions): void {
  const { containers, passes, clock, logger, signal } = options;
  const pass = async (): Promise<Instant> => {
    if (await containers.verify(signal)) {
      logger.warn({}, "restoring a container's virtual addresses or routes");
      passes.look("other");
    }
    return clock.now() + Math.max(PERIOD_MS, containers.size * PER_CONTAINER_MS);
  };
  const onFailure = (error: unknown): void =>
    logger.debug({ err: messageOf(error) }, "could not check containers");
  new Reconciler({ clock, signal, pass, onFailure, retryMs: PERIOD_MS }).wake();
  void followNamespaces(options);
}

/** The kernel tells the host of every namespace that has the other end of one of its veths. */
async function followNamespaces(options: ContainerChecksOptions): Promise<void> {
  const { containers, commands, clock, signal } = options;
  const onLine = (line: string): void => {
    if (isOfOtherNamespace(line)) containers.suspectAll();
  };
  while (!signal.aborted) {
    // No monitor has run for a while.
    containers.suspectAll();
    await commands.follow(
      "ip",
      ["monitor", "link", "address", "route", "all-nsid"],
      onLine,
      signal,
    );
    await sleep(clock, PERIOD_MS, signal);
  }
}
