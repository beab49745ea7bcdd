/** The page, the CLI and a message say what is wrong. See test/features/problems/README.md. */
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { describeEngineDisks } from "../features/problems/engine-disks.ts";
import { FAILED_DEPLOYS } from "../features/problems/failed-deploys.ts";
import { testHangs } from "../features/problems/hangs.ts";
import { PICTURES } from "../features/problems/pictures.ts";
import { SHORTFALLS } from "../features/problems/shortfalls.ts";
import { sickHostsTests } from "../features/problems/sick-hosts.ts";
import { takeTour } from "../features/problems/tour.ts";
import { runTrial } from "../features/problems/trial.ts";
import { TROUBLES } from "../features/problems/troubles.ts";
import { UPKEEP } from "../features/problems/upkeep.ts";
import { startWorld, type TroubleWorld } from "../features/problems/world.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { LONG, longIf } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";

/** The last one leaves the hosts' `Date` ahead. */
const TRIALS = Object.entries({ ...FAILED_DEPLOYS, ...SHORTFALLS, ...UPKEEP });

describe.skipIf(unavailable(...HOSTS_NEED, "chromium", "redis", "haproxy"))("troubles:", () => {
  let world: TroubleWorld;

  beforeAll(async () => {
    world = await startWorld();
  }, 600_000);
  afterEach(async ({ task }) => {
    if (task.result?.state !== "fail") return;
    console.error(world.hosts.words());
    await world.removeAllButShop();
  });
  afterAll(() => world?.stop());

  if (PICTURES !== "") test("takes a tour of the views", () => takeTour(world), 1_200_000);
  for (const trouble of TROUBLES) {
    const options = { ...longIf(!trouble.isShort), timeout: 600_000 };
    test(`explains ${trouble.name}`, options, () => runTrial(world, trouble));
  }
  for (const [name, play] of TRIALS) test(name, { ...LONG, timeout: 900_000 }, () => play(world));

  test("leaves no warning of Node.js in a log", () => {
    for (const host of world.hosts.nodes) expect(host.log()).not.toMatch(/^\(node:\d+\) .*/m);
  });
});

describeEngineDisks();
describe.skipIf(unavailable(...HOSTS_NEED))("H11, hangs:", LONG, testHangs);
describe.skipIf(unavailable(...HOSTS_NEED))("H7, H10, sick nodes:", LONG, sickHostsTests);
