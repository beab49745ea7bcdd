/**
 * Says how rsync runs at both ends, and what its outcome means. The target runs the client, which
 * also prints the source's errors. Each node writes its own arguments, and takes none from the other.
 */
import { explainKill } from "../../../programs/killed.ts";
import { VOLUME } from "./sandbox-command.ts";

export interface Outcome {
  /** -1 if a signal ended the program. */
  readonly code: number;
  readonly errors: readonly string[];
  /** Counts the lines that are left out of `errors`. */
  readonly harmless: number;
  /** A SIGKILL that skepd did not send has ended the program. */
  readonly isKilled?: true;
}

/** Both ends must agree on these. */
export interface CopyMode {
  /** A changed file has holes. Otherwise preallocated files stay allocated. */
  readonly isSparse: boolean;
  /** rsync reads and sends a hole as zeros, which is slow if the files are mostly holes. */
  readonly isCompressed: boolean;
  /** False if the target's skepd is not root. Its tasks then run as its own user. */
  readonly keepsOwners: boolean;
}

/** A version is 100 times its major number, plus its minor one. */
export const OLDEST_RSYNC = 302;
/**
 * With both `--inplace` and `--sparse`, an older rsync keeps a file's old bytes where the source's
 * file ends with zeros, and reports success.
 */
const SPARSE_IN_PLACE_SINCE = 303;

/** A second `--xattrs` also copies the attributes that rsync has left in a volume of backups. */
function sharedOptions({ isSparse, isCompressed, keepsOwners }: CopyMode): readonly string[] {
  return [
    ...["--recursive", "--links", "--perms", "--times", "--specials", "--hard-links", "--acls"],
    ...["--xattrs", "--xattrs", "--numeric-ids", "--modify-window=-1"],
    ...(keepsOwners ? ["--owner", "--group"] : []),
    ...(isSparse ? ["--sparse"] : []),
    ...(isCompressed ? ["--compress"] : []),
  ];
}

/**
 * Talks on its standard input and output, and sends its errors to the receiver. `-e.` lists the
 * protocol's features of rsync 3.2.0.
 */
export function senderCommand(mode: CopyMode): readonly string[] {
  const server = ["rsync", "--server", "--sender", "-e.iLsfxCIv", "--no-msgs2stderr"];
  return [...server, ...sharedOptions(mode), "--inplace", ".", `${VOLUME}/`];
}

/**
 * Talks on descriptor 3, and prints its progress. Other attributes than these belong to the
 * machine, such as SELinux's labels, or need a capability that the sandbox lacks. `--inplace`
 * writes only the changed blocks of a large file, and needs no room for a second copy.
 */
export function receiverCommand(mode: CopyMode, version: number): readonly string[] {
  return [
    ...["rsync", ...sharedOptions(mode), "--delete", "--ignore-errors", "--info=progress2"],
    ...(mode.isSparse && version < SPARSE_IN_PLACE_SINCE ? [] : ["--inplace"]),
    ...["--filter=+x user.**", "--filter=+x security.capability", "--filter=-x **"],
    // Otherwise `cat` gets an output that does not block, and fails when rsync falls behind.
    "--blocking-io",
    ...["--rsh=sh -c 'exec 4<&0; cat <&4 >&3 & exec cat <&3'", `source:${VOLUME}/`, `${VOLUME}/`],
  ];
}

/**
 * Reads paths that end with NUL, and makes rsync compare these files by content: each gets a time
 * that the source's file does not have. A file with several names is deleted instead, because the
 * source may have split it, and a write in place would then change both.
 */
export const OUTDATE_COMMAND: readonly string[] = [
  ...["xargs", "-0", "-r", "sh", "-c"],
  'exec find "$@" -maxdepth 0 -type f "(" -links +1 -delete -o -exec touch -c -d @86400.271828182 {} + ")"',
  "sh",
];

/**
 * Compares the volume with itself, and changes nothing. With `--fake-super` the receiver looks for
 * the `trusted.*` attributes under other names, so each file that has one differs. The sender is
 * started like a remote one: a local copy would need `--remote-option`, with which rsync 3.2.7
 * garbles its destination.
 */
