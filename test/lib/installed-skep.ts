/** This file checks that a `skep` command that npm installed runs a cluster. */
import { spawn } from "node:child_process";
import { expect } from "vitest";
import { programsOf } from "../../cli/local/take-down.ts";

/** Interrupts the command when the cluster is up, and returns the command's output. */
function upAndDown(command: string, args: readonly string[]): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, { stdio: ["ignore", "pipe", "pipe"] });
    let text = "";
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding("utf8").on("data", (chunk: string) => {
        text += chunk;
        if (text.includes("Ctrl-C") && !text.includes("Taking")) child.kill("SIGINT");
      });
    }
    child.on("error", reject);
    child.on("close", () => resolve(text));
  });
}

/** Starts a manager and a worker with their state in `folder`, and takes them down again. */
export async function expectToRunCluster(skep: string, folder: string): Promise<void> {
  const output = await upAndDown(skep, [
    ...["local", "up", "--engine", "none", "--managers", "1", "--workers", "1"],
    ...["--subnet", String(20 + (process.pid % 100)), "--folder", folder],
  ]);
  expect(output).toContain("The cluster is up");
  expect(output).toContain("Everything is down");
  expect(programsOf(folder)).toEqual([]);
}
