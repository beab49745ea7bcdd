/**
 * Loaded into each thread of a measured program. On SIGUSR2 all threads collect their garbage, and
 * the main thread writes their use of memory to a file. heaps.ts is the other side.
 */
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { setFlagsFromString, writeHeapSnapshot } from "node:v8";
import { runInNewContext } from "node:vm";
import { BroadcastChannel, isMainThread, threadId } from "node:worker_threads";

const channel = new BroadcastChannel("memory").unref();
const file = process.env.MEMORY_FILE;

function collect() {
  setFlagsFromString("--expose-gc");
  const gc = runInNewContext("gc");
  // The second collection waits until the first has freed its buffers.
  gc();
  gc();
  const usage = process.memoryUsage();
  const snapshot = readFileSync(`${file}.snapshot`, "utf8");
  if (snapshot !== "") writeHeapSnapshot(`${snapshot}-${threadId}.heapsnapshot`);
  return usage;
}

if (isMainThread) {
  /** By thread. A value is undefined until the thread has answered. */
  const others = new Map();
  const maybeWrite = () => {
    if ([...others.values()].includes(undefined)) return;
    const sorted = [...others].toSorted(([a], [b]) => a - b).map(([, usage]) => usage);
    writeFileSync(`${file}.new`, JSON.stringify([collect(), ...sorted]));
    renameSync(`${file}.new`, file);
  };
  channel.onmessage = ({ data }) => {
    others.set(data.threadId, data.usage);
    if (data.usage !== undefined) maybeWrite();
  };
  process.on("SIGUSR2", () => {
    for (const id of others.keys()) others.set(id, undefined);
    channel.postMessage("collect");
    maybeWrite();
  });
} else {
  channel.onmessage = ({ data }) => {
    if (data === "collect") channel.postMessage({ threadId, usage: collect() });
  };
  channel.postMessage({ threadId });
}
