/** Asks this edge's health path, as a load balancer would. */

import { text } from "node:stream/consumers";
import { HEALTH_PATH, HEALTHY_TEXT } from "../../../../shared/features/sites/route.ts";
import { get } from "../../../../shared/node/owned/http.ts";
import { sleep } from "../../../../shared/node/sleep.ts";
import type { Clock } from "../../../../shared/util/clock.ts";
import type { HostPort } from "../../../../shared/util/host-port.ts";
import type { Dial } from "../../../sockets/dial/dial-driver.ts";

export interface HealthOptions {
  readonly dial: Dial;
  readonly edge: HostPort;
  readonly clock: Clock;
}

const PAUSE_MS = 500;
const ANSWER_MS = 2_000;
/** A move breaks the visitors' connections, so one late answer is not enough for it. */
const MISSES = 2;

/** Reports each change until the signal aborts. The edge counts as not serving at first. */
export async function watchHealth(
  options: HealthOptions,
  onChange: (serves: boolean) => void,
  signal: AbortSignal,
): Promise<void> {
  let misses = MISSES;
  while (!signal.aborted) {
    const served = misses < MISSES;
    misses = (await isHealthy(options)) ? 0 : misses + 1;
    if (served !== misses < MISSES && !signal.aborted) onChange(!served);
    await sleep(options.clock, PAUSE_MS, signal);
  }
}

async function isHealthy({ dial, edge }: HealthOptions): Promise<boolean> {
  const socket = await dial(edge);
  if (socket === undefined) return false;
  const request = { path: HEALTH_PATH, createConnection: () => socket.resume() };
  try {
    return await new Promise<boolean>((resolve) => {
      const fail = (): void => resolve(false);
      get({ ...request, signal: AbortSignal.timeout(ANSWER_MS) }, (answer) => {
        if (answer.statusCode !== 200) return fail();
        // Another web server on this port may answer every path with 200.
        text(answer).then((body) => resolve(body.includes(HEALTHY_TEXT)), fail);
      }).on("error", fail);
    });
  } finally {
    socket.destroy();
  }
}
