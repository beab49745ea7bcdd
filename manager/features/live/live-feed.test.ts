import { expect, test } from "vitest";
import { silentLogger } from "../../../shared/util/logger.ts";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { service } from "../../../test/lib/objects.ts";
import { SERVICE_LABELS } from "../../process/features.ts";
import { storeForTest } from "../../store/testing.ts";
import type { Change, ChangeBatch } from "../../store/types.ts";
import { LiveFeed } from "./live-feed-driver.ts";
import { LiveThread } from "./live-thread-driver.ts";

test("logs a change that it can't show, and does not stop the manager", () => {
  const { store } = storeForTest();
  const logged: object[] = [];
  let tell = (_batch: ChangeBatch): void => {};
  new LiveFeed({
    labels: SERVICE_LABELS,
    store: {
      view: (read) => store.view(read),
      freeze: () => store.freeze(),
      watch: (snapshot, onBatch) => {
        tell = onBatch;
        return store.watch(snapshot, () => {});
      },
    },
    clock: new HandClock(),
    logger: { ...silentLogger, error: (fields) => logged.push(fields) },
    ...{ socket: "/nonexistent/s", stateDir: "/nonexistent" },
    ...{ sealingKey: { kind: "local" }, historyBytes: 0 },
  });
  const create = (after: unknown): Change =>
    ({ table: "service", kind: "create", after }) as Change;
  const broken = { ...service("broken"), spec: undefined };
  const origin = { writtenMs: 1, raftId: 1 };
  const changes = [create(service("a")), create(broken), create(service("b"))];
  tell({ index: 1, term: 1, origin, changes, reset: false });
  expect(logged).toEqual([expect.objectContaining({ table: "service", id: "broken" })]);
});

test("tries again when the system has no thread left, and does not stop the manager", async () => {
  const clock = new HandClock();
  const logged: object[] = [];
  let restarts = 0;
  // Node.js refuses a function for another thread at once, as it does when there is no thread.
  const sealingKey = { kind: "local", refused: () => {} } as const;
  const thread = new LiveThread(
    { socket: "/nonexistent/s", stateDir: "/nonexistent", sealingKey, historyBytes: 0 },
    {
      clock,
      logger: { ...silentLogger, error: (fields) => logged.push(fields) },
      onUsageAsked: () => {},
      onRestart: () => {
        restarts += 1;
      },
    },
  );
  thread.start();
  await clock.advance(5_000);
  expect([logged.length, restarts]).toEqual([2, 1]);
  await thread.close();
});
