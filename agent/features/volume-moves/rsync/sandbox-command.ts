/**
 * Builds the command that runs a program with one volume and nothing else. The program gets
 * namespaces of its own, without a network, and an empty read-only root with copies of a few
 * programs and their libraries. So no path, link or `..` leads out of the volume.
 */

/** The volume's place in the sandbox, and the program's working folder. */
export const VOLUME = "/volume";

/** Holds the folder that a mirror copies, read-only and under its own name. */
export const SOURCE = "/source";

/** What a sandbox is for. */
export interface Purpose {
  /** Names it in a message. */
  readonly title: string;
  /** These run in the sandbox. */
  readonly programs: readonly string[];
}

export const MOVE: Purpose = {
  title: "a move",
  programs: ["rsync", "find", "xargs", "touch", "cat", "sh", "setpriv"],
};
/** These build the sandbox. */
export const OUTER_PROGRAMS = ["unshare", "mount", "chroot", "ldd", "cp"] as const;

/**
 * `inspect` also reads `trusted.*` attributes, and `mirror` also writes those and device files. A
 * program with one of these must not talk to another node.
 */
export type Access = "read" | "write" | "inspect" | "mirror";

/**
 * Root's other capabilities would open ways out: `sys_chroot`, `sys_admin`, `mknod`, and
 * `dac_read_search`, which opens any file of the disk by its handle.
 */
const CAPABILITIES: Readonly<Record<Access, string>> = {
  read: "-all,+dac_override",
  write: "-all,+dac_override,+chown,+fowner,+fsetid,+setfcap",
  inspect: "-all,+dac_override,+sys_admin",
  mirror: "-all,+dac_override,+chown,+fowner,+fsetid,+setfcap,+sys_admin,+mknod",
};

export interface SandboxHost {
  /** skepd runs in a container, and the volumes and programs are those of its host. */
  readonly isInContainer: boolean;
  readonly isRoot: boolean;
}

export interface SandboxPlan extends SandboxHost {
  /** The paths of the inner programs and of their libraries. */
  readonly files: readonly string[];
  readonly hostPath: string;
  /** The host's folder for `SOURCE`, with what is mounted inside it. */
  readonly sourcePath?: string | undefined;
  readonly access: Access;
}

/**
 * The new root hides /sys, which every system has and where no volume or program lies. The bind is
 * not recursive, so it leaves out what is mounted inside the volume. A shell opens /dev/null for a
 * command in the background. The last shell stays, because some versions of `unshare` don't pass
 * on that their child was killed.
 */
const SET_UP = `set -euf
folder=$1 flags=$2 files=$3 programs=$4 capabilities=$5 source=$6
shift 6
mount -t tmpfs -o mode=755,nosuid,nodev skep /sys
mkdir /sys${VOLUME} /sys/dev
: >/sys/dev/null
cp -L --parents $files /sys
mount --bind "$folder" /sys${VOLUME}
mount -o "remount,bind,nosuid,nodev,noexec,$flags" /sys${VOLUME}
if [ -n "$source" ]; then
  inner="/sys${SOURCE}/\${source##*/}"
  mkdir -p "$inner"
  mount --rbind "$source" "$inner"
  mount -o remount,bind,ro,nosuid,nodev,noexec "$inner"
fi
mount -o remount,bind,ro,nosuid,nodev /sys
chroot=$(command -v chroot)
export PATH="$programs" LD_LIBRARY_PATH="$programs"
exec "$chroot" /sys setpriv --no-new-privs --inh-caps=-all --bounding-set="$capabilities" \\
  sh -c 'cd ${VOLUME} && "$@"; exit $?' sh "$@"`;

/** Prints the path of each program and library, or `missing NAME`. */
const LIST_FILES = `for name in ${OUTER_PROGRAMS.join(" ")}; do
  command -v "$name" >/dev/null || echo "missing $name"
done
for name in "$@"; do
  if path=$(command -v "$name"); then echo "$path"; ldd "$path" 2>&1; else echo "missing $name"; fi
done
exit 0`;

function onHost({ isInContainer }: SandboxHost, command: readonly string[]): readonly string[] {
  return isInContainer ? ["nsenter", "--target=1", "--mount", "--", ...command] : command;
}

export function listFilesCommand(host: SandboxHost, { programs }: Purpose): readonly string[] {
  return onHost(host, ["sh", "-c", LIST_FILES, "sh", ...programs]);
}

export function parseFiles(output: string): { files: string[]; missing: string[] } {
  const missing = [...output.matchAll(/^missing (\S+)$/gm)].map(([, name = ""]) => name);
  const paths = output.matchAll(/(?:^\t?|=> )(\/\S+)(?: \(0x[0-9a-f]+\))?$/gm);
  return { files: [...new Set([...paths].map(([, path = ""]) => path))], missing };
}

/**
 * The kernel kills `unshare` when skepd ends, however it ends, and with it every process of the
 * sandbox. So no rsync goes on writing beside the next skepd's.
 */
export function sandboxCommand(plan: SandboxPlan, command: readonly string[]): readonly string[] {
  const { files, access, sourcePath = "" } = plan;
  const flags = access === "write" || access === "mirror" ? "rw" : "ro";
  const folders = new Set(files.map((file) => file.slice(0, file.lastIndexOf("/"))));
  return onHost(plan, [
    ...["setpriv", "--pdeathsig=KILL", "unshare", ...(plan.isRoot ? [] : ["--map-root-user"])],
    ...["--mount", "--net", "--ipc", "--pid", "--fork", "--kill-child"],
    ...["sh", "-c", SET_UP, "skep-sandbox", plan.hostPath, flags],
    ...[files.join(" "), [...folders].join(":"), CAPABILITIES[access], sourcePath, ...command],
  ]);
}
