/** Looks for a package manager on this machine. It may restart the engine at any moment. */
import { readdir, readFile, stat } from "node:fs/promises";

const PROGRAMS = ["apt", "apt-get", "dpkg"];
/** Each of dpkg's front ends holds it. unattended-upgrades has the same name while it only waits. */
const LOCK = "/var/lib/dpkg/lock-frontend";

export async function runsPackageManager(
  proc = "/proc",
  lockFile: string = LOCK,
): Promise<boolean> {
  const lock = await stat(lockFile, { bigint: true }).catch(() => undefined);
  if (lock && (await readFile(`${proc}/locks`, "utf8")).includes(`:${lock.ino} `)) return true;
  for (const pid of (await readdir(proc)).filter((name) => /^\d+$/.test(name))) {
    // The process may have ended.
    const name = await readFile(`${proc}/${pid}/comm`, "utf8").catch(() => "");
    if (PROGRAMS.includes(name.trim())) return true;
  }
  return false;
}
