/** Decides whether a change of a folder's owner or mode has locked a running task out. */
import type { LostAccess } from "../../../../shared/features/problems/changed-storage-topic.ts";

export interface Rights {
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
}

/** Whom a process acts as when it opens a file. */
export interface User {
  readonly uid: number;
  readonly groups: readonly number[];
}

/** A process of the task, and what it holds of one mount. */
export interface Holder extends User {
  /** True if its working directory or one of its open files is in the mount. */
  readonly usesMount: boolean;
  /** Its working directory, if that is in the mount. */
  readonly folder?: Rights;
}

const [READ, WRITE, SEARCH] = [0o4, 0o2, 0o1];
const [FILE_TYPE, FOLDER] = [0o170000, 0o040000];
const CAP_DAC_OVERRIDE = 0x2;

/**
 * Only the former owner counts: many tasks mount folders that they could never write, and some
 * have helper processes that never open them. It is locked out only of a mount that it is
 * seen to use.
 */
export function decideAccess(
  before: Rights,
  now: Rights,
  holders: readonly Holder[],
): LostAccess | undefined {
  const owners = holders.filter(({ uid }) => uid === before.uid);
  const loses = (user: User, may: typeof mayOpen): boolean => may(user, before) && !may(user, now);
  // A database often keeps its files in a private folder below a mount that is open to all.
  const isLockedOut = (one: Holder): boolean =>
    one.usesMount &&
    (loses(one, mayOpen) || (one.folder !== undefined && !mayOpen(one, one.folder)));
  const earlier = { owner: before.uid, mode: before.mode & 0o7777 };
  if (owners.some(isLockedOut)) return { change: "no-access", ...earlier };
  return owners.some((one) => loses(one, mayWrite))
    ? { change: "no-write", ...earlier }
    : undefined;
}

function mayOpen(user: User, rights: Rights): boolean {
  return has(user, rights, (rights.mode & FILE_TYPE) === FOLDER ? SEARCH : READ);
}

function mayWrite(user: User, rights: Rights): boolean {
  return mayOpen(user, rights) && has(user, rights, WRITE);
}

function has(user: User, { uid, gid, mode }: Rights, right: number): boolean {
  const shift = user.uid === uid ? 6 : user.groups.includes(gid) ? 3 : 0;
  return ((mode >> shift) & right) !== 0;
}

/**
 * Reads `/proc/PID/status`, whose fourth ids are those for files.
 * @returns undefined for a process that needs no rights, such as the root of a user namespace
 */
export function parseUser(status: string): User | undefined {
  const ids = (name: string): number[] =>
    (new RegExp(`^${name}:(.*)`, "m").exec(status)?.[1]?.match(/\d+/g) ?? []).map(Number);
  const [uid, gid] = [ids("Uid")[3], ids("Gid")[3]];
  const [, lowestCapabilities = "0"] = /^CapEff:.*(\w)$/m.exec(status) ?? [];
  if (uid === 0 || Number.parseInt(lowestCapabilities, 16) & CAP_DAC_OVERRIDE) return undefined;
  return uid === undefined || gid === undefined
    ? undefined
    : { uid, groups: [gid, ...ids("Groups")] };
}
