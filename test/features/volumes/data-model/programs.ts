/** Stands in for rsync and restic. The node's own code finds the folders that they work on. */
import { createHash } from "node:crypto";
import type { VolumeSidePorts } from "../../../../agent/features/volumes/volume-side.ts";
import { NO_SETTINGS } from "../../../../agent/runtime/runtime-volumes.ts";
import type { Work } from "../../../../agent/session/orders-loop.ts";
import type { Filler } from "../../../../agent/volumes/filler.ts";
import { refusal, type VolumeStore } from "../../../../agent/volumes/volume-store-driver.ts";
import type {
  BackupOrder,
  BackupReport,
  ListOrder,
  Snapshot,
} from "../../../../shared/features/volume-backups/backups-topic.ts";
import type {
  FillSource,
  TransferOrder,
} from "../../../../shared/features/volume-moves/transfer-topic.ts";
import { sleep } from "../../../../shared/node/sleep.ts";
import type { Clock } from "../../../../shared/util/clock.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import { BYTES_PER_WRITE, type DiskMachine } from "./disk-machine.ts";
import { Copy, type Ledger, type Writes } from "./ledger.ts";

/** A pass, a backup and a restore each take this long, so that commands can arrive meanwhile. */
const WORK_MS = 1_000;
const LOOK_AGAIN_MS = 250;

export interface StoredSnapshot {
  readonly location: string;
  readonly snapshot: Snapshot;
  readonly copy: Copy;
}

interface Offer {
  readonly order: TransferOrder<"send">;
  readonly signal: AbortSignal;
  /** Returns undefined, and fails the source's order, if the source can't serve the pass. */
  readonly read: () => Promise<{ writes: Writes; settings: object } | undefined>;
}

export class Programs {
  /** Of all repositories, oldest first. */
  snapshots: readonly StoredSnapshot[] = [];
  /** While this is set, each backup fails with it. */
  backupError: string | undefined;
  readonly #offers = new Map<string, Offer>();
  readonly #ledger: Ledger;
  #taken = 0;

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  portsOf(machine: DiskMachine, clock: Clock): Pick<VolumeSidePorts, "newSender" | "newFiller"> {
    return {
      newSender: (store) => this.#sender(machine, store),
      newFiller: async (kind) =>
        kind === "node" ? this.#receiver(machine, clock) : this.#restorer(machine, clock),
    };
  }

