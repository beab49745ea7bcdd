/** Runs traffic.mjs in the networks of containers and stations, and collects its gaps. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

const TRAFFIC = fileURLToPath(new URL("./traffic.mjs", import.meta.url));
export const MARKER = "a-visitors-cookie";

/** The words that enter a network namespace. */
type Enter = readonly string[];

export interface Client {
  readonly enter: Enter;
  /** The URL of each flow, by its name. */
  readonly flows: Readonly<Record<string, string>>;
}

/** Each flow's longest wait for an answer, in ms. Null if the flow does not work. */
export type Gaps = Readonly<Record<string, number | null>>;

async function start([command = "", ...enter]: Enter, args: readonly string[]) {
  const child = spawn(command, [...enter, process.execPath, TRAFFIC, ...args], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  await once(child, "spawn");
  if ((await lines.next()).done) throw new Error(`traffic.mjs ${args.join(" ")} has ended`);
  return { child, lines };
}

/** Returns a function that stops the server. */
export async function serveEchoes(enter: Enter): Promise<() => void> {
  const { child } = await start(enter, ["serve"]);
  return () => child.kill("SIGKILL");
}

export async function underLoad(
  clients: readonly Client[],
  during: () => Promise<unknown>,
): Promise<Gaps> {
  const started = await Promise.all(
    clients.map(({ enter, flows }) =>
      start(enter, ["ask", MARKER, ...Object.entries(flows).map((flow) => flow.join("="))]),
    ),
  );
  try {
    await during();
  } finally {
    for (const { child } of started) child.stdin.end();
  }
  const printed = await Promise.all(started.map(({ lines }) => lines.next()));
  return Object.assign({}, ...printed.map(({ value }) => JSON.parse(value) as Gaps));
}
