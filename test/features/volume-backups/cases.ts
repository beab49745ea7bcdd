/** The cases that back up to S3 and restore. Each has hosts of its own. */
import type { EngineName } from "../../lib/hosts/engines.ts";
import { type Hosts, startHosts } from "../../lib/hosts.ts";
import { bringOldHomeBack, restoreAfterDeath, restoreOnNewCluster } from "./dead-home.ts";
import { BackupFaults } from "./faults.ts";
import { measureFiles, measureStorages } from "./pauses.ts";
import { type Storage, startStorage } from "./storage.ts";

type Note = (what: string) => void;

async function onHosts(
  engine: EngineName,
  work: (hosts: Hosts, storage: Storage) => Promise<void>,
  storageFlags?: readonly string[],
): Promise<void> {
  const hosts = await startHosts({ count: 2, engine });
  let storage: Storage | undefined;
  try {
    storage = await startStorage(hosts, storageFlags);
    await hosts.init();
    await work(hosts, storage);
  } catch (error) {
    console.error(hosts.words());
    throw error;
  } finally {
    storage?.stop();
    hosts.stop();
  }
}

export function runDeadHome(engine: EngineName, note: Note): Promise<void> {
  return onHosts(engine, async (hosts, storage) => {
    const rows = await restoreAfterDeath(hosts, storage, note);
    await bringOldHomeBack(hosts, rows);
    note("the old home is back, and has set its copy aside");
    await restoreOnNewCluster(hosts, storage, rows);
    note(`a new cluster has all ${rows} rows`);
  });
}

export function runPauses(engine: EngineName, note: Note): Promise<void> {
  const work = (hosts: Hosts, storage: Storage) => measureStorages(hosts, storage, note);
  return onHosts(engine, work, ["--bwlimit", "1M"]);
}

export function runManyFiles(engine: EngineName, note: Note): Promise<void> {
  return onHosts(engine, (hosts, storage) => measureFiles(hosts, storage, note));
}

export function runBackupFaults(engine: EngineName, note: Note): Promise<void> {
  return onHosts(engine, async (hosts, storage) => {
    if (engine !== "none") hosts.image();
    const faults = new BackupFaults(hosts, engine === "none");
    await faults.deploy(storage);
    for (const [name, run] of Object.entries(faults.cases)) {
      await run();
      note(name);
    }
  });
}
