/** Remembers the nftables tables last written, so that the next script holds only changes. */
import { type CommandText, cmd, joined } from "../commands/command-text.ts";
import type { NetCommands } from "../commands/commands-driver.ts";
import {
  diffTable,
  emptyTable,
  type NftTable,
  NOTHING,
  removeTable,
  renderTable,
} from "./nft-table.ts";

export class LiveNftTables {
  readonly commands: Pick<NetCommands, "nft" | "rulesOf">;
  /** This is undefined while the kernel's tables are unknown. */
  #written: readonly NftTable[] | undefined;

  constructor(commands: LiveNftTables["commands"]) {
    this.commands = commands;
  }

  /** The next `write` replaces the tables. */
  forget(): void {
    this.#written = undefined;
  }

  /**
   * Runs one script, unless nothing changed.
   * @param restore returns the commands that follow if the tables are replaced
   */
  async write(
    tables: readonly NftTable[],
    signal: AbortSignal,
    restore: () => Promise<CommandText> = async () => NOTHING,
  ): Promise<void> {
    const before = this.#written;
    const script =
      before === undefined
        ? cmd`${wholeScript(tables)}${await restore()}`
        : changes(before, tables);
    this.#written = undefined;
    if (script !== "") await this.commands.nft(script, signal);
    this.#written = tables;
  }
}

export function wholeScript(tables: readonly NftTable[]): CommandText {
  const scripts = tables.map((table) =>
    table.chains.size === 0 ? removeTable(table.name) : renderTable(table),
  );
  return joined(scripts, "\n");
}

function changes(before: readonly NftTable[], tables: readonly NftTable[]): CommandText {
  const scripts = tables.flatMap((table, at) => {
    const old = before[at] ?? emptyTable(table.name);
    if (old.chains.size > 0 && table.chains.size > 0) return diffTable(old, table);
    return old.chains.size > 0 || table.chains.size > 0 ? wholeScript([table]) : [];
  });
  const needed = scripts.filter((script) => script !== "");
  return joined(needed, "\n");
}
