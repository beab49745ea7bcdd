/** Finds the Debian package for each architecture of the servers: the user's, or one built here. */
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { Option } from "commander";
import { packageFile } from "../../../../shared/node/package-file.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { ensureDebian } from "./build-driver.ts";
import { cacheFolder } from "./cache-driver.ts";
import type { Surroundings } from "./download-driver.ts";
import { inspectPackage, type ServerPackage } from "./inspect-driver.ts";
import { type Architecture, RUNTIME } from "./layout.ts";
import { readOwnFiles } from "./own-files-driver.ts";
import { officialRuntime, readRuntime } from "./runtime-driver.ts";

export type { ServerPackage };

export interface PackageRequest extends Omit<Surroundings, "env"> {
  /** The servers'. One may come several times. */
  readonly architectures: readonly Architecture[];
  /** The values of --package. */
  readonly files: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
}

export function packageOption(): Option {
  return new Option(
    "--package <file>",
    "Skep's .deb, once for each architecture (SKEP_PACKAGE). Default: build it",
  ).argParser((file: string, files: readonly string[] = []) => [...files, file]);
}

/**
 * The result has every architecture that was asked for, all with one version of Skep. Nothing is
 * downloaded if the user names a file.
 */
export async function serverPackages(
  request: PackageRequest,
): Promise<ReadonlyMap<Architecture, ServerPackage>> {
  const { env = process.env } = request;
  const architectures = [...new Set(request.architectures)];
  const preset = (env["SKEP_PACKAGE"] ?? "").split(delimiter).filter((file) => file !== "");
  const files = request.files.length > 0 ? request.files : preset;
  if (files.length === 0) return build(architectures, { ...request, env });
  const given: ServerPackage[] = [];
  for (const file of files) given.push(await inspectPackage(file));
  refuseAmbiguity(given);
  return new Map(architectures.map((one) => [one, choose(given, one)]));
}

function refuseAmbiguity(given: readonly ServerPackage[]): void {
  for (const [at, one] of given.entries()) {
    for (const other of given.slice(at + 1)) {
      const both = `the packages ${one.file} and ${other.file}`;
      if (one.version !== other.version) {
        const versions = `${one.version} and ${other.version}`;
        throw new CliError(EXIT.failed, `${both} have the versions ${versions}, expected one`);
      }
      if (one.architecture === other.architecture && one.sha256 !== other.sha256) {
        throw new CliError(EXIT.failed, `${both} are both for ${one.architecture}. Name only one`);
      }
    }
  }
}

function choose(given: readonly ServerPackage[], architecture: Architecture): ServerPackage {
  const chosen =
    given.find((one) => one.architecture === architecture) ??
    given.find((one) => one.architecture === "all");
  if (chosen !== undefined) return chosen;
  const others = given.map((one) => `${one.file} is for ${one.architecture}`).join(", and ");
  throw new CliError(
    EXIT.failed,
    `no package is for ${architecture}, which a server has: ${others}. Add one with --package`,
  );
}

async function build(
  architectures: readonly Architecture[],
  surroundings: Surroundings,
): Promise<ReadonlyMap<Architecture, ServerPackage>> {
  const skep = await readOwnFiles();
  // A CLI that came with a runtime needs no download for servers of its own kind.
  const own = existsSync(packageFile(RUNTIME)) ? readRuntime(packageFile(RUNTIME)) : undefined;
  const cache = join(cacheFolder(surroundings.env), "packages");
  const packages = new Map<Architecture, ServerPackage>();
  for (const architecture of architectures) {
    const runtime =
      own?.architecture === architecture ? own : await officialRuntime(architecture, surroundings);
    const file = await ensureDebian(skep, runtime, cache, surroundings.note);
    const built = await inspectPackage(file).catch(async (error: unknown) => {
      if (!(error instanceof CliError)) throw error;
      surroundings.note(`${file} is damaged, and is not used.\n`);
      await rm(file);
      return inspectPackage(await ensureDebian(skep, runtime, cache, surroundings.note));
    });
    packages.set(architecture, built);
  }
  return packages;
}
