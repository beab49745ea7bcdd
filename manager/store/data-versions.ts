/** Reads the versions of a secret or a config, which ../control/file-versions.ts writes. */

import type { Config, FileKind, Secret } from "../../shared/domain/objects.ts";
import type { ReadTx, Tables } from "./types.ts";

/** Returns a file's versions, the newest first. */
export function versionsOf<Kind extends FileKind>(
  tx: ReadTx,
  kind: Kind,
  name: string,
): readonly Tables[Kind][] {
  const all = [...tx.all(kind)].filter(({ spec }) => spec.Name === name);
  return all.sort((a, b) => dataVersionOf(b) - dataVersionOf(a));
}

export function dataVersionOf({ version = 1 }: Secret | Config): number {
  return version;
}
