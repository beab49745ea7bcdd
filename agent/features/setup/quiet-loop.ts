/** Watches for a time without a package manager, while the leader asks for one. */
import { Reconciler } from "../../../shared/node/reconciler.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { CapabilityNode } from "../../capability/capability.ts";

const LOOK_MS = 1_000;
/** An upgrade runs several programs in a row, and a command that is alive renews its step after them. */
export const QUIET_MS = 30_000;

/** Returns a function that takes the key of the leader's order, or undefined without one. */
export function watchQuiet(
  { clock, signal, logger }: Pick<CapabilityNode, "clock" | "signal" | "logger">,
  isBusy: () => Promise<boolean>,
  tell: (key: string, isQuiet: boolean) => void,
): (key: string | undefined) => void {
  let asked: { readonly key: string; quietLooks: number } | undefined;
  const pass = async (): Promise<Instant | null> => {
    const order = asked;
    if (order === undefined) return null;
    const before = order.quietLooks;
    // A look that fails is no quiet one.
    order.quietLooks = 0;
    try {
      if (!(await isBusy())) order.quietLooks = before + 1;
    } finally {
      if (order === asked) tell(order.key, order.quietLooks * LOOK_MS > QUIET_MS);
    }
    return clock.now() + LOOK_MS;
  };
  const onFailure = (error: unknown): void =>
    logger.warn({ err: messageOf(error) }, "cannot tell whether a package manager runs");
  const loop = { name: "watching for a package manager" };
  const reconciler = new Reconciler({ loop, clock, signal, pass, onFailure, retryMs: LOOK_MS });
  return (key) => {
    if (key === asked?.key) return;
    if (asked !== undefined) tell(asked.key, false);
    asked = key === undefined ? undefined : { key, quietLooks: 0 };
    reconciler.wake();
  };
}
