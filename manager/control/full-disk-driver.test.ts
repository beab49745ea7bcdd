import { expect, test } from "vitest";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { node } from "../../test/lib/objects.ts";
import { storeForTest } from "../store/testing.ts";
import { storeForClients } from "./full-disk-driver.ts";

/** The manager a leads. Its log takes no entry between `block` and `free`. */
async function managers(...ids: readonly string[]) {
  const clock = new HandClock();
  const { store, consensus } = storeForTest({ clock });
  for (const id of ids) await store.update((tx) => tx.create("node", node(id)));
  const members = ids.map((nodeId, raftId) => ({ nodeId, raftId, reachable: true }));
  const full = new Set<string>();
  const propose = consensus.propose.bind(consensus);
  let free = () => {};
  const block = () => {
    const room = new Promise<void>((resolve) => (free = resolve));
    consensus.propose = (data) => room.then(() => propose(data));
  };
  const clients = storeForClients({
    store,
    clock,
    consensus: { status: () => ({ members, raftId: 0 }) },
    fullPathOf: (id) => (full.has(id) ? "/var/lib/skep" : undefined),
  });
  const outcomes: Record<string, string> = {};
  const create = (id: string): void => {
    clients
      .update((tx) => tx.create("node", node(id)))
      .then(
        () => (outcomes[id] = "written"),
        (error) => (outcomes[id] = error.message),
      );
  };
  const has = (id: string) => store.view((tx) => tx.get("node", id) !== undefined);
  return { clock, clients, full, block, free: () => free(), create, outcomes, has };
}

test("the only manager names its full disk at once, and says which write may still count", async () => {
  const { clock, clients, full, block, free, create, outcomes, has } = await managers("a");
  block();
  create("first");
  await clock.advance(0);
  create("queued");
  full.add("a");
  await clock.advance(100);
  create("late");
  await clock.advance(0);
  const cause = "the disk of the manager host-a is full (/var/lib/skep)";
  const unchanged = `${cause}. Nothing was changed. Make room there, and try again`;
  expect(outcomes).toEqual({
    first: `${cause}. This change may still take effect when there is room`,
    queued: unchanged,
    late: unchanged,
  });
  expect(await clients.update((tx) => tx.count("node"))).toBe(1);

  full.clear();
  free();
  create("next");
  await clock.advance(0);
  expect(["first", "queued", "late", "next"].filter(has)).toEqual(["first", "next"]);
});

test.each([
  ["a leader that can't hand over", ["a"], /host-a is full/],
  ["too many followers for a quorum", ["b", "c"], /host-b is full .*, and .* host-c is full/],
])("names the full disks of %s after two seconds", async (_name, ids, message) => {
  const { clock, full, block, create, outcomes } = await managers("a", "b", "c");
  block();
  for (const id of ids) full.add(id);
  create("x");
  await clock.advance(1_900);
  expect(outcomes).toEqual({});
  await clock.advance(100);
  expect(outcomes.x).toMatch(message);
});

test("one full follower of three managers ends no slow write", async () => {
  const { clock, full, block, free, create, outcomes } = await managers("a", "b", "c");
  block();
  full.add("b");
  create("x");
  await clock.advance(5_000);
  free();
  await clock.advance(0);
  expect(outcomes).toEqual({ x: "written" });
});
