import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { silentLogger } from "../../../../shared/util/logger.ts";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { tempFolder } from "../../../../test/lib/temp-folder.ts";
import { AddressScript } from "./script-driver.ts";

const ASKING = { asksLeader: true };

function edgeWith(askLeader) {
  const scriptFile = join(tempFolder(), "script");
  writeFileSync(scriptFile, '#!/bin/sh\nprintf "$1 " >> "$0.calls"\n', { mode: 0o755 });
  writeFileSync(`${scriptFile}.calls`, "");
  const options = {
    scriptFile,
    session: { askLeader },
    clock: new HandClock(),
    logger: silentLogger,
  };
  const script = new AddressScript(options, "192.0.2.7");
  /** Resolves with all calls so far, when the step is over. */
  const follow = async (held) => {
    await new Promise((resolve) => {
      options.onChange = resolve;
      script.follow(held);
    });
    return readFileSync(`${scriptFile}.calls`, "utf8");
  };
  return { script, follow, clock: options.clock };
}

test("each take needs an answer of its own, and the lack of one is no failure", async () => {
  const answers = [false, true, false, true];
  const { script, follow, clock } = edgeWith(async () => answers.shift());
  expect(await follow(ASKING)).toBe("");
  expect(await follow(ASKING)).toBe("take ");
  await clock.advance(60_000);
  expect(await follow(ASKING)).toBe("take ");
  expect([script.isTaken, script.failure]).toEqual([true, ""]);
  expect(await follow(ASKING)).toBe("take take ");
});

test("an edge that loses the election stops asking", async () => {
  const { script, follow } = edgeWith(
    (_ms, signal) =>
      new Promise((resolve) => signal.addEventListener("abort", () => resolve(false))),
  );
  const calls = follow(ASKING);
  script.follow(undefined);
  expect([await calls, script.isReleased]).toEqual(["", true]);
});

test("by default, an edge takes the address without a leader", async () => {
  expect(await edgeWith(async () => false).follow({})).toBe("take ");
});
