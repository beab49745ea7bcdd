/** Reads the state for those who must get an answer without a quorum too. */
import { withTimeout } from "../../../../shared/node/with-timeout.ts";
import type { GatewayPorts } from "../../../api/ports.ts";

const CONFIRM_TIMEOUT_MS = 1_000;

/** Resolves with true once this manager's state is known to be the newest, or soon with false. */
export function confirmState({ consensus }: GatewayPorts, signal: AbortSignal): Promise<boolean> {
  return consensus.readBarrier(withTimeout(signal, CONFIRM_TIMEOUT_MS)).then(
    () => true,
    () => false,
  );
}
