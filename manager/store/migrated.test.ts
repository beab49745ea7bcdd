import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { skep } from "../../proto/messages.ts";
import { storeForTest } from "./testing.ts";

/** 0.4.0 stored this step, which today's moves lack. */
const OLD_MOVE = { id: "m", meta: {}, step: "discarding", volumes: [{ name: "data" }] };

function storeWithOldMove() {
  const { store, entries } = storeForTest();
  const actions = [{ create: { volumeMove: OLD_MOVE } }];
  store.apply([{ index: 1, term: 1, data: skep.v1.StoreBatch.encode({ actions }).finish() }]);
  return { store, entries };
}

const stepIn = (store) => store.view((tx) => tx.get("volumeMove", "m").step);
const imageText = (store) => Buffer.concat([...store.image().chunks()]).toString("latin1");

test("readers see today's shape of an old object, from the log and from a snapshot", async () => {
  const { store } = storeWithOldMove();
  const { store: restored } = storeForTest();
  await restored.restore(1, Readable.from(store.image().chunks()));
  expect([stepIn(store), stepIn(restored)]).toEqual(["keeping", "keeping"]);
});

test("a snapshot holds the object as it was stored, also after a repair has rewritten it", async () => {
  const { store } = storeWithOldMove();
  expect(imageText(store)).toContain("discarding");
  await store.update((tx) => tx.rewrite("volumeMove", "m"));
  expect(imageText(store)).toContain("discarding");
  expect(stepIn(store)).toBe("keeping");
});

test("a write stores today's shape", async () => {
  const { store } = storeWithOldMove();
  await store.update((tx) => tx.update("volumeMove", tx.get("volumeMove", "m")));
  expect(imageText(store)).toContain("keeping");
  expect(imageText(store)).not.toContain("discarding");
});
