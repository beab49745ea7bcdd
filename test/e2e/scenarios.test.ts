/** What Swarm's users rely on, on three hosts. See test/features/swarm/README.md. */
import { afterAll, beforeAll, describe } from "vitest";
import { sockets } from "../features/api-sockets/sockets.ts";
import { addresses } from "../features/swarm/addresses.ts";
import { daemon } from "../features/swarm/daemon.ts";
import { engines } from "../features/swarm/engines.ts";
import { names } from "../features/swarm/names.ts";
import { ports } from "../features/swarm/ports.ts";
import { Site } from "../features/swarm/site.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { unavailable } from "../lib/machine.ts";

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
