/** Passes requests to the manager's live thread, which starts a little later than the manager. */
import { existsSync } from "node:fs";
import { liveSocketOf } from "../../../shared/domain/nodes/live-socket.ts";
import { systemClock } from "../../../shared/node/clock.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import { withTimeout } from "../../../shared/node/with-timeout.ts";
import { type Exchange, type ProxyParts, toManager } from "./exchange.ts";

const START_MS = 10_000;
const LOOK_MS = 50;

export async function toLiveState(parts: ProxyParts, exchange: Exchange): Promise<void> {
  // Refuses on workers.
  parts.live();
  const end = withTimeout(exchange.signal, START_MS);
  const socket = liveSocketOf(parts.life.apiSocket);
  while (!existsSync(socket) && !end.aborted) await sleep(systemClock, LOOK_MS, end);
  await toManager({ ...parts, manager: parts.live, writes: undefined }, exchange);
}
