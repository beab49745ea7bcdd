import { expect, test } from "vitest";
import { systemClock } from "../../../shared/node/clock.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { SavedOrders } from "./saved-orders-loop.ts";

test("a write that fails keeps the old file, unless that lacks a rule", async () => {
  const options = { folder: tempFolder(), clock: systemClock, logger: silentLogger };
  const saved = new SavedOrders({ ...options, signal: AbortSignal.abort() });
  const save = (row: object) => {
    saved.save({ sites: new Map([["shop", row]]) });
    return saved.close();
  };
  const unwritable = {
    toJSON() {
      throw new Error("the disk is full");
    },
  };
  await save({ name: "shop" });
  await expect(save(unwritable)).rejects.toThrow("the disk is full");
  expect((await saved.load()).sites.get("shop")).toEqual({ name: "shop" });
  await expect(save({ ...unwritable, rules: { users: [] } })).rejects.toThrow("the disk is full");
  expect((await saved.load()).sites).toBeUndefined();
});

test("the next skepd learns whether the firewall was open", async () => {
  const options = { folder: tempFolder(), clock: systemClock, logger: silentLogger };
  const found = [];
  for (const wasOpen of [true, true, false, false]) {
    const saved = new SavedOrders({ ...options, signal: AbortSignal.abort() });
    await saved.load();
    found.push(saved.wasOpen);
    saved.saveWasOpen(wasOpen);
    for (const name of ["shop", "blog"]) {
      saved.save({ sites: new Map([[name, {}]]) });
      await saved.close();
    }
  }
  expect(found).toEqual([false, true, true, false]);
});
