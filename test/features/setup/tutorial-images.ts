/** The machines reach no registry, so these images take the names that the tutorial pulls. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runCommand } from "../../lib/cluster.ts";
import { aptRepository, aptSources } from "../../lib/hosts/apt-repository.ts";
import { debianRoot } from "../../lib/hosts/debian.ts";
import type { DebianRelease } from "../../lib/hosts/engines.ts";
import { outputOf } from "../../lib/hosts/lan.ts";
import type { Machine } from "../../lib/hosts/machines.ts";
import { loadPostgresImage } from "../volumes/entrusted/postgres-image.ts";

const SLIM: DebianRelease = { suite: "bookworm", packages: ["tzdata"], works: "apt-get --version" };
const REPOSITORY = "slim";

/** With what the tutorial's Dockerfile installs. */
export async function imageRepositories(): Promise<ReadonlyMap<string, string>> {
  return new Map([[REPOSITORY, await aptRepository(SLIM, ["php-cli", "php-pgsql"])]]);
}

/** @param machine runs the builds. The others get the images from it. */
export async function loadTutorialImages(machine: Machine): Promise<void> {
  await Promise.all([loadSlim(machine), loadPostgresImage([machine])]);
  await machine.engine("tag", "pg", "postgres:17");
}

async function loadSlim(machine: Machine): Promise<void> {
  const own = join(machine.folder, "slim");
  mkdirSync(join(own, "etc/apt"), { recursive: true });
  writeFileSync(join(own, "etc/apt/sources.list"), aptSources(REPOSITORY));
  const archive = join(own, "image.tar");
  // Of two files with one name, the later one counts.
  const args = ["-cf", archive, "-C", await debianRoot(SLIM), ".", "-C", own, "./etc/apt"];
  outputOf("this machine", ["tar", ...args], await runCommand("tar", args));
  await machine.engine("import", archive, "debian:12-slim");
  rmSync(own, { recursive: true });
}
