/** Asks the leader which images only one node has. No other manager hears the nodes' reports. */
import type { SoleImage } from "../../shared/features/plan/loss.ts";
import { withTimeout } from "../../shared/node/with-timeout.ts";
import { askLeader } from "./ask-leader.ts";
import type { GatewayPorts } from "./ports.ts";
import { NO_BYTES } from "./requests.ts";

export const LIST_SOLE_IMAGES = "list-sole-images";
const TIMEOUT_MS = 2_000;

export async function askSoleImages(
  ports: GatewayPorts,
  signal: AbortSignal,
): Promise<readonly SoleImage[]> {
  const asked = { action: LIST_SOLE_IMAGES, argumentsJson: NO_BYTES };
  try {
    const answer = await askLeader(ports, asked, withTimeout(signal, TIMEOUT_MS));
    return (answer as { readonly images: readonly SoleImage[] }).images;
  } catch {
    // `skep status` must also answer during an election.
    return [];
  }
}
