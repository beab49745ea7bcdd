/** A tunnel's ssh lives as long as its process, and unit tests share theirs with other files. */
import type { ChildProcess } from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";

/** For `beforeEach`. Returns the cleanup, which ends each ssh that the test has started. */
export function endTunnelsAfterTest(): () => void {
  const children: ChildProcess[] = [];
  const note = ({ process: child }): void => void children.push(child);
  subscribe("child_process", note);
  return () => {
    unsubscribe("child_process", note);
    for (const child of children) if (child.spawnargs.includes("ssh")) child.kill();
  };
}