export const FIND_TRUSTED_COMMAND: readonly string[] = [
  ...["rsync", "--dry-run", "--recursive", "--size-only", "--xattrs", "--out-format=%i %n"],
  ...["--links", "--specials", "--fake-super"],
  // XFS lists each ACL under such a name too, and a move copies ACLs.
  ...["--filter=-x trusted.SGI_ACL_*", "--filter=+x trusted.**", "--filter=-x **"],
  ...[`--rsh=sh -c 'exec "$@"'`, "source:./", "./"],
];

/** Returns the path in a line of FIND_TRUSTED_COMMAND, if that file has such an attribute. */
export function parseTrusted(line: string): string | undefined {
  return /^[.>c][fdLS]\S{8}x (.+)$/.exec(line)?.[1];
}

const ABSENT = /No such file or directory|Not a directory|Too many levels of symbolic links/;

/** True for a complaint about a path that does not exist, or does not any more. */
export function isAboutAbsentFile(line: string): boolean {
  return ABSENT.test(line.slice(line.lastIndexOf(": ")));
}

const CHANGED_MEANWHILE = [
  /^(file|directory) has vanished: /,
  /^rsync: \[sender\] .*: (No data available|Is a directory|Invalid argument|No such device or address) \(\d+\)$/,
  /^(WARNING|ERROR): .* failed verification -- update /,
];

/** True for what rsync says when a running task changes files. The next pass copies those again. */
export function isAboutLiveChange(line: string): boolean {
  const isGone = line.startsWith("rsync: [sender] ") && isAboutAbsentFile(line);
  return isGone || CHANGED_MEANWHILE.some((pattern) => pattern.test(line));
}

export type Verdict =
  | { readonly kind: "copied" }
  /** `again`: the next attempt may succeed. */
  | { readonly kind: "again" | "failed"; readonly why: string; readonly wasKilled?: true };

/** rsync is several processes, and this is the code of one whose child was killed. */
const CHILD_KILLED = 16;
const PARTIAL = 23;
const VANISHED = 24;
export const SUMMARY: RegExp = /^rsync (error|warning): /;
const DISK_FULL = /No space left on device|Disk quota exceeded/;

export const RSYNC_KILLED: string = explainKill("rsync", "SIGKILL");
/** The memory that was lacking is seldom free a moment later. */
export const AFTER_KILL_PAUSE_MS = 5_000;

export function wasKilled({ code, isKilled }: Outcome): boolean {
  return isKilled === true || code === CHILD_KILLED;
}

export function judge(outcome: Outcome, isLast: boolean): Verdict {
  const { code, errors, harmless } = outcome;
  if (wasKilled(outcome)) return { kind: "again", why: RSYNC_KILLED, wasKilled: true };
  if (code === 0) return { kind: "copied" };
  const causes = errors.filter((line) => !SUMMARY.test(line));
  const full = causes.find((line) => DISK_FULL.test(line));
  if (full !== undefined) return { kind: "failed", why: `its disk is full (${full})` };
  const isPartial = code === PARTIAL || code === VANISHED;
  if (isPartial && !isLast && causes.length === 0 && harmless > 0) return { kind: "copied" };
  const why = (causes.length > 0 ? causes : errors).slice(0, 2).join("; ");
  return {
    kind: "again",
    why: why || `rsync ended with ${code < 0 ? "a signal" : `code ${code}`}`,
  };
}

/** Returns the newest count of bytes in a part of the receiver's output. */
export function parseProgress(output: string): number | undefined {
  const digits = /\r *([\d,]+) +\d+%[^\r]*$/.exec(output.slice(-200))?.[1];
  return digits === undefined ? undefined : Number(digits.replaceAll(",", ""));
}

export function parseVersion(versionOutput: string): number {
  const [, major = 0, minor = 0] = /^rsync +version v?(\d+)\.(\d+)/.exec(versionOutput) ?? [];
  return Number(major) * 100 + Number(minor);
}
