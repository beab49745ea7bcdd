import { expect, test } from "vitest";
import type { NodeId } from "../../shared/util/ids.ts";
import { node } from "../../test/lib/objects.ts";
import { storeForTest } from "./testing.ts";
import type { WriteTx } from "./types.ts";
import { updateEach } from "./update-each.ts";

const { signal } = new AbortController();
const ids = ["n1", "n2", "n3", "n4"];

async function written(write: (tx: WriteTx, id: string) => void) {
  const { store, entries } = storeForTest();
  const refused = await updateEach(store, ids, write, signal);
  const there = ids.filter((id) => store.view((tx) => tx.get("node", id as NodeId)));
  return {
    there,
    refused: refused.map(({ item }) => item),
    entries: entries.filter(({ data }) => data.length > 0).length,
  };
}

test("writes everything in one entry", async () => {
  const { there, refused, entries } = await written((tx, id) => tx.create("node", node(id)));
  expect([there, refused, entries]).toEqual([ids, [], 1]);
});

test.each([
  [
    "throws",
    () => {
      throw new TypeError("what is this?");
    },
    1,
  ],
  [
    "is too large",
    (tx: WriteTx) => tx.create("node", node("n2", { labels: { a: "x".repeat(9 << 20) } })),
    2,
  ],
])("sets aside an item whose change %s, and writes the others", async (_, bad, most) => {
  const { there, refused, entries } = await written((tx, id) => {
    if (id === "n2") bad(tx);
    else tx.create("node", node(id));
  });
  expect([there, refused, entries]).toEqual([["n1", "n3", "n4"], ["n2"], most]);
});

test("fails instead of setting items aside when leadership is lost", async () => {
  const { store, consensus } = storeForTest();
  consensus.loseLead();
  const write = updateEach(store, ids, (tx, id) => tx.create("node", node(id)), signal);
  await expect(write).rejects.toMatchObject({ code: "ABORTED" });
});
