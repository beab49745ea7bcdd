/** Lets overlays' packets through iptables' filters: see plan-filter.ts. */
import { ClusterError } from "../../../../shared/util/errors.ts";
import type { Logger } from "../../../../shared/util/logger.ts";
import type { CommandText } from "../commands/command-text.ts";
import type { CommandOutcome, NetCommands } from "../commands/commands-driver.ts";
import {
  type FilteredBridge,
  filterScript,
  hasChains,
  type IptablesFamily,
  planJumps,
  planRemoval,
  planSegmentJumps,
  segmentsScript,
} from "./plan-filter.ts";

interface FilterTable {
  readonly family: IptablesFamily;
  readonly name: string;
  readonly scriptOf: (bridges: readonly FilteredBridge[], family: IptablesFamily) => CommandText;
  readonly jumpsOf: (rules: string) => readonly (readonly string[])[];
}

const TABLES: readonly FilterTable[] = (["iptables", "ip6tables"] as const).flatMap((family) => [
  { family, name: "raw", scriptOf: segmentsScript, jumpsOf: planSegmentJumps },
  { family, name: "filter", scriptOf: filterScript, jumpsOf: planJumps },
]);
/** These flags make iptables wait up to 5 seconds for its lock. */
const WAIT_FOR_LOCK = ["-w", "5"] as const;

export class HostFilter {
  readonly #commands: NetCommands;
  readonly #logger: Logger;
  /** The scripts in force, by table. A table is absent if its state is unknown. */
  readonly #scripts = new Map<FilterTable, CommandText>();

  constructor(commands: NetCommands, logger: Logger) {
    this.#commands = commands;
    this.#logger = logger;
  }

  async apply(bridges: readonly FilteredBridge[], signal: AbortSignal): Promise<void> {
    for (const table of TABLES) {
      const script = table.scriptOf(bridges, table.family);
      if (this.#scripts.get(table) === script) continue;
      if (script === "") await this.#remove(table, signal);
      else await this.#insert(table, script, signal);
      this.#scripts.set(table, script);
    }
  }

  /** Compares the kernel with the scripts, so that the next `apply` restores what is missing. */
  async verify(signal: AbortSignal): Promise<void> {
    for (const [table, script] of this.#scripts) {
      if (script === "") continue;
      const { code, stdout } = await this.#run(table, ["-S"], signal);
      if (code !== 0) continue;
      const isRight = hasChains(script, stdout) && table.jumpsOf(stdout).length === 0;
      if (!isRight) this.#scripts.delete(table);
    }
  }

  async removeAll(signal: AbortSignal): Promise<void> {
    await this.apply([], signal);
    this.#scripts.clear();
  }

  async #insert(table: FilterTable, script: CommandText, signal: AbortSignal): Promise<void> {
    const { family, name, jumpsOf } = table;
    const restore = ["--noflush", ...WAIT_FOR_LOCK];
    const { code, stderr } = await this.#commands.run(`${family}-restore`, restore, signal, script);
    if (code === -1) throw new ClusterError("UNAVAILABLE", `${family}-restore: ${stderr}`);
    if (code !== 0) {
      // If the host lacks this table, the engine cannot filter with it either.
      this.#logger.debug({ err: stderr.trim() }, `no table ${name} of ${family}`);
      return;
    }
    // The jumps came with the last script, and `verify` finds one that has gone since.
    if (this.#scripts.get(table)) return;
    const rules = await this.#commands.must(family, wordsOf(table, ["-S"]), signal);
    for (const jump of jumpsOf(rules)) {
      const added = await this.#run(table, jump, signal);
      // Another program is changing the rules; the watcher reports it.
      if (added.code !== 0) this.#logger.debug({ jump, err: added.stderr.trim() }, family);
    }
  }

  async #remove(table: FilterTable, signal: AbortSignal): Promise<void> {
    const { stdout } = await this.#run(table, ["-S"], signal);
    for (const words of planRemoval(stdout)) await this.#run(table, words, signal);
  }

  #run(table: FilterTable, words: readonly string[], signal: AbortSignal): Promise<CommandOutcome> {
    return this.#commands.run(table.family, wordsOf(table, words), signal);
  }
}

function wordsOf({ name }: FilterTable, words: readonly string[]): readonly string[] {
  return [...WAIT_FOR_LOCK, "-t", name, ...words];
}
