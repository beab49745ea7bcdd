/** Runs in the engine's network namespace, and hands its parent a socket for each request. */

import type { HostPort } from "../../../shared/util/host-port.ts";
import { dialDirectly } from "./dial-driver.ts";

async function answer({ id, ...to }: HostPort & { readonly id: number }): Promise<void> {
  const socket = await dialDirectly(to);
  // A socket that fails before it is sent arrives as none.
  process.send?.(id, socket);
}

process.on("message", (request) => void answer(request as Parameters<typeof answer>[0]));
process.once("disconnect", () => process.exit(0));
