/**
 * Prepares deploy/stacks/postgres-ha for hosts that can download nothing:
 *
 *     await loadBaseImage([hosts.first]);
 *     const folder = copyProject(hosts.folder, "pg"); // `skep up` there deploys the stack pg
 *
 * An application joins the network `pg_default`, as an external one or with `--network`. It connects
 * to db:5432 as the user `app`, with `SECRETS.app_password`, to the database `app`: `APP_URL`.
 * The stack's image `pg-postgres:latest` has psql, bash, curl, and python3 with psycopg2 for it.
 *
 * The services are pg_db (host names db1 to db3), pg_etcd and pg_backup. In a task of pg_db, `psql`
 * needs no password, and `member ctl list` shows the members.
 */
import { createHash } from "node:crypto";
import { cpSync, linkSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { runCommand } from "../../lib/cluster.ts";
import { aptRepository, aptSources, serveRepositories } from "../../lib/hosts/apt-repository.ts";
import { BUILD_TIMEOUT_MS, type DebianRelease, debianRoot } from "../../lib/hosts/debian.ts";
import { outputOf } from "../../lib/hosts/lan.ts";
import type { Machine } from "../../lib/hosts/machines.ts";
import type { Hosts } from "../../lib/hosts.ts";

export const PROJECT = fileURLToPath(
  new URL("../../../deploy/stacks/postgres-ha", import.meta.url),
);
const DOCKERFILE = readFileSync(join(PROJECT, "Dockerfile"), "utf8");
const [, FROM = ""] = /^FROM (\S+)/.exec(DOCKERFILE) ?? [];
const [, PACKAGES = ""] = /--no-install-recommends \\\n +(.*) \\\n/.exec(DOCKERFILE) ?? [];

export const BASE_SYSTEM: DebianRelease = {
  suite: "trixie",
  packages: PACKAGES.split(" "),
  works: "etcd --version",
};

/** Stands in for the Dockerfile's base image. Like that one, it has no user above 99 but nobody. */
const SLIM: DebianRelease = {
  suite: "trixie",
  packages: ["passwd", "tzdata"],
  works: "apt-get --version",
};

export const SECRETS = {
  admin_password: `admin's "own": $pass\\word`,
  app_password: "app-secret",
  replication_password: "replication secret",
  backup_password: "backup-secret",
};
export const APP_URL = `postgresql://app:${SECRETS.app_password}@db/app`;

/** Arguments: the root, and the folder for its archive. The files in `.` replace the root's. */
const pack = (addFiles: string, excluded: readonly string[]): string => `
if [ -d "$2" ]; then touch "$2"; exit; fi
rm -rf "$2.partial"
mkdir -p "$2.partial/added/etc"
cd "$2.partial/added"
${addFiles}
find . -type f >../added.txt
tar -C "$1" -cf ../base.tar --exclude-from="$PWD/../added.txt" --exclude='./dev/*' --exclude='./var/cache/*' \\
  ${excluded.map((pattern) => `--exclude='${pattern}'`).join(" ")} .
tar -rf ../base.tar -T ../added.txt
cd / && rm -r "$2.partial"/added*
mv "$2.partial" "$2"
`;

/** What the stack never runs. The nodes get a smaller image without it. */
const UNUSED = ["libLLVM*", "libz3*", "llvmjit*", "bitcode", "etcdutl"];

/** Its apt-get fails for a package that the image lacks, and adds only the user of postgresql-common. */
const PACK_INSTALLED = pack(
  `mkdir -p usr/local/bin
cat >usr/local/bin/apt-get <<'END'
#!/bin/sh
for word; do
  case $word in update | install | -*) ;; *) dpkg-query --show "$word" || exit ;; esac
done
id postgres || { groupadd --gid 103 postgres && useradd --system --uid 101 --gid 103 postgres; }
END
chmod 755 usr/local/bin/apt-get
for file in passwd shadow group gshadow; do grep -v ^postgres: "$1/etc/$file" >etc/$file; done`,
  [
    ...UNUSED,
    ...["./var/lib/apt/*", "./var/lib/postgresql/*", "./var/lib/dpkg/info/*", "man", "i18n"],
    ...["gconv", "libapt-*", "sqv", "*perl*"],
  ],
);

const PACK_SLIM = pack(
  `mkdir -p etc/apt etc/dpkg/dpkg.cfg.d usr/sbin
echo '${aptSources("postgres-ha").trim()}' >etc/apt/sources.list
printf 'path-exclude=*/%s*\\n' ${UNUSED.map((name) => `'${name}'`).join(" ")} >etc/dpkg/dpkg.cfg.d/unused
printf '#!/bin/sh\\nexit 101\\n' >usr/sbin/policy-rc.d
chmod 755 usr/sbin/policy-rc.d`,
  ["./var/lib/apt/lists/*"],
);

/** A host or a machine. It sees `folder` under the same path. */
interface WithEngine {
  readonly folder: string;
  engine(...args: readonly string[]): Promise<string>;
}

/**
 * Gives each engine the Dockerfile's base image, with its packages. Only the managers that deploy need it: the nodes get
 * the built image, `NAME-postgres`, from Skep. The first call on a machine takes minutes.
 */
export function loadBaseImage(hosts: readonly WithEngine[]): Promise<void> {
  return load(hosts, BASE_SYSTEM, PACK_INSTALLED);
}

/** To copy an image of this size between machines takes minutes, so each builds its own. */
export async function buildImageOn(machines: readonly Machine[], project: string): Promise<void> {
  const build = ["docker", "-H", "unix:///run/docker.sock", "build", "-t", "pg-postgres", project];
  await Promise.all(
    machines.map(async (machine) => {
      await loadBaseImage([machine]);
      const [command, ...args] = [...machine.enter, ...build];
      const built = await runCommand(command, args, { timeoutMs: BUILD_TIMEOUT_MS });
      outputOf(machine.name, build, built);
    }),
  );
}

/** Gives the first host a base image without the packages. Its real apt gets them from the router. */
export async function loadSlimImage({ first, enterRouter, folder }: Hosts): Promise<void> {
  const repository = await aptRepository(SLIM, BASE_SYSTEM.packages);
  const repositories = new Map([["postgres-ha", repository]]);
  await serveRepositories({ enter: enterRouter }, join(folder, "apt"), repositories);
  await load([first], SLIM, PACK_SLIM);
}

async function load(hosts: readonly WithEngine[], system: DebianRelease, script: string) {
  const root = await debianRoot(system);
  const cache = `${root}-image-${createHash("sha256").update(script).digest("hex").slice(0, 12)}`;
  const words = [`${cache}.lock`, "sh", "-euc", script, "sh", root, cache];
  const packed = await runCommand("flock", words, { timeoutMs: BUILD_TIMEOUT_MS });
  outputOf("this machine", ["tar", root], packed);
  // One at a time, so that no call outlasts its timeout on a busy machine.
  for (const host of hosts) {
    const archive = join(mkdtempSync(join(host.folder, "image-")), "base.tar");
    linkOrCopy(join(cache, "base.tar"), archive);
    await host.engine("import", archive, FROM);
  }
}

function linkOrCopy(from: string, to: string): void {
  try {
    linkSync(from, to);
  } catch (error) {
    if (error.code !== "EXDEV") throw error;
    cpSync(from, to);
  }
}

/**
 * Copies the project to `parent/name`, writes its secrets, and returns that folder. The backups go
 * to `parent/backups`.
 */
export function copyProject(parent: string, name: string, project = PROJECT): string {
  const folder = join(parent, name);
  const backups = join(parent, "backups");
  cpSync(project, folder, { recursive: true });
  for (const path of [join(folder, "secrets"), backups]) mkdirSync(path, { recursive: true });
  for (const [secret, text] of Object.entries({ ...SECRETS, backup_url: backups })) {
    writeFileSync(join(folder, "secrets", secret), `${text}\n`);
  }
  return folder;
}
