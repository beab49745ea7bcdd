/**
 * Loaded into each thread of a manager. On SIGUSR2 all threads collect their garbage, and the main
 * thread writes their use of memory to a file.
 */
import { renameSync, writeFileSync } from "node:fs";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { BroadcastChannel, isMainThread, threadId } from "node:worker_threads";

const channel = new BroadcastChannel("memory").unref();

function collect() {
  setFlagsFromString("--expose-gc");
  const gc = runInNewContext("gc");
  // The second collection waits until the first has freed its buffers.
  gc();
  gc();
  return process.memoryUsage();
}

if (isMainThread) {
  /** By thread. A value is undefined until the thread has answered. */
  const others = new Map();
  const maybeWrite = () => {
    if ([...others.values()].includes(undefined)) return;
    const file = process.env.MEMORY_FILE;
    writeFileSync(`${file}.new`, JSON.stringify([collect(), ...others.values()]));
    renameSync(`${file}.new`, file);
  };
  channel.onmessage = ({ data }) => {
    others.set(data.threadId, data.usage);
    maybeWrite();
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
