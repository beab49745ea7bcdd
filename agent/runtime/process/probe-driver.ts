/** Runs one health probe of a process task, or another command beside it. */

import { startProgram } from "../../../shared/node/programs/start.ts";
import type { ProbeOutcome } from "../../health/health-loop.ts";
import type { Launch, StartedRecord } from "./launch.ts";
import { besideCommand, launchEnv } from "./launch-command.ts";
import { isSetUp, killGroup, namespaceInit } from "./task-folder-driver.ts";
import type { LaunchPlace } from "./task-root.ts";

/** As in Docker. */
const MAX_OUTPUT_BYTES = 4096;

/** A running task, and what a command beside it needs. */
export interface RunningTask {
  readonly launch: Launch;
  readonly started: StartedRecord;
  readonly place: LaunchPlace;
  readonly env: Readonly<Record<string, string>>;
}

export function runProbe(
  { launch, started, place, env }: RunningTask,
  signal: AbortSignal,
  argv: readonly string[] = launch.health?.argv ?? [],
  onStart?: (pid: number) => void,
): Promise<ProbeOutcome> {
  const init = launch.namespaces ? namespaceInit(started.pid) : null;
  if (launch.namespaces && (init === null || !isSetUp(place.folder))) {
    return Promise.resolve({ exitCode: -1, output: "the process is not confined yet" });
  }
  const words = besideCommand(launch, place, init, argv);
  return new Promise((resolve) => {
    const child = startProgram(words, {
      cwd: "/",
      detached: true,
      env: launchEnv(launch, env),
      stdio: ["ignore", "pipe", "pipe"],
      runsAs: "task",
      isOwned: true,
    });
    onStart?.(child.pid ?? 0);
    let output = "";
    const collect = (part: Buffer): void => {
      if (output.length < MAX_OUTPUT_BYTES) output += part.toString("utf8");
    };
    child.stdout.on("data", collect);
    child.stderr.on("data", collect);
    const kill = (): void => killGroup(child.pid);
    if (signal.aborted) kill();
    signal.addEventListener("abort", kill, { once: true });
    const done = (exitCode: number, words: string): void => {
      signal.removeEventListener("abort", kill);
      child.stdout.destroy();
      child.stderr.destroy();
      resolve({ exitCode, output: words.slice(0, MAX_OUTPUT_BYTES) });
    };
    child.once("error", (error) => done(-1, error.message));
    child.once("exit", (code) => done(code ?? -1, output));
  });
}
