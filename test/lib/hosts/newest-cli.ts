/** Installs the docker CLI 29, which Debian lacks, from conda-forge. */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { runCommand } from "../cluster.ts";
import { findCommand } from "../machine.ts";
import { CACHE } from "./debian.ts";
import { CLI_29 } from "./engines.ts";

const INSTALL_TIMEOUT_MS = 600_000;

export async function ensureNewestCli(): Promise<void> {
  const programs = join(CACHE, CLI_29);
  if (existsSync(join(programs, "docker"))) return;
  if (findCommand("micromamba") === undefined) {
    console.warn("micromamba is not installed: tests use Debian's docker CLI in place of 29");
    return;
  }
  const create = ["create", "-y", "-p", dirname(programs), "-c", "conda-forge", "docker-cli=29"];
  const { code, stderr } = await runCommand("micromamba", create, {
    timeoutMs: INSTALL_TIMEOUT_MS,
  });
  if (code !== 0) throw new Error(`the docker CLI 29 was not installed: ${stderr.slice(-2000)}`);
}
