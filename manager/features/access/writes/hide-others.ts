/** Decides which objects a refusal or a warning may name to a limited caller. */
import type { IdOf, NamedTable, ReadTx } from "../../../store/types.ts";
import { owns } from "../needs/lacking.ts";
import { allGrants, type Rights } from "../rights.ts";

/**
 * The caller knows its own objects, the ingress network, and the names in its grants.
 * @param key a name or an id
 */
export function isHiddenFrom(rights: Rights, tx: ReadTx, table: NamedTable, key: string): boolean {
  const found = tx.get(table, key as IdOf<typeof table>) ?? tx.by(table, "name", key)[0];
  if (found === undefined || owns(rights, found.owner)) return false;
  const isIngress = "Ingress" in found.spec && found.spec.Ingress === true;
  return !isIngress && !allGrants(rights).some((grant) => grant.endsWith(`=${key}`));
}
