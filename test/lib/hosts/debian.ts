/** Builds and caches Debian root file systems. Each system writes to its own layer. */
import { createHash } from "node:crypto";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { runCommand } from "../cluster.ts";
import type { DebianRelease } from "./engines.ts";

export const CACHE = process.env["SKEP_TEST_CACHE"] ?? "/var/cache/skep-test";
export const BUILD_TIMEOUT_MS = 900_000;

/** Ends with this process and leaves no mounts. */
const ALONE = [
  ...["--pdeathsig=KILL", "unshare", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"],
  "--propagation=private",
];

/** Shell commands that set `mirror`. */
export const FIND_MIRROR = `
# Of Debian's own packages: a machine may have other sources besides.
mirror() {
  apt-get indextargets --format '$(LABEL) $(REPO_URI)' 'Created-By: Packages' |
    sed -n 's/^Debian //p' | head -n 1
}
mirror=$(mirror)
# Roots are built side by side, and apt does not wait for its own lock.
[ -n "$mirror" ] || { flock /var/lib/apt apt-get -qq update >&2; mirror=$(mirror); }
[ -n "$mirror" ] || { echo 'apt knows no mirror of Debian' >&2; exit 1; }
`;

/**
 * Arguments: root, suite, packages, and a command that checks them. Complete roots get their final
 * name last, so interrupted builds do not count.
 */
const BUILD = `
runs() { chroot "$1" sh -c "$2"; }
if runs "$1" "$4" >/dev/null 2>&1; then touch "$1"; exit; fi
echo "building Debian $2 with what tests need" >&2
rm -rf "$1" "$1.partial"
${FIND_MIRROR}
# The clock may be ahead of a mirror that stands still.
mmdebstrap --quiet --variant=apt --dpkgopt=force-unsafe-io --include="$3" \
  --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
  --aptopt='Acquire::Check-Valid-Until "false"' "$2" "$1.partial" "deb $mirror $2 main" >&2
runs "$1.partial" "$4" >/dev/null
touch "$1.partial"
mv "$1.partial" "$1"
# Removes the root file systems of earlier package lists after a week without use. One that is
# being built has the date of an unpacked package, so it would seem old.
find "\${1%/*}" -mindepth 1 -maxdepth 1 -type d ! -name 'docker-*' ! -name 'conda-*' \\
  ! -name '*.partial' -mtime +7 -exec rm -rf {} +
`;

const roots = new Map<string, Promise<string>>();

export function debianRoot(release: DebianRelease): Promise<string> {
  const list = release.packages.toSorted().join(",");
  const hash = createHash("sha256").update(list).digest("hex").slice(0, 12);
  const root = join(CACHE, `${release.suite}-${hash}`);
  const known = roots.get(root) ?? build(root, release, list);
  roots.set(root, known);
  return known;
}

async function build(
  root: string,
  { suite, works }: DebianRelease,
  packages: string,
): Promise<string> {
  mkdirSync(CACHE, { recursive: true });
  const script = ["sh", "-euc", BUILD, "sh", root, suite, packages, works];
  const { code, stderr } = await runCommand(
    "setpriv",
    [...ALONE, "flock", `${root}.lock`, ...script],
    { timeoutMs: BUILD_TIMEOUT_MS },
  );
  if (code !== 0) throw new Error(`Debian ${suite} was not built: ${stderr.slice(-2000)}`);
  return root;
}
