/**
 * Tells a restore's own stop from a user's. The restore starts the service again, so the service
 * keeps its room. Only the leader's memory has this: a stored field would raise the feature level,
 * and a restore must not end the way back to the last release.
 */

import type { Service } from "../../shared/domain/objects.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { ServiceId } from "../../shared/util/ids.ts";
import type { DutyView, ViewReader } from "../topics/duty-views.ts";

/** The `stoppedMs` of each service's last such stop. An entry says nothing of any other stop. */
export const RESTORE_STOPS: DutyView<Map<ServiceId, Instant>> = { name: "restore-stops" };

export function isStoppedForRestore(views: ViewReader, { id, stoppedMs }: Service): boolean {
  return stoppedMs !== undefined && views.read(RESTORE_STOPS)?.get(id) === stoppedMs;
}
