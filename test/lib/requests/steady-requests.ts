/** Sends steady requests and reports failures. */
import { spawn } from "node:child_process";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import type { Station } from "../hosts.ts";

const CLIENT = fileURLToPath(new URL("./client.mjs", import.meta.url));

export interface Answers {
  readonly requests: number;
  /** When, where and why. */
  readonly failures: readonly string[];
}

export async function askSteadily(
  from: Station,
  urls: readonly string[],
  during: () => Promise<unknown>,
  { freshPorts = false } = {},
): Promise<Answers> {
  const flags = freshPorts ? ["--fresh-ports"] : [];
  const [command = "", ...words] = [...from.enter, process.execPath, CLIENT, ...flags, ...urls];
  const child = spawn(command, words, { stdio: ["ignore", "pipe", "inherit"] });
  const printed = text(child.stdout);
  try {
    await during();
  } finally {
    child.kill("SIGTERM");
  }
  return JSON.parse(await printed) as Answers;
}
