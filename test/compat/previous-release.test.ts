/** Runs the last release's own store beside today's, on the states that each release has left. */

import { Readable } from "node:stream";
import { beforeAll, describe, expect, test } from "vitest";
import { KINDS, TABLE_NAMES } from "../../manager/store/schema.ts";
import type { RaftStore } from "../../manager/store/store.ts";
import { storeForTest } from "../../manager/store/testing.ts";
import { systemClock as clock } from "../../shared/node/clock.ts";
import type { LogIndex } from "../../shared/util/ids.ts";
import { LAST_RELEASE, levelOfRelease, RELEASES, releaseUnavailable } from "../lib/release.ts";
import { loadReleased } from "./released-code.ts";
import { apply, contentOf as contentIn, readRaft, unpack } from "./stored-files.ts";

/** That release's store lacks the later kinds. */
const ITS_TABLES = TABLE_NAMES.filter(
  (table) => (KINDS[table].level ?? 0) <= levelOfRelease(LAST_RELEASE),
);
const contentOf = (store: RaftStore): readonly object[] => contentIn(store, ITS_TABLES);

const snapshotOf = (store: RaftStore): AsyncIterable<Uint8Array> =>
  Readable.from(store.image().chunks());

const withoutMeta = (store: RaftStore): readonly object[] =>
  contentOf(store).map((object) => ({ ...object, meta: undefined }));

describe.skipIf(releaseUnavailable(LAST_RELEASE))(`a manager of ${LAST_RELEASE}`, () => {
  let ReleasedStore: typeof RaftStore;
  let reasonOf: (status: object) => object | undefined;
  beforeAll(async () => {
    const files = ["store/store.ts", "../shared/domain/task-reasons/reason-of.ts"];
    ({ RaftStore: ReleasedStore, reasonOf } = await loadReleased("manager", ...files));
  });

  /** That release reads a task's reason from its words, unless one is stored. */
  function meaningIn(released: RaftStore): readonly object[] {
    return withoutMeta(released).map((object) =>
      "desiredState" in object
        ? { ...object, status: { ...object.status, reason: reasonOf(object.status) } }
        : object,
    );
  }

  function releasedStore(): RaftStore {
    const onUnreadable = (_entry: unknown, error: unknown): never => {
      throw error;
    };
    return new ReleasedStore({ labels: [], clock, onUnreadable });
  }

  async function expectSameBySnapshot(today: RaftStore, released: RaftStore): Promise<void> {
    const restored = releasedStore();
    await restored.restore(1 as LogIndex, snapshotOf(today));
    expect(contentOf(restored)).toEqual(contentOf(released));
  }

  describe.each(RELEASES)("with the log of %s", (release) => {
    async function start() {
      const { entries } = await readRaft(unpack(release));
      const { store: today, entries: written } = storeForTest();
      return { today: apply(today, entries), released: apply(releasedStore(), entries), written };
    }

    test("gets from today's snapshot what it got from the log", async () => {
      const { today, released } = await start();
      expect(contentOf(released).length).toBeGreaterThan(20);
      await expectSameBySnapshot(today, released);
    });

    test("reads the same objects after today's leader has written each again", async () => {
      const { today, released, written } = await start();
      const before = [withoutMeta(today), meaningIn(released)];
      await today.update((tx) => {
        for (const table of TABLE_NAMES) {
          for (const object of [...tx.all(table)]) tx.update(table, structuredClone(object));
        }
      });
      released.apply(written);
      expect([withoutMeta(today), meaningIn(released)]).toEqual(before);
      expect(today.view((tx) => tx.level)).toBeLessThanOrEqual(levelOfRelease(LAST_RELEASE));
      await expectSameBySnapshot(today, released);
    });
  });
});
