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

const [READ, WRITE] = [0o4, 0o2];

/**
 * Only the former owner counts: many tasks mount folders that they could never write, and some
 * have helper processes that never open them. Root needs no rights.
 */
export function decideAccess(
  before: Rights,
  now: Rights,
  users: readonly User[],
): LostAccess | undefined {
  const owner = users.find(({ uid }) => uid === before.uid && uid !== 0);
  if (owner === undefined) return undefined;
  const lost = rightsOf(owner, before) & ~rightsOf(owner, now);
  if (lost === 0) return undefined;
  const change = lost === WRITE ? "no-write" : "no-access";
  return { change, owner: before.uid, mode: before.mode & 0o7777 };
}

function rightsOf(user: User, { uid, gid, mode }: Rights): number {
  const shift = user.uid === uid ? 6 : user.groups.includes(gid) ? 3 : 0;
  return (mode >> shift) & (READ | WRITE);
}

/** Reads `/proc/PID/status`, whose fourth ids are those for files. */
export function parseUser(status: string): User | undefined {
  const ids = (name: string): number[] =>
    (new RegExp(`^${name}:(.*)`, "m").exec(status)?.[1]?.match(/\d+/g) ?? []).map(Number);
  const [uid, gid] = [ids("Uid")[3], ids("Gid")[3]];
  return uid === undefined || gid === undefined
    ? undefined
    : { uid, groups: [gid, ...ids("Groups")] };
}
