/** What Swarm's users rely on, on three hosts. See test/scenarios/README.md. */
import { afterAll, beforeAll, describe } from "vitest";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { unavailable } from "../lib/machine.ts";
import { addresses } from "../scenarios/addresses.ts";
import { daemon } from "../scenarios/daemon.ts";
import { engines } from "../scenarios/engines.ts";
import { names } from "../scenarios/names.ts";
import { ports } from "../scenarios/ports.ts";
import { Site } from "../scenarios/site.ts";
import { sockets } from "../scenarios/sockets.ts";

// The last two restart daemons and change a host's address.
const SCENARIOS = { sockets, names, ports, engines, daemon, addresses };

describe.skipIf(unavailable(...HOSTS_NEED))("scenarios", () => {
  const site = new Site();
  beforeAll(() => site.start(), 600_000);
  afterAll(() => site.stop());

  for (const [name, declare] of Object.entries(SCENARIOS)) {
    describe(`${name}:`, () => {
      afterAll(() => site.removeServices());
      declare(site);
    });
  }
});
