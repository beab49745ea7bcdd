/** Replicas follow real load, down to zero. See test/features/autoscale/README.md. */
import { afterAll, afterEach, beforeAll, describe } from "vitest";
import { requests } from "../features/autoscale/requests.ts";
import { room } from "../features/autoscale/room.ts";
import { servers } from "../features/autoscale/servers.ts";
import { usage } from "../features/autoscale/usage.ts";
import { type ScaleWorld, startWorld } from "../features/autoscale/world.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { IS_LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";

describe.skipIf(unavailable(...HOSTS_NEED, "redis", "prometheus", "wrk", "haproxy"))(
  "autoscale:",
  () => {
    let world: ScaleWorld;

    beforeAll(async () => {
      world = await startWorld(IS_LONG ? 3 : 2);
    }, 600_000);
    afterEach(({ task }) => {
      if (task.result?.state === "fail") console.error(world.hosts.words());
    });
    afterAll(() => world?.stop());

    for (const [name, trials] of Object.entries({ requests, usage, room, servers })) {
      describe(`${name}:`, () => trials(() => world));
    }
  },
);
