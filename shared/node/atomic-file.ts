import { randomBytes } from "node:crypto";
import { open, readFile, rename, rm, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { unlessMissing } from "./optional-files.ts";

/** After a crash, the file has its old or its new content. */
export async function writeFileAtomic(
  path: string,
  data: string | Uint8Array,
  mode: number,
): Promise<void> {
  const temporary = `${path}.${randomBytes(4).toString("hex")}.tmp`;
  try {
    await writeFile(temporary, data, { flag: "wx", mode, flush: true });
    await rename(temporary, path);
    await syncDirectory(dirname(path));
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
}

/** True for the name of a file that a crash during `writeFileAtomic` has left. */
export function isDraft(name: string): boolean {
  return /\.[0-9a-f]{8}\.tmp$/.test(name);
}

export async function readFileIfAny(path: string): Promise<string | undefined> {
  return await readFile(path, "utf8").catch(unlessMissing);
}

/** Makes renames and removals in a directory durable. */
export async function syncDirectory(path: string): Promise<void> {
  await using directory = await open(path, "r");
  await directory.sync();
}
