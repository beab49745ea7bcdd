/**
 * Tells `docker events` of each start on a new volume, of a volume that can't follow its service,
 * and of each forgotten home.
 */
import { shownName } from "../../../shared/domain/volumes/folders.ts";
import type { FeatureEvent } from "../../api/event.ts";
import type { Change } from "../../store/types.ts";
import { binds, newWarning } from "../../volumes/home.ts";

export function homeEvent({ table, before, after }: Change): FeatureEvent | undefined {
  if (table !== "volumeHome" || after === undefined) return undefined;
  const isStuck = after.staysBecause !== before?.staysBecause;
  const warning = newWarning(before, after) ?? (isStuck ? after.staysBecause : undefined);
  const isForgotten = binds(before) && before.used && after.nodeId === "";
  if (warning === undefined && !isForgotten) return undefined;
  const what = warning === undefined ? { forgotten: after.hostname } : { warning };
  return { type: "volume", action: "update", attributes: { name: shownName(after.id), ...what } };
}
