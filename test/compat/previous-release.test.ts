/** Runs the last release's own store beside today's, on the states that each release has left. */

import { Readable } from "node:stream";
import { beforeAll, describe, expect, test } from "vitest";
import { withFileCount } from "../../manager/control/kept-count.ts";
import { noteCommand } from "../../manager/features/stacks/order.ts";
import { clusterForTest } from "../../manager/gateway/testing/gateway.ts";
import { storeClaims } from "../../manager/protections/claims.ts";
import { LoopbackConsensus } from "../../manager/raft/host/loopback-consensus.ts";
import { KINDS, TABLE_NAMES } from "../../manager/store/schema.ts";
import type { RaftStore } from "../../manager/store/store.ts";
import { storeForTest } from "../../manager/store/testing.ts";
import type { WriteTx } from "../../manager/store/types.ts";
import { newRecord } from "../../manager/volumes/mounts/records.ts";
import { decodeStackVersion } from "../../shared/domain/gen/objects.ts";
import { withSharedHome } from "../../shared/domain/volumes/shared-home.ts";
import { storagesOf } from "../../shared/domain/volumes/storage.ts";
import { systemClock as clock } from "../../shared/node/clock.ts";
import type { LogIndex } from "../../shared/util/ids.ts";
import { META, revision, service } from "../lib/objects.ts";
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

const CLUSTER = clusterForTest();
const KEY = { id: "key", meta: META, spec: { Name: "key", Labels: {} }, data: new Uint8Array([1]) };
const CLAIMS = {
  routes: [{ place: "shop.test/admin", rules: ["skep.http.auth"], service: "web", owner: "" }],
  ports: [{ mapping: "8081:80/tcp", addresses: ["127.0.0.1"], service: "web", stack: "shop" }],
};
const DEPLOY = {
  kind: "deploy",
  began: { Index: 1, Count: 1 },
  objects: [{ kind: "service", name: "db" }],
  prunes: false,
  source: { Folder: "shop", ComposeFiles: ["compose.yaml"], EnvFiles: [] },
};
const FILE = {
  Labels: { "com.docker.stack.namespace": "shop" },
  Mode: { Replicated: { Replicas: 3 } },
};
const TODAYS_CODE = {
  newRecord,
  noteCommand,
  storeClaims,
  withSharedHome,
  withFileCount,
  pinned: (record) => ({ ...record, isPinned: true }),
  rotated: (secret) => ({ ...secret, isRotated: true }),
};

/** Writes each fact with one release's own functions. */
function writeFacts(tx: WriteTx, code): void {
  const Mounts = ["data", "logs"].map((Source) => ({
    Type: "volume",
    Source,
    Target: `/${Source}`,
  }));
  const db = service("db", {
    Labels: {},
    TaskTemplate: { ContainerSpec: { Image: "db", Mounts } },
  });
  const spec = code.withSharedHome(db.spec, true);
  const shared = { ...db, spec, previousSpec: spec };
  tx.create("service", code.withFileCount(tx, shared, FILE));
  tx.create("specRevision", revision(shared));
  tx.create("stackVersion", { ...decodeStackVersion({ id: "shop@1" }), services: [{ spec }] });
  tx.create("mountRecord", code.newRecord(db, storagesOf(db)[0]));
  tx.create("mountRecord", code.pinned(code.newRecord(shared, storagesOf(db)[1])));
  tx.create("secret", code.rotated({ ...KEY, replacedBy: "next" }));
  tx.create("cluster", CLUSTER);
  code.storeClaims(tx, CLAIMS);
  code.noteCommand({ tx, stack: "shop", client: "ann", newId: () => "command" }, DEPLOY);
}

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

  test("gets the facts that it has no fields for as it would have written them", async () => {
    const old = await loadReleased(
      "manager",
      "protections/claims.ts",
      "protections/rotated-secrets.ts",
      "volumes/mounts/records.ts",
      "features/stacks/order.ts",
      "../shared/domain/volumes/shared-home.ts",
    );
    const { store: today, entries } = storeForTest();
    await today.update((tx) => writeFacts(tx, TODAYS_CODE));
    const released = releasedStore();
    released.apply(entries);

    const itself = new ReleasedStore({ labels: [], clock });
    itself.attach(new LoopbackConsensus(itself));
    const rotated = (key) => ({ ...key, spec: old.markedAsRotated(key.spec) });
    const withFileCount = (_tx, service) => service;
    await itself.update((tx) => writeFacts(tx, { ...old, rotated, withFileCount }));

    expect(withoutMeta(released)).toHaveLength(8);
    expect(withoutMeta(released)).toEqual(withoutMeta(itself));
    await expectSameBySnapshot(today, released);

    const upgraded = storeForTest().store;
    await upgraded.restore(1 as LogIndex, snapshotOf(itself));
    expect(withoutMeta(upgraded)).toEqual(withoutMeta(today));
  });
});
