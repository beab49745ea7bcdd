import { refuse } from "../../shared/util/document.ts";
import type { IdOf, ReadTx, TableName, Tables } from "../store/types.ts";

/** Refuses an unknown id. */
export function find<T extends TableName>(tx: ReadTx, table: T, id: IdOf<T>): Tables[T] {
  return tx.get(table, id) ?? refuse("", `${table} ${id} not found`, "NOT_FOUND");
}
