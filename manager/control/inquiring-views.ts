/** Gives a client's write the views through which it asks nodes. */

import { INQUIRY, type Inquiry } from "../judge/inquiry.ts";
import type { DutyView, ViewReader } from "../topics/duty-views.ts";
import { VOLUME_LISTS, type VolumeLists } from "../volumes/mounts/lists.ts";

export function inquiring(views: ViewReader, inquiry: Inquiry): ViewReader {
  const own = new Map<DutyView<unknown>, unknown>([
    [INQUIRY, inquiry],
    [VOLUME_LISTS, renewedOnUse(views.read(VOLUME_LISTS), inquiry)],
  ]);
  return { read: (key) => (own.get(key) as never) ?? views.read(key) };
}

/** Few writes depend on the nodes' lists of volumes, so only those have the nodes list them again. */
function renewedOnUse(lists: VolumeLists | undefined, inquiry: Inquiry): VolumeLists | undefined {
  if (lists?.renew === undefined) return undefined;
  // An old list may be older than a volume, so it can't say that one is absent.
  const silence: VolumeLists = {
    has: (nodeId, name) => lists.has(nodeId, name) || undefined,
    isExpected: () => true,
    copy: () => ({}),
  };
  const ask = lists.renew.bind(lists);
  const renewed = (): VolumeLists => inquiry.answer({ kind: "lists", key: "", ask, silence });
  return {
    has: (nodeId, name) => renewed().has(nodeId, name),
    isExpected: (nodeId) => renewed().isExpected?.(nodeId) === true,
    copy: () => renewed().copy(),
  };
}
