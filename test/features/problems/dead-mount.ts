/** A FUSE mount inside one host that takes every request, and answers none. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Host } from "../../lib/hosts.ts";

/**
 * A request that the server has read can't be interrupted, so not even SIGKILL ends its sender. The
 * server answers only the kernel's greeting, with the protocol's version 7.31. Its end aborts the mount.
 */
const SERVER = `
  const fs = require("node:fs");
  const fuse = fs.openSync("/dev/fuse", "r+");
  const options = "fd=3,rootmode=40000,user_id=0,group_id=0,allow_other";
  const words = ["-i", "-c", "-t", "fuse", "-o", options, "dead", process.argv[1]];
  require("node:child_process").execFileSync("mount", words, { stdio: ["ignore", 2, 2, fuse] });
  const request = Buffer.alloc(1 << 20);
  fs.readSync(fuse, request);
  const greeting = Buffer.alloc(80);
  greeting.writeUInt32LE(80, 0);
  request.copy(greeting, 8, 8, 16);
  greeting.writeUInt32LE(7, 16);
  greeting.writeUInt32LE(31, 20);
  fs.writeSync(fuse, greeting);
  const swallow = () => fs.read(fuse, request, 0, request.length, null, (error) => error || swallow());
  swallow();
  process.stdin.on("close", () => process.kill(process.pid, "SIGKILL")).resume();
  console.log("mounted");`;

/** Returns a function that uncovers the folder again. The mount also ends with the test's process. */
export async function mountDead(host: Host, folder: string): Promise<() => Promise<void>> {
  const [enter = "", ...words] = [...host.enter, process.execPath, "-e", SERVER, folder];
  const server = spawn(enter, words, { stdio: ["pipe", "pipe", "inherit"] });
  const ended = once(server, "exit");
  const isMounted = await Promise.race([
    once(server.stdout, "data").then(() => true),
    ended.then(() => false),
  ]);
  if (!isMounted) throw new Error(`cannot mount FUSE on ${folder}`);
  return async () => {
    if (server.stdin.writableEnded) return;
    await host.runOk("umount", "-i", "-c", "-l", folder).finally(() => server.stdin.end());
    await ended;
  };
}
