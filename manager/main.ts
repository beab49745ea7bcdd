/** skep-manager. */
import { spawnRaftThread } from "./raft/host/thread-driver.ts";

if (process.send === undefined) {
  process.stderr.write("skep-manager is started by skepd, not by hand: see `skepd --help`\n");
  process.exit(2);
}
// Both threads load their modules at the same time.
const raftThread = spawnRaftThread();
const { serveParent } = await import("./process/process-driver.ts");
serveParent(raftThread);
