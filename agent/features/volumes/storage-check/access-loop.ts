/** Notices that a `chown` or `chmod` on the host has locked a running task out of a mount. */
import type { Mount } from "../../../../shared/domain/spec.ts";
import { targetOf } from "../../../../shared/domain/volumes/kept-mounts.ts";
import { hasServer, mountedAt, pathTo } from "../../../../shared/domain/volumes/mount-table.ts";
import { sleep } from "../../../../shared/node/sleep.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import { decideAccess, type Holder, type Rights } from "./access.ts";
import { PERIOD_MS, type WatchPorts } from "./watch-loop.ts";

export interface AccessPorts
  extends Pick<WatchPorts, "clock" | "logger" | "observed" | "readMountTable" | "report"> {
  rightsAt(path: string): Promise<Rights>;
  holdersOf(pid: number, target: string): Promise<readonly Holder[]>;
}

export async function watchAccess(
  ports: AccessPorts,
  mount: Mount,
  signal: AbortSignal,
): Promise<void> {
  const { clock, logger, readMountTable, report } = ports;
  const target = targetOf(mount);
  /** The last rights with which the task could work. */
  let good: Rights | undefined;
  let source: string | undefined;
  let isLockedOut = false;
  while (!signal.aborted) {
    const pid = ports.observed()?.pid;
    try {
      if (pid && source === undefined) {
        const [ofHost, ofTask] = await Promise.all([readMountTable(), readMountTable(pid)]);
        const mounted = mountedAt(ofTask, target).at(-1);
        // A share may hang, and its server decides about the rights.
        if (mounted === undefined || ofTask === ofHost || hasServer(mounted.type)) return;
        source = pathTo(ofHost, mounted) ?? mount.Source ?? target;
      }
      if (pid && source !== undefined) {
        const now = await ports.rightsAt(`/proc/${pid}/root${target}`);
        const before = good ?? now;
        const isSame = now.uid === before.uid && now.gid === before.gid && now.mode === before.mode;
        // A repair may have missed the folders below the mount.
        const holders: readonly Holder[] =
          isSame && !isLockedOut ? [] : await ports.holdersOf(pid, target);
        // A task that is locked out can't open again what it has closed.
        const users = holders.map((one) => ({ ...one, usesMount: one.usesMount || isLockedOut }));
        const lost = decideAccess(before, now, users);
        isLockedOut = lost?.change === "no-access";
        if (lost === undefined) good = now;
        if (!signal.aborted) report(lost && { ...lost, source });
      }
    } catch (error) {
      // The task may just have ended. A failing disk has a problem of its own.
      logger.debug({ error: messageOf(error) }, "cannot read the rights of a task's mount");
    }
    await sleep(clock, PERIOD_MS - (clock.now() % PERIOD_MS), signal);
  }
}
