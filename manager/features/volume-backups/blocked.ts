/** Finds the backups that a service asks for, and that can't run for lack of a place or a secret. */

import type { Service } from "../../../shared/domain/objects.ts";
import { titleOf } from "../../../shared/domain/volumes/folders.ts";
import { refuse } from "../../../shared/util/document.ts";
import type { ReadTx } from "../../store/types.ts";
import { accessOf, orRefusal, secretsOfService } from "../../volumes/repository-access.ts";
import { volumesToBackUp } from "./jobs.ts";
import { settingsOf } from "./labels.ts";
import { askedFor } from "./lapse.ts";
import { whyNoPlace } from "./place.ts";

/** Returns undefined if the store shows no such fault. Only a run finds a wrong password. */
export function whyBlocked(tx: ReadTx, service: Service): string | undefined {
  const [name] = settingsOf(service.spec) === undefined ? [] : volumesToBackUp(service);
  if (name === undefined) return undefined;
  const secrets = secretsOfService(tx, service);
  const access =
    whyNoPlace(tx, secrets, service.owner) ?? orRefusal(() => accessOf(tx, secrets, name));
  return typeof access === "string" ? access : undefined;
}

/**
 * Makes a change whose purpose is not to end backups, and refuses it if it would.
 * @param what like "the hand-over"
 */
export function keepingBackups<Result>(tx: ReadTx, what: string, change: () => Result): Result {
  const before = [...askedFor(tx, tx.all("service"))].filter(([, one]) => !whyBlocked(tx, one));
  const result = change();
  const after = askedFor(tx, tx.all("service"));
  for (const [name] of before) {
    const service = after.get(name);
    const why = service ? whyBlocked(tx, service) : "its service would be in another stack";
    if (why === undefined) continue;
    refuse("", `${what} would end the backups of ${titleOf(name)}: ${why}`, "FAILED_PRECONDITION");
  }
  return result;
}
