/** Opens the files that main.ts has kept of each release. */
import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { type Entry, isConfChange } from "raft-ts";
import { SERVICE_LABELS } from "../../manager/process/features.ts";
import { NodeDisk } from "../../manager/raft/log/adapters/node-disk.ts";
import { KeyRing } from "../../manager/raft/log/keyring.ts";
import { RAFT_DIR, SNAPSHOT_DIR, WAL_DIR } from "../../manager/raft/log/raft-folders.ts";
import { SnapshotStore } from "../../manager/raft/log/snapshot-store.ts";
import { loadState } from "../../manager/raft/log/stored-state.ts";
import { Wal } from "../../manager/raft/log/wal.ts";
import { STORE_FORMAT } from "../../manager/store/format.ts";
import { TABLE_NAMES } from "../../manager/store/schema.ts";
import { RaftStore } from "../../manager/store/store.ts";
import { systemClock as clock, systemRng } from "../../shared/node/clock.ts";
import type { LogIndex, Term } from "../../shared/util/ids.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import type { Release } from "../lib/release.ts";
import { tempFolder } from "../lib/temp-folder.ts";

/** Returns a folder with the release's `raft`, `backup` and `types.proto`. */
export function unpack(release: Release): string {
  const folder = tempFolder();
  const archive = fileURLToPath(new URL(`testdata/${release}.tar.gz`, import.meta.url));
  execFileSync("tar", ["-xzf", archive, "-C", folder]);
  return folder;
}

export function apply(store: RaftStore, entries: readonly Entry[]): RaftStore {
  const committed = entries.map((entry) => ({
    index: entry.index as LogIndex,
    term: entry.term as Term,
    data: isConfChange(entry) ? new Uint8Array() : entry.data,
  }));
  store.apply(committed);
  return store;
}

export function emptyStore(): RaftStore {
  return new RaftStore({
    labels: SERVICE_LABELS,
    clock,
    onUnreadable: (_entry, error) => {
      throw error;
    },
  });
}

/** Returns the whole log, and a store with the snapshot's state. */
export async function readRaft(
  folder: string,
): Promise<{ entries: readonly Entry[]; store: RaftStore }> {
  const disk = new NodeDisk(folder);
  const ciphers = await KeyRing.open(disk, RAFT_DIR, { kind: "local" });
  const { wal, log } = await Wal.open({ disk, dir: WAL_DIR, ciphers, clock });
  await wal.close();
  const rng = systemRng();
  const snapshots = await SnapshotStore.open({ disk, dir: SNAPSHOT_DIR, ciphers, rng });
  const { snapshot } = await loadState(log, snapshots, silentLogger, STORE_FORMAT);
  if (snapshot === undefined) throw new Error("expected a snapshot");
  const [reader, store] = [await snapshots.read(snapshot), emptyStore()];
  await store.restore(snapshot.index as LogIndex, reader.chunks());
  await reader.close();
  return { entries: log.entries, store };
}

export function contentOf(store: RaftStore, tables = TABLE_NAMES): readonly object[] {
  return store.view((tx) => tables.flatMap((table) => [...tx.all(table)]));
}
