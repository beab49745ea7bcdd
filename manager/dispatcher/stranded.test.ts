import { expect, test } from "vitest";
import type { Node } from "../../shared/domain/objects.ts";
import { node } from "../../test/lib/objects.ts";
import { storeForTest } from "../store/testing.ts";
import type { ReadTx } from "../store/types.ts";
import { withUpdate } from "./node-writes.ts";
import { furtherWait, waitAfterMove } from "./stranded.ts";

const [OLD, NEW] = ["192.0.2.1:2377", "192.0.2.9:2377"];
const worker = node("worker");

function manager(id: string, goneAddress?: string): Node {
  const plain = node(id);
  const status = {
    ...plain.status,
    reason: goneAddress && { kind: "address-gone", address: goneAddress },
  };
  return { ...plain, status, role: "manager", manager: { raftId: 1, addr: OLD } };
}

async function among<T>(managers: readonly Node[], ask: (tx: ReadTx) => T): Promise<T> {
  const { store } = storeForTest();
  await store.update((tx) => {
    for (const one of [...managers, worker]) tx.create("node", one);
  });
  return store.view(ask);
}

test("the only manager waits for an hour after a move, and then no longer", async () => {
  const own = manager("own");
  await among([own], (tx) => {
    expect(waitAfterMove(tx, own, OLD, 0)).toBeUndefined();
    expect(furtherWait(tx, own, worker, 0)).toBeUndefined();
    const state = waitAfterMove(tx, own, NEW, 0);
    expect(state?.message).toContain(`skep reconnect ${NEW}`);
    const awaited = withUpdate(worker, { ...(state && { state }) });
    expect(furtherWait(tx, own, awaited, 3_599_999)?.awaitedUntilMs).toBe(3_600_000);
    expect(furtherWait(tx, own, awaited, 3_600_000)).toBeUndefined();
  });
});

test.each([
  ["its advertised address", "192.0.2.1", "disconnected"],
  ["only its data path address", "198.51.100.1", undefined],
])("the only manager that has lost %s", async (_, address, state) => {
  const own = manager("own", address);
  expect(await among([own], (tx) => furtherWait(tx, own, worker, 0)?.state)).toBe(state);
});

test("one of several managers waits for nobody", async () => {
  const own = manager("own", "192.0.2.1");
  await among([own, manager("other")], (tx) => {
    expect(waitAfterMove(tx, own, NEW, 0)).toBeUndefined();
    expect(furtherWait(tx, own, worker, 0)).toBeUndefined();
  });
});
