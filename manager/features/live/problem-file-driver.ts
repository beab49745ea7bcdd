/** Keeps this manager's last list of problems beside the history, so that a restart ends none. */
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { unlessMissing } from "../../../shared/node/optional-files.ts";
import type { Ciphers } from "../../raft/log/cipher.ts";
import type { KeptProblems } from "../problems/source.ts";
import { decodeFile, encodeFrame } from "./history-frames.ts";

/** A ledger of another shape needs another name. */
const FILE = "problems-1";

/** Returns undefined if the file is missing or damaged. */
export function readProblems(folder: string, ciphers: Ciphers): KeptProblems | undefined {
  try {
    const [line] = decodeFile(ciphers, FILE, readFileSync(join(folder, FILE))).lines;
    return line === undefined ? undefined : (JSON.parse(line) as KeptProblems);
  } catch (error) {
    return unlessMissing(error);
  }
}

export function writeProblems(folder: string, ciphers: Ciphers, kept: KeptProblems): void {
  const path = join(folder, FILE);
  const text = Buffer.from(JSON.stringify(kept));
  const frame = encodeFrame(ciphers.current(), FILE, kept.list.atMs, text);
  writeFileSync(`${path}.new`, frame, { mode: 0o600 });
  renameSync(`${path}.new`, path);
}
