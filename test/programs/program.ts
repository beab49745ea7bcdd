/** What a scenario or a benchmark declares, and what it gets from its runner. See README.md. */
import type { Hosts } from "../lib/hosts.ts";
import type { Options, Values } from "../lib/options.ts";

export interface Program<O extends Options = Options> {
  /**
   * - `build`: Skep's build.
   * - `hosts`: the build, and what simulated hosts need, installed on this machine.
   * - `debian`: the build, and a run in the tests' Debian, which has every program.
   */
  readonly needs?: "build" | "hosts" | "debian";
  readonly nodeFlags?: readonly string[];
  /** The files of vitest that it runs in their long form. `long-tests` runs all others. */
  readonly testFiles?: readonly string[];
  /** What a benchmark sets up and how it measures, as plain text. `--help` prints it. */
  readonly method?: string;
  readonly options: O;
  /** It fails by throwing, or by `Run.fault`. */
  run(options: Values<O>, run: Run): Promise<void>;
}

export interface Run {
  /** Prints a line with the time of day, which the hosts' logs show too. */
  note(what: string): void;
  /** Makes the run fail at its end. */
  fault(what: string): void;
  /** The last one runs first, also after an error or a signal. */
  atEnd(cleanUp: () => unknown): void;
  /** The hosts are removed at the end. After an error, the ends of their logs are printed. */
  keep(hosts: Hosts): Hosts;
  /** Makes a folder that is removed at the end. */
  folder(): string;
  /** Makes a folder that stays if the run fails. */
  logFolder(): string;
}

/** Gives `run` the types of the options. */
export function declare<O extends Options>(program: Program<O>): Program<O> {
  return program;
}
