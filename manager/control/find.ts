import { refuseMissing } from "../../shared/domain/api/refusals.ts";
import type { IdOf, ReadTx, TableName, Tables } from "../store/types.ts";

/** Refuses an unknown id. */
export function find<T extends TableName>(tx: ReadTx, table: T, id: IdOf<T>): Tables[T] {
  return tx.get(table, id) ?? refuseMissing(table, id);
}
