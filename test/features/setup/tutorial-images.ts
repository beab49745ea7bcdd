/** The machines reach no registry, so these images take the names that the tutorial pulls. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runCommand } from "../../lib/cluster.ts";
import { aptRepository, aptSources } from "../../lib/hosts/apt-repository.ts";
import { debianRoot } from "../../lib/hosts/debian.ts";
import type { DebianRelease } from "../../lib/hosts/engines.ts";
import { outputOf } from "../../lib/hosts/lan.ts";
import type { Machine } from "../../lib/hosts/machines.ts";
import { CHANGES, loadPostgresImage } from "../volumes/entrusted/postgres-image.ts";

const SLIM: DebianRelease = { suite: "bookworm", packages: ["tzdata"], works: "apt-get --version" };
const REPOSITORY = "slim";
const SOURCES = "./etc/apt/sources.list";

const IMPORT_BUSYBOX = `
cd "$(mktemp -d)"
mkdir bin tmp
for name in $(busybox --list); do [ "$name" = busybox ] || ln -s busybox "bin/$name"; done
cp /bin/busybox bin
tar -c bin tmp | docker -H unix:///run/docker.sock import - busybox:stable
`;

export async function loadHelloImage(machine: Machine): Promise<void> {
  await machine.runOk("sh", "-ec", IMPORT_BUSYBOX);
}

/** With what the guestbook's Dockerfile installs. */
export async function imageRepositories(): Promise<ReadonlyMap<string, string>> {
  return new Map([[REPOSITORY, await aptRepository(SLIM, ["php-cli", "php-pgsql"])]]);
}

/** @param machine runs the builds. The others get the images from it. */
export async function loadGuestbookImages(machine: Machine): Promise<void> {
  // Docker 20.10 takes no stop signal in an import.
  const changes = CHANGES.filter((line) => !line.startsWith("STOPSIGNAL"));
  await Promise.all([loadSlim(machine), loadPostgresImage([machine], { programs: [], changes })]);
  await machine.engine("tag", "pg", "postgres:17");
}

async function loadSlim(machine: Machine): Promise<void> {
  const own = join(machine.folder, "slim");
  mkdirSync(join(own, `${SOURCES}.d`), { recursive: true });
  writeFileSync(join(own, `${SOURCES}.d/test.list`), aptSources(REPOSITORY));
  const archive = join(own, "image.tar");
  const args = ["-cf", archive, `--exclude=${SOURCES}`, "-C", await debianRoot(SLIM), "."];
  args.push("-C", own, `${SOURCES}.d/test.list`);
  outputOf("this machine", ["tar", ...args], await runCommand("tar", args));
  await machine.engine("import", archive, "debian:12-slim");
  rmSync(own, { recursive: true });
}
