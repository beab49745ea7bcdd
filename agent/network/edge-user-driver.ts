/** Finds the account under which an edge's HAProxy runs. */
import { readFileIfAny } from "../../shared/node/atomic-file.ts";

export interface EdgeUser {
  readonly uid: number;
  readonly gid: number;
}

/** HAProxy's packages add a user of that name. Returns undefined on a machine without it. */
export async function findEdgeUser(): Promise<EdgeUser | undefined> {
  const users = (await readFileIfAny("/etc/passwd")) ?? "";
  const [, uid, gid] = /^haproxy:[^:]*:([1-9]\d*):([1-9]\d*):/m.exec(users) ?? [];
  return uid === undefined ? undefined : { uid: Number(uid), gid: Number(gid) };
}
