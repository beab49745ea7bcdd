import { existsSync, readdirSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { systemClock } from "../../../../shared/node/clock.ts";
import { silentLogger } from "../../../../shared/util/logger.ts";
import { needing } from "../../../../test/lib/later.ts";
import { tempFolder } from "../../../../test/lib/temp-folder.ts";
import { eventually } from "../../../../test/lib/wait.ts";
import { Ownership } from "./owner-driver.ts";

const BOUND_MS = 20_000;

describe("ownership of a network host", needing("flock"), () => {
  let folder: string;
  let agents: Ownership[];
  beforeEach(() => {
    folder = tempFolder();
    agents = [];
  });
  afterEach(() => {
    for (const agent of agents) agent.close();
  });

  function agent(): Ownership {
    const one = new Ownership({
      networkHost: "boot/1",
      folder,
      clock: systemClock,
      logger: silentLogger,
      onOwned: () => {},
      onLost: () => {},
    });
    agents.push(one);
    return one;
  }
  const owns = (one: Ownership): Promise<boolean> =>
    eventually("it owns the network host", BOUND_MS, () => one.owned);

  test("passes to the next agent when the owner stops", async () => {
    const first = agent();
    await owns(first);
    const next = agent();
    first.close();
    await owns(next);
  });

  test("stays with the only agent until it leaves, without leftover files", async () => {
    const alone = agent();
    await owns(alone);
    expect(await alone.handOver()).toBe(false);
    expect(readdirSync(folder)).not.toEqual([]);
    alone.leave();
    expect(existsSync(folder) && readdirSync(folder)).toEqual([]);
  });

  test("is not gained by locking a removed file", async () => {
    const left = agent();
    await owns(left);
    const next = agent();
    left.leave();
    await owns(next);
    expect(readdirSync(folder)).not.toEqual([]);
  });
});
