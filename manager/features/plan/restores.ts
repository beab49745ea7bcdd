/** Says what the loss of a node would mean for its volumes with the label. Any manager can ask. */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { formatExactDuration, formatRoundedDuration } from "../../../shared/util/duration.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { SchedulerView } from "../../scheduler/scheduler-view.ts";
import type { ReadTx } from "../../store/types.ts";
import { isReachable } from "../../volumes/home.ts";
import type { VolumeView } from "../../volumes/volume-view.ts";
import { isFault } from "../restore-on-loss/decide.ts";
import { assess, targetOf } from "../restore-on-loss/facts.ts";
import { guardedGroups, namesIn } from "../restore-on-loss/groups.ts";
import { REASONS } from "../restore-on-loss/restore-words.ts";

export interface Forecast {
  /** Like "on host-2, after 5 min". Undefined if the volume would not be restored. */
  readonly takeover: string | undefined;
  /** Continues a sentence about the volume. */
  readonly text: string;
}

const UNPROBED = { leadingSince: 0, reachedMs: undefined, answersDueMs: 0, reachedBy: [] };

/**
 * Returns the forecasts by the names of the volumes.
 * @param visible what the caller may see of the store
 * @param nodeId undefined for each volume's own home
 */
export function forecastRestores(
  tx: ReadTx,
  view: VolumeView,
  now: Instant,
  visible: ReadTx = tx,
  nodeId?: NodeId,
): ReadonlyMap<string, Forecast> {
  const forecasts = new Map<string, Forecast>();
  let scheduler: SchedulerView | undefined;
  for (const group of guardedGroups(tx, view)) {
    if (!isReachable(group.node) || (nodeId ?? group.node.id) !== group.node.id) continue;
    const isHidden = ({ id }: Service): boolean => visible.get("service", id) === undefined;
    if (group.services.every(isHidden)) continue;
    scheduler ??= SchedulerView.of(tx, now);
    const one = assess({ tx, view, now }, group, targetOf(tx, scheduler, group), UNPROBED);
    const { verdict, facts, target, waitMs } = one;
    const put = (forecast: Forecast): void => {
      for (const name of namesIn(group)) forecasts.set(name, forecast);
    };
    if (verdict === "ready" && typeof target !== "string") {
      const takeover = `on ${hostnameOf(target)}, after ${formatExactDuration(waitMs)}`;
      const lost = formatRoundedDuration(Math.max(0, now - facts.currentMs));
      put({
        takeover,
        text: `it would be restored ${takeover}, and the writes of the last ${lost} would be lost`,
      });
    } else if (isFault(verdict) || verdict === "never" || verdict === "rebooting") {
      const reason = group.services.some(isHidden) ? "of another stack" : REASONS[verdict](one);
      put({
        takeover: undefined,
        text: `it would not be restored automatically, because ${reason}`,
      });
    }
  }
  return forecasts;
}
