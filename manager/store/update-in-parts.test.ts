import { expect, test } from "vitest";
import { service } from "../../test/lib/objects.ts";
import { storeForTest } from "./testing.ts";
import type { WriteTx } from "./types.ts";
import { updateInParts } from "./update-in-parts.ts";

function create(tx: WriteTx, [id, mib]: readonly [string, number]): string {
  tx.create("service", service(id, { Labels: { large: "x".repeat(mib << 20) } }));
  return id;
}

test("halves a part that is too large for an entry, and keeps the order", async () => {
  const { store, entries } = storeForTest();
  const ids = [..."abcdefghij"];
  const items = ids.map((id) => [id, 1] as const);
  expect(await updateInParts(store, items, undefined, create)).toEqual(ids);
  expect(store.view((tx) => tx.count("service"))).toBe(10);
  expect(entries.filter(({ data }) => data.length > 0)).toHaveLength(2);
});

test("rejects an item that is too large by itself", async () => {
  const { store } = storeForTest();
  const written = updateInParts(store, [["a", 9] as const], undefined, create);
  await expect(written).rejects.toThrow("expected at most 8388608");
});
