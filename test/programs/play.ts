/** Plays a program in this process, cleans up after it, and prints its verdict. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inspect } from "node:util";
import type { Hosts } from "../lib/hosts.ts";
import { parseOptions, Refusal } from "../lib/options.ts";
import { durationOf } from "../runner/report.ts";
import type { Program, Run } from "./program.ts";

export interface Surroundings {
  readonly print: (line: string) => void;
  /** Resolves if the user ends the run. */
  readonly interrupted: Promise<unknown>;
}

/** Returns the exit code: 0, 1 after a fault, 2 after a refusal, 130 after an interruption. */
export async function play(
  name: string,
  program: Program,
  args: readonly string[],
  { print, interrupted }: Surroundings,
): Promise<number> {
  const since = performance.now();
  const faults: string[] = [];
  const cleanUps: (() => unknown)[] = [];
  const started: Hosts[] = [];
  const folderUnless = (isKept: () => boolean): string => {
    const path = mkdtempSync(join(tmpdir(), `skep-${name}-`));
    cleanUps.push(() => {
      if (isKept()) print(`The logs are in ${path}.`);
      else rmSync(path, { recursive: true, force: true, maxRetries: 5 });
    });
    return path;
  };
  const run: Run = {
    note: (what) => print(`${new Date().toISOString().slice(11, 23)} ${what}`),
    fault: (what) => void faults.push(what),
    atEnd: (cleanUp) => void cleanUps.push(cleanUp),
    folder: () => folderUnless(() => false),
    logFolder: () => folderUnless(() => faults.length > 0),
    keep(hosts) {
      started.push(hosts);
      cleanUps.push(() => hosts.stop());
      return hosts;
    },
  };

  let code: number | undefined;
  try {
    const ended = program.run(parseOptions(program.options, args), run).then(() => undefined);
    code = await Promise.race([ended, interrupted.then(() => 130)]);
  } catch (error) {
    if (error instanceof Refusal) code = 2;
    else faults.push(inspect(error));
    for (const line of code === 2 ? [error.message] : started.map((one) => one.words()))
      print(line);
  }
  for (const cleanUp of cleanUps.toReversed()) {
    await Promise.resolve()
      .then(cleanUp)
      .catch((error: unknown) => faults.push(inspect(error)));
  }
  if (code !== undefined) return code;
  for (const fault of faults) print(`fault: ${fault}`);
  const took = durationOf((performance.now() - since) / 1000);
  print(`${name}: ${faults.length === 0 ? "passed" : "FAILED"}, ${took}`);
  return faults.length === 0 ? 0 : 1;
}
