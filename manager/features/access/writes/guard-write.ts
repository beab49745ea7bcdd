/** On the leader: checks each write of a limited caller. */
import type { ClientWrite } from "../../../api/feature.ts";
import type { WriteTx } from "../../../store/types.ts";
import { requireRole, rightsOf } from "../rights.ts";

export function guardWrite<R>(tx: WriteTx, asked: ClientWrite, write: (tx: WriteTx) => R): R {
  const rights = rightsOf(tx, asked.caller, asked.now);
  if (rights !== undefined) requireRole(rights, "admin", `${asked.call} ${asked.name}`);
  return write(tx);
}
