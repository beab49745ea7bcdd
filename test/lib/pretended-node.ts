/** Lets a process of Node.js name another version than its own. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { tempFolder } from "./temp-folder.ts";

/** Returns the value for NODE_OPTIONS. */
export function pretendNode(version: string): string {
  const preload = join(tempFolder(), "version.cjs");
  const script = `Object.defineProperty(process.versions, "node", { value: "${version}" });`;
  writeFileSync(preload, script);
  return `--require=${preload}`;
}
