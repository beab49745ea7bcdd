/** Runs the local cluster's skepd processes. */
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { startTicks } from "../../agent/runtime/process/task-folder-driver.ts";
import { packageFile } from "../../shared/node/package-file.ts";
import { type StartedProgram, startProgram } from "../../shared/node/programs/start.ts";
import { CliError, EXIT } from "../base/exit.ts";
import { poll, UNINTERRUPTED } from "../base/poll.ts";
import type { LocalNode, LocalPlan } from "./plan.ts";

const STOP_TIMEOUT_MS = 20_000;
const POLL_MS = 50;

export interface RunningNode {
  readonly node: LocalNode;
  readonly process: StartedProgram;
}

export function hasEnded({ process: child }: RunningNode): boolean {
  return child.exitCode !== null || child.signalCode !== null;
}

export async function checkPorts(plan: LocalPlan): Promise<void> {
  for (const { host, port, why, option } of plan.ports) {
    const error = await new Promise<NodeJS.ErrnoException | undefined>((resolve) => {
      const server = createServer();
      server.once("error", resolve);
      server.listen({ host, port, exclusive: true }, () => server.close(() => resolve(undefined)));
    });
    if (error?.code === "EADDRINUSE") {
      throw new CliError(
        EXIT.failed,
        `${host}:${port} (${why}) is taken, by another local cluster perhaps. Stop it (Ctrl-C ` +
          `there), or choose another: ${option}.`,
      );
    }
    if (error) throw new CliError(EXIT.failed, `${host}:${port} (${why}): ${error.message}`);
  }
}

const SKEPD = packageFile("dist/agent/main.js");

/** @param enter a prefix for the command */
export function startNode(
  node: LocalNode,
  program: string = SKEPD,
  runtime: readonly string[] = [process.execPath],
): RunningNode {
  for (const folder of [node.dataRoot, node.execRoot]) mkdirSync(folder, { recursive: true });
  const config = join(node.dataRoot, "..", "skepd.json");
  if (!existsSync(config)) writeFileSync(config, "{}\n");
  const log = openSync(node.logFile, "a");
  // Detached, so that Ctrl-C reaches the nodes only through this process.
  const child = startProgram([...runtime, program, ...node.flags], {
    isOwned: true,
    stdio: ["ignore", log, log],
    detached: true,
  });
  closeSync(log);
  return { node, process: child };
}

export function tailOfLog(node: LocalNode, lines = 5): string {
  return readFileSync(node.logFile, "utf8").trimEnd().split("\n").slice(-lines).join("\n");
}

/** Sends `first`, then KILL. */
export async function endProcesses(
  pids: readonly number[],
  first: NodeJS.Signals = "SIGTERM",
): Promise<void> {
  // The kernel may reuse a pid during the wait.
  const started = new Map(pids.map((pid) => [pid, startTicks(pid)]));
  const left = (): readonly number[] =>
    pids.filter((pid) => started.get(pid) !== null && startTicks(pid) === started.get(pid));
  for (const signal of [first, "SIGKILL"] as const) {
    for (const pid of left()) kill(pid, signal);
    const deadline = Date.now() + STOP_TIMEOUT_MS;
    await poll(UNINTERRUPTED, {
      everyMs: POLL_MS,
      deadline,
      ask: left,
      until: (all) => !all.length,
    });
  }
}

/** Sends a signal; does nothing when the process has ended. */
export function kill(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
  }
}
