/** A task whose host-mode port another program has waits for it a while, and then fails. */
import type { TaskStatus } from "../objects.ts";

/** The default restart delay, which this wait replaces. */
export const PORT_WAIT_MS = 5_000;

/** In the words of Docker, Podman and the process runtime. */
const IS_TAKEN = /address already in use|port is already allocated/i;

export function foundPortTaken({ err = "" }: Pick<TaskStatus, "err">): boolean {
  return IS_TAKEN.test(err);
}
