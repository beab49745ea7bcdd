/** The rule against deleting data that exist nowhere else. */

import type { VolumeCopy } from "../../../shared/domain/objects.ts";
import type { ChangeRule, Fact } from "../../judge/change.ts";
import type { ViewReader } from "../../topics/duty-views.ts";
import { lookInto } from "../../volumes/mounts/looks.ts";
import { VolumeView } from "../../volumes/volume-view.ts";
import { COPIES_VIEW } from "./copies-loop.ts";
import { describeCopies } from "./report.ts";

/** A dry run writes nothing, so the rule can't take them from the store. */
export const DOOMED_COPIES: Fact<VolumeCopy> = { name: "copies to delete" };

export const ONLY_COPY: ChangeRule = {
  id: "only-copy",
  verdict: "asks",
  protects: "a volume's only copy",
  finds: "delete data that no other copy has",
  instead: "keep it, or back it up first",
  check({ before, views, facts }) {
    const copies = facts(DOOMED_COPIES);
    const view = copies.length > 0 ? VolumeView.of(before) : undefined;
    return copies
      .filter((copy) => view && isOnlyCopy(view, copy, views))
      .map(({ id, volume, role, hostname }) => {
        const which = role === "other" ? `volume ${volume}` : `the ${role} copy ${id} of ${volume}`;
        const text = `${which} on ${hostname} would be deleted, and no other copy has all of its writes`;
        const ahead = "If you may need the data, copy them from that node first";
        return { kind: "volume", name: volume, text, ahead };
      });
  },
};

function isOnlyCopy(view: VolumeView, copy: VolumeCopy, views: ViewReader): boolean {
  // A task may have written a copy with the volume's own name since it was measured.
  const look = { nodeId: copy.nodeId, order: { storage: copy.name, subpath: "" } };
  const isEmpty =
    copy.role === "other" ? lookInto(views, look).kind === "none" : copy.size?.files === 0;
  if (isEmpty) return false;
  const known = views.read(COPIES_VIEW);
  const reports = known === undefined ? [] : describeCopies(view, known, copy.volume, false);
  return reports.find(({ ID }) => ID === copy.id)?.IsUnique ?? true;
}
