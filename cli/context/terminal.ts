/** This process's standard input and terminal, for the commands that lend them to a container. */

import { fstatSync } from "node:fs";
import type { EnginePath } from "../../shared/contract/docker.ts";
import type { CliContext } from "./context.ts";

/**
 * True after `< FILE` or `PROGRAM |`. It reads nothing, because a shell's loop may be reading the
 * same input.
 */
export function hasRedirectedInput(): boolean {
  const stats = fstatSync(0);
  return stats.isFIFO() || (stats.isFile() && stats.size > 0);
}

/** False for `/dev/null`. */
export function mayHaveInput(): boolean {
  return !fstatSync(0).isCharacterDevice() || process.stdin.isTTY === true;
}

export interface LentTerminal {
  readonly resize: () => void;
  readonly restore: () => void;
}

/** Every key goes to the command, and its terminal gets the size of this one. */
export function useTerminal(context: CliContext, resizePath: EnginePath): LentTerminal {
  const resize = (): void => {
    const { rows: h, columns: w } = process.stdout;
    // The command may have ended.
    context
      .api()
      .call(resizePath, { method: "POST", query: { h, w } })
      .catch(() => {});
  };
  process.stdin.setRawMode(true);
  process.stdout.on("resize", resize);
  resize();
  // The command may not have its terminal yet.
  const again = setTimeout(resize, 300);
  const restore = (): void => {
    clearTimeout(again);
    process.stdout.off("resize", resize);
    process.stdin.setRawMode(false);
  };
  return { resize, restore };
}
