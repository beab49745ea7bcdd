/** Pings the engine every few seconds, and looks for its firewall rules. */
import type { EngineFault } from "../../../../shared/features/problems/engine-topic.ts";
import { hostRoot } from "../../../../shared/node/host-root.ts";
import { sleepUntilTick } from "../../../../shared/node/sleep.ts";
import { bounded } from "../../../../shared/node/with-timeout.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { CapabilityNode } from "../../../capability/capability.ts";
import { EngineClient } from "../../../engine/client-driver.ts";
import { enterProcess, NetCommands } from "../../../network/kernel/commands/commands-driver.ts";
import { findLostRules } from "./rules-driver.ts";

const PERIOD_MS = 5_000;
const RULES_PERIOD_MS = 20_000;

/** The runtime's watcher logs why the engine is away, so the errors are not logged here. */
export async function checkEngine(
  { runtime, clock, signal }: CapabilityNode,
  tell: (isUp: boolean) => void,
): Promise<void> {
  // The engine counts as silent until its first answer, or a restart of skepd would end its problem.
  tell(false);
  while (!signal.aborted) {
    const isUp = await bounded(clock, PERIOD_MS, signal, async (limit) =>
      runtime.ping?.(limit),
    ).then(
      () => true,
      () => false,
    );
    if (!signal.aborted) tell(isUp);
    await sleepUntilTick(clock, PERIOD_MS, signal);
  }
}

export async function checkRules(
  { kernel, config, clock, logger, signal }: CapabilityNode,
  tell: (lost: EngineFault | undefined) => void,
): Promise<void> {
  if (kernel === undefined || !config.engine.startsWith("unix://")) return;
  const engine = new EngineClient(config.engine);
  const commands = new NetCommands(enterProcess(kernel.namespace.pid));
  while (!signal.aborted) {
    const lost = await findLostRules(engine, commands, hostRoot(), signal).catch(
      (error: unknown) => {
        logger.debug({ error: messageOf(error) }, "cannot look for the engine's rules");
        return undefined;
      },
    );
    if (!signal.aborted) tell(lost);
    // The rules are gone for a moment while the engine or firewalld restarts.
    await sleepUntilTick(clock, lost === undefined ? RULES_PERIOD_MS : PERIOD_MS, signal);
  }
  engine.close();
}
