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
import { BUILD_TIMEOUT_MS, type DebianRelease, debianRoot } from "../../lib/hosts/debian.ts";
import { outputOf } from "../../lib/hosts/lan.ts";

const PROJECT = fileURLToPath(new URL("../../../deploy/stacks/postgres-ha", import.meta.url));
const DOCKERFILE = readFileSync(join(PROJECT, "Dockerfile"), "utf8");
const [, FROM = ""] = /^FROM (\S+)/.exec(DOCKERFILE) ?? [];
const [, PACKAGES = ""] = /--no-install-recommends \\\n +(.*) \\\n/.exec(DOCKERFILE) ?? [];

export const BASE_SYSTEM: DebianRelease = {
  suite: "trixie",
  packages: PACKAGES.split(" "),
  works: "etcd --version",
};

export const SECRETS = {
  admin_password: `admin's "own": $pass\\word`,
  app_password: "app-secret",
  replication_password: "replication secret",
  backup_password: "backup-secret",
};
export const APP_URL = `postgresql://app:${SECRETS.app_password}@db/app`;

/**
 * Arguments: the root, and the folder for its archive. It leaves out what the stack never runs,
 * such as LLVM. Its apt-get installs nothing, and fails for a package that the image lacks.
 */
const PACK = `
if [ -d "$2" ]; then touch "$2"; exit; fi
rm -rf "$2.partial"
mkdir -p "$2.partial/usr/local/bin"
cd "$2.partial"
cat >usr/local/bin/apt-get <<'END'
#!/bin/sh
for word; do
  case $word in update | install | -*) ;; *) dpkg-query --show "$word" || exit ;; esac
done
END
chmod 755 usr/local/bin/apt-get
tar -C "$1" -cf base.tar --exclude='./dev/*' --exclude='./var/cache/*' --exclude='./var/lib/apt/*' \\
  --exclude='./var/lib/postgresql/*' --exclude='./var/lib/dpkg/info/*' --exclude='libLLVM*' \\
  --exclude='libz3*' --exclude='llvmjit*' --exclude=bitcode --exclude=man --exclude=i18n \\
  --exclude=gconv --exclude=etcdutl --exclude='libapt-*' --exclude=sqv --exclude='*perl*' .
tar -rf base.tar ./usr/local/bin/apt-get
rm -r usr
mv "$2.partial" "$2"
`;

/** A host or a machine. It sees `folder` under the same path. */
interface WithEngine {
  readonly folder: string;
  engine(...args: readonly string[]): Promise<string>;
}

/**
 * Gives each engine the Dockerfile's base image, with its packages. Only the managers that deploy need it: the nodes get
 * the built image, `NAME-postgres`, from Skep. The first call on a machine takes minutes.
 */
export async function loadBaseImage(hosts: readonly WithEngine[]): Promise<void> {
  const root = await debianRoot(BASE_SYSTEM);
  const cache = `${root}-image-${createHash("sha256").update(PACK).digest("hex").slice(0, 12)}`;
  const pack = [`${cache}.lock`, "sh", "-euc", PACK, "sh", root, cache];
  const packed = await runCommand("flock", pack, { timeoutMs: BUILD_TIMEOUT_MS });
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
export function copyProject(parent: string, name: string): string {
  const folder = join(parent, name);
  const backups = join(parent, "backups");
  cpSync(PROJECT, folder, { recursive: true });
  for (const path of [join(folder, "secrets"), backups]) mkdirSync(path, { recursive: true });
  for (const [secret, text] of Object.entries({ ...SECRETS, backup_url: backups })) {
    writeFileSync(join(folder, "secrets", secret), `${text}\n`);
  }
  return folder;
}
