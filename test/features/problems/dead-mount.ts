/** A FUSE mount inside one host that is an empty folder, or takes every request and answers none. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Host } from "../../lib/hosts.ts";

/**
 * A request that the server has read can't be interrupted, so not even SIGKILL ends its sender. A
 * silent server answers only the kernel's greeting, with the protocol's version 7.31. Its end aborts the mount.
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
  let isSilent = process.argv[2] === "silent";
  const held = [];
  const answer = (head) => {
    const opcode = head.readUInt32LE(4);
    // FORGET, INTERRUPT and BATCH_FORGET get no answer.
    if ([2, 36, 42].includes(opcode)) return;
    // GETATTR, STATFS, OPENDIR, READDIR and RELEASEDIR.
    const size = { 3: 104, 17: 80, 27: 16, 28: 0, 29: 0 }[opcode];
    const reply = Buffer.alloc(16 + (size ?? 0));
    reply.writeUInt32LE(reply.length, 0);
    // LOOKUP gets ENOENT, and the others ENOSYS.
    if (size === undefined) reply.writeInt32LE(opcode === 1 ? -2 : -38, 4);
    head.copy(reply, 8, 8, 16);
    // The kernel may cache the folder's inode, mode and links for an hour.
    const folder = [[16, 3600], [32, 1], [92, 0o40755], [96, 2]];
    if (opcode === 3) for (const [at, value] of folder) reply.writeUInt32LE(value, at);
    fs.writeSync(fuse, reply);
  };
  const serve = () => fs.read(fuse, request, 0, request.length, null, (error) => {
    if (error) return;
    if (isSilent) held.push(Buffer.from(request.subarray(0, 16)));
    else answer(request);
    serve();
  });
  serve();
  process.stdin.on("data", (word) => {
    isSilent = word.includes("silent");
    if (!isSilent) held.splice(0).forEach(answer);
  });
  process.stdin.on("close", () => process.kill(process.pid, "SIGKILL"));
  console.log("mounted");`;

type Mood = "silent" | "answering";

export interface FuseMount {
  become(mood: Mood): void;
  /** Uncovers the folder again. The mount also ends with the test's process. */
  remove(): Promise<void>;
}

export async function mountFuse(host: Host, folder: string, mood: Mood): Promise<FuseMount> {
  const [enter = "", ...words] = [...host.enter, process.execPath, "-e", SERVER, folder, mood];
  const server = spawn(enter, words, { stdio: ["pipe", "pipe", "inherit"] });
  const ended = once(server, "exit");
  const isMounted = await Promise.race([
    once(server.stdout, "data").then(() => true),
    ended.then(() => false),
  ]);
  if (!isMounted) throw new Error(`cannot mount FUSE on ${folder}`);
  const remove = async () => {
    if (server.stdin.writableEnded) return;
    await host.runOk("umount", "-i", "-c", "-l", folder).finally(() => server.stdin.end());
    await ended;
  };
  return { become: (next) => void server.stdin.write(next), remove };
}
