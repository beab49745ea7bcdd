/** A real in-memory redis-server. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { findCommand } from "./machine.ts";

const START_MS = 10_000;

export interface RedisServer {
  readonly port: number;
  /** The server keeps its connections, and answers nothing until `thaw`. */
  freeze(): void;
  thaw(): void;
  kill(): Promise<void>;
}

export async function startRedis(port: number, args: readonly string[] = []): Promise<RedisServer> {
  const command = findCommand("redis-server");
  if (command === undefined) throw new Error("redis-server is not installed");
  const listen = args.includes("--tls-port") ? "0" : String(port);
  const process = spawn(
    command,
    ["--port", listen, "--bind", "127.0.0.1", "--save", "", "--appendonly", "no", ...args],
    { stdio: ["ignore", "pipe", "inherit"], cwd: "/tmp" },
  );
  await ready(process);
  return {
    port,
    freeze: () => void process.kill("SIGSTOP"),
    thaw: () => void process.kill("SIGCONT"),
    kill: async () => {
      if (process.exitCode !== null || process.signalCode !== null) return;
      process.kill("SIGKILL");
      await once(process, "exit");
    },
  };
}

async function ready(process: ChildProcess): Promise<void> {
  const timeout = AbortSignal.timeout(START_MS);
  let output = "";
  for (;;) {
    const [chunk] = (await once(process.stdout ?? process, "data", { signal: timeout })) as [
      Buffer,
    ];
    output += chunk.toString();
    if (output.includes("Ready to accept connections")) break;
    if (process.exitCode !== null) throw new Error(`redis-server ended: ${output}`);
  }
  // A full pipe would block it.
  process.stdout?.resume();
}
