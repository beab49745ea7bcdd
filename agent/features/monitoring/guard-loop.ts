/** Keeps this node's containers from the metrics port of the other nodes. */
import type { NodeAddress } from "../../../shared/features/monitoring/port-topic.ts";
import { Reconciler } from "../../../shared/node/reconciler.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { RepeatedWarning } from "../../../shared/util/repeated-warning.ts";
import type { CapabilityNode, RunningCapability } from "../../capability/capability.ts";
import { enterProcess, NetCommands } from "../../network/kernel/commands/commands-driver.ts";
import { MetricsGuard } from "./host-driver.ts";

const RETRY_MS = 5_000;
/** Other programs may flush the machine's firewall. */
const CHECK_MS = 30_000;

export interface RunningGuard extends RunningCapability {
  order(nodes: readonly NodeAddress[]): void;
}

/** The table outlasts a restart of skepd, as the containers do. */
export function keepGuard({
  kernel,
  clock,
  logger,
  signal,
}: CapabilityNode): RunningGuard | undefined {
  if (kernel === undefined) return undefined;
  const guard = new MetricsGuard(new NetCommands(enterProcess(kernel.namespace.pid)));
  const failed = new RepeatedWarning(
    logger,
    () => clock.now(),
    "cannot restrict access to the metrics port yet",
  );
  let nodes: readonly NodeAddress[] = [];
  const reconciler = new Reconciler({
    loop: { name: "keeping containers from the metrics port" },
    clock,
    signal,
    retryMs: RETRY_MS,
    pass: async () => {
      await guard.ensure(nodes, signal);
      return nodes.length > 0 ? clock.now() + CHECK_MS : null;
    },
    onFailure: (error) => failed.warn("", { error: messageOf(error) }),
  });
  return {
    order(given) {
      nodes = given;
      reconciler.wake();
    },
    async stop(why) {
      if (why === "leave") await guard.ensure([], AbortSignal.timeout(CHECK_MS));
    },
  };
}
