/** A label gives a site HTTPS, and no change fails a request. See test/features/sites/README.md. */
import { afterAll, beforeAll, beforeEach, describe } from "vitest";
import { applications } from "../features/sites/applications.ts";
import { certificates } from "../features/sites/certificates.ts";
import { deploys } from "../features/sites/deploys.ts";
import { floating } from "../features/sites/floating.ts";
import { notReady } from "../features/sites/not-ready.ts";
import { oneHost } from "../features/sites/one-host.ts";
import { outsideCa } from "../features/sites/outside-ca.ts";
import { proxies } from "../features/sites/proxies.ts";
import { refusals } from "../features/sites/refusals.ts";
import { restarts } from "../features/sites/restarts.ts";
import { routes } from "../features/sites/routes.ts";
import { rules } from "../features/sites/rules.ts";
import { upkeep } from "../features/sites/upkeep.ts";
import { World } from "../features/sites/world.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { unavailable } from "../lib/machine.ts";

const TRIALS = {
  routes,
  refusals,
  deploys,
  "not ready": notReady,
  restarts,
  upkeep,
  applications,
  "outside CA": outsideCa,
  rules,
  proxies,
  certificates,
};

describe.skipIf(unavailable(...HOSTS_NEED, "openssl"))("https:", () => {
  let world: World;

  beforeAll(async () => {
    world = await World.start();
  }, 600_000);
  beforeEach(({ onTestFailed }) => {
    const logs = world.hosts.nodes.map((host) => ({ host, from: host.log().length }));
    onTestFailed(() => {
      for (const { host, from } of logs) console.error(`${host.name}:\n${host.log().slice(from)}`);
    });
  });
  afterAll(() => world?.stop());

  for (const [name, trials] of Object.entries(TRIALS)) {
    describe(`${name}:`, () => trials(() => world));
  }
});

describe.skipIf(unavailable(...HOSTS_NEED))("https, one host:", oneHost);
describe.skipIf(unavailable(...HOSTS_NEED))("https, floating:", floating);