  #sender(machine: DiskMachine, store: VolumeStore): ReturnType<VolumeSidePorts["newSender"]> {
    const open = async ({ volume, identity, isLast }, signal: AbortSignal) => {
      const { path, labels, options } = await store.open(volume, identity, signal);
      const users = await store.users(volume, signal);
      const writer = users.find(({ mayWrite, isTask }) => mayWrite && (isLast || !isTask));
      if (writer) throw refusal(`${writer.title} runs with volume ${volume}, and may write`);
      return { writes: new Set(machine.folderAt(path)?.writes), settings: { labels, options } };
    };
    return {
      measure: async (order, signal) => sizeOf((await open(order, signal)).writes),
      send: (order, signal) =>
        new Promise((_resolve, reject) => {
          const read = () => open(order, signal).catch((error) => void reject(error));
          this.#offers.set(order.transferId, { order, signal, read });
          signal.addEventListener("abort", () => reject(signal.reason));
        }),
    };
  }

  #receiver(machine: DiskMachine, clock: Clock): Filler<FillSource> {
    return {
      probe: async () => ({}),
      fill: async ({ order, staging }, signal) => {
        for (; ; await pause(clock, LOOK_AGAIN_MS, signal)) {
          const offer = this.#offers.get(order.transferId);
          if (offer?.order.pass !== order.pass || offer.signal.aborted) continue;
          const source = await offer.read();
          if (source === undefined) continue;
          const folder = await this.#overwrite(machine, staging.path, source.writes, clock, signal);
          if (offer.signal.aborted) continue;
          folder.isTorn = !order.isLast;
          return { ...sizeOf(source.writes), settings: source.settings };
        }
      },
    };
  }

  #restorer(machine: DiskMachine, clock: Clock): Filler<FillSource> {
    const find = ({ snapshot: { id } }): StoredSnapshot => {
      const found = this.snapshots.find(({ snapshot }) => snapshot.id === id);
      if (found === undefined) throw new Error(`the repository has no snapshot ${id.slice(0, 8)}`);
      return found;
    };
    return {
      probe: async (from) => ({ bytes: find(from).snapshot.bytes }),
      fill: async ({ from, staging }, signal) => {
        const { writes } = find(from).copy;
        const folder = await this.#overwrite(machine, staging.path, writes, clock, signal);
        folder.isTorn = false;
        // Until a task runs with it, the copy may go with its snapshot.
        folder.doomed = writes;
        return { ...sizeOf(writes), settings: NO_SETTINGS };
      },
    };
  }

  /** Leaves the folder torn. */
  async #overwrite(
    machine: DiskMachine,
    path: string,
    writes: Writes,
    clock: Clock,
    signal: AbortSignal,
  ): Promise<Copy> {
    const folder = machine.folderAt(path);
    if (folder === undefined) throw new Error(`ENOENT: ${path}`);
    this.#ledger.delete(folder, `${path} on ${machine.hostname}`);
    this.#ledger.copies.add(folder);
    Object.assign(folder, { writes: new Set(writes), isTorn: true });
    await pause(clock, WORK_MS, signal);
    return folder;
  }

  /** Carries out the orders of the backups' topic. */
  backups(
    machine: DiskMachine,
    store: VolumeStore,
    clock: Clock,
  ): Work<BackupOrder | ListOrder, BackupReport> {
    const backUp = async (order: BackupOrder, signal: AbortSignal): Promise<Snapshot[]> => {
      await pause(clock, WORK_MS, signal);
      if (this.backupError !== undefined) throw new Error(this.backupError);
      const opened = order.volumes.map(({ name, identity }) => store.open(name, identity, signal));
      const folders = (await Promise.all(opened)).map(({ path }) => machine.folderAt(path));
      return order.volumes.map(({ series, access: { location } }, at) => {
        const copy = Object.assign(new Copy(), { writes: new Set(folders[at]?.writes) });
        const id = createHash("sha256")
          .update(String(++this.#taken))
          .digest("hex");
        const taken = { takenMs: clock.now(), ...(order.pauseMs === 0 && { how: "live" }) };
        const snapshot = { id, ...taken, bytes: sizeOf(copy.writes).bytes, series };
        this.#ledger.copies.add(copy);
        this.snapshots = [...this.snapshots, { location, snapshot, copy }];
        this.#expire(series, location, order.keep.last ?? Number.POSITIVE_INFINITY);
        return snapshot;
      });
    };
    return async (order, signal, onProgress) => {
      if (order.action === "list") {
        const snapshots = this.snapshots
          .filter(({ location }) => location === order.access.location)
          .map(({ snapshot }) => snapshot)
          .filter(({ id }) => id.startsWith(order.prefix ?? ""));
        return { state: "done", snapshots };
      }
      onProgress({ state: "copying" });
      return backUp(order, signal).then(
        (snapshots) => ({ state: "done", snapshots }),
        (error) => ({ state: "failed", message: messageOf(error) }),
      );
    };
  }

  #expire(series: string, location: string, keep: number): void {
    const expired = this.snapshots
      .filter((one) => one.location === location && one.snapshot.series === series)
      .slice(0, -keep);
    for (const { copy } of expired) this.#ledger.lose(copy);
    this.snapshots = this.snapshots.filter((one) => !expired.includes(one));
  }
}

function sizeOf({ size }: Writes): { bytes: number; files: number } {
  return { bytes: size * BYTES_PER_WRITE, files: size };
}

async function pause(clock: Clock, ms: number, signal: AbortSignal): Promise<void> {
  await sleep(clock, ms, signal);
  signal.throwIfAborted();
}
