import { expect, test } from "vitest";
import type { ServiceId } from "../../shared/util/ids.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { seededRng } from "../../shared/util/rng.ts";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { revision, service } from "../../test/lib/objects.ts";
import { storeForTest } from "../store/testing.ts";
import { CHANGES_A_WRITE } from "../store/types.ts";
import { OrchestratorLoop } from "./orchestrator-loop.ts";

test("a small service overtakes large ones, which get their tasks in short writes", async () => {
  const { store } = storeForTest();
  const replicas = { a: 1_000, b: 1_000, c: 1_000, small: 3 };
  await store.update((tx) => {
    for (const [name, Replicas] of Object.entries(replicas)) {
      const one = service(name, { Mode: { Replicated: { Replicas } } });
      tx.create("service", one);
      tx.create("specRevision", revision(one));
    }
  });
  const writes: ServiceId[][] = [];
  store.watch(
    () => undefined,
    ({ changes }) =>
      writes.push(
        changes.flatMap(({ table, after }) => (table === "task" && after ? after.serviceId : [])),
      ),
  );
  const clock = new HandClock();
  const end = new AbortController();
  new OrchestratorLoop({ store, clock, rng: seededRng(1), logger: silentLogger }).start(end.signal);
  await expect.poll(() => clock.advance(1).then(() => writes.flat().length)).toBe(3_003);
  end.abort();
  expect(writes[0]).toContain("small");
  expect(Math.max(...writes.map(({ length }) => length))).toBeLessThanOrEqual(2 * CHANGES_A_WRITE);
});
