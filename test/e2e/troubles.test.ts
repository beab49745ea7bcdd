/** The page, the CLI and a message say what is wrong. See test/troubles/README.md. */
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { unavailable } from "../lib/machine.ts";
import { PICTURES } from "../troubles/pictures.ts";
import { takeTour } from "../troubles/tour.ts";
import { runTrial } from "../troubles/trial.ts";
import { TROUBLES } from "../troubles/troubles.ts";
import { LONG, startWorld, type TroubleWorld } from "../troubles/world.ts";

describe.skipIf(unavailable(...HOSTS_NEED, "chromium", "redis", "haproxy"))("troubles:", () => {
  let world: TroubleWorld;

  beforeAll(async () => {
    world = await startWorld();
  }, 600_000);
  afterEach(({ task }) => {
    if (task.result?.state === "fail") console.error(world.hosts.words());
  });
  afterAll(() => world?.stop());

  if (PICTURES !== "") test("takes a tour of the views", () => takeTour(world), 1_200_000);
  for (const trouble of TROUBLES.filter(({ isShort }) => LONG || isShort)) {
    test(`explains ${trouble.name}`, () => runTrial(world, trouble), 600_000);
  }

  test("leaves no warning of Node.js in a log", () => {
    for (const host of world.hosts.nodes) expect(host.log()).not.toMatch(/^\(node:\d+\) .*/m);
  });
});
