/** Installs the programs of conda-packages.ts into the tests' cache. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { runCommand } from "../cluster.ts";
import { findCommand } from "../machine.ts";
import { CONDA, type CondaName, type CondaPackage } from "./conda-packages.ts";
import { CACHE } from "./debian.ts";

const INSTALL_TIMEOUT_MS = 600_000;

export function condaProgram(name: CondaName): string {
  const { folder, command } = CONDA[name];
  return join(CACHE, folder, "bin", command);
}

/** `test.skipIf(lacksConda("traefik"))`. Under CI=true the test runs, and fails. */
export function lacksConda(name: CondaName): boolean {
  return process.env["CI"] !== "true" && !existsSync(condaProgram(name));
}

export async function installCondaPackages(
  names = Object.keys(CONDA) as CondaName[],
): Promise<void> {
  const missing = names.filter((name) => !existsSync(condaProgram(name)));
  if (missing.length > 0 && findCommand("micromamba") === undefined) {
    console.warn(
      `micromamba is not installed: tests go without conda-forge's ${missing.join(", ")}`,
    );
    return;
  }
  // One after the other: micromamba locks its package cache.
  for (const name of missing) await installConda(CONDA[name]);
}

/** Installs the package unless the cache has it. @returns the path of its program */
export async function installConda({ spec, folder, command }: CondaPackage): Promise<string> {
  const program = join(CACHE, folder, "bin", command);
  if (existsSync(program)) return program;
  const create = ["create", "-y", "-p", join(CACHE, folder), "-c", "conda-forge", spec];
  const { code, stderr } = await runCommand("micromamba", create, {
    timeoutMs: INSTALL_TIMEOUT_MS,
  });
  if (code !== 0) throw new Error(`${spec} was not installed: ${stderr.slice(-2000)}`);
  return program;
}
