/** Names the best source of a volume whose node is gone, as a value. The advice says it in words. */

import type { VolumeReport, VolumeSource } from "../../../shared/domain/api/volume-report.ts";
import type { VolumeHome } from "../../../shared/domain/objects.ts";
import { shownName } from "../../../shared/domain/volumes/folders.ts";
import { binds, isOnEveryNode, isReachable } from "../../volumes/home.ts";
import { isLost } from "../../volumes/records.ts";
import { dataTimeOf, isTheVolume, sourcesOf, unmeasuredCopies } from "../../volumes/recovery.ts";
import type { VolumeView } from "../../volumes/volume-view.ts";

export function reportSource(
  view: VolumeView,
  home: VolumeHome | undefined,
): Pick<VolumeReport, "Source" | "Beside" | "FailsOver"> {
  if (!binds(home) || isReachable(view.nodeOf(home.nodeId))) return {};
  const others = view.namesBeside([home.id]).filter((name) => name !== home.id);
  const FailsOver = view
    .servicesOf(home.id)
    .flatMap(({ id, spec }) => (view.waits(spec) ? [] : (spec.Name ?? id)));
  return { Source: bestSource(view, home), Beside: others.map(shownName), FailsOver };
}

function bestSource(view: VolumeView, home: VolumeHome): VolumeSource {
  if (!home.used || isOnEveryNode(home) || !isLost(view, home)) return { Kind: "unneeded" };
  // A machine with the lost one's name may have its folders, but only a person can tell.
  const best = sourcesOf(view, home.id, home).find(({ kind }) => kind !== "rejoined");
  const isWhole = best?.kind === "copy" && isTheVolume(view, best.copy);
  if (!isWhole && view.isReplicated(home.id)) return { Kind: "replicas" };
  if (unmeasuredCopies(view, home.id).length > 0) return { Kind: "unknown" };
  if (best?.kind === "backup")
    return { Kind: "backup", ...(best.last && { Snapshot: best.last.snapshot }) };
  if (best?.kind !== "copy") return { Kind: "none" };
  const { copy } = best;
  const isDated = !isWhole && !copy.isInUse;
  return {
    Kind: "copy",
    NodeID: copy.nodeId,
    Node: copy.hostname,
    ...(copy.role !== "other" && { Copy: copy.id }),
    ...(isDated && { Time: new Date(dataTimeOf(view, copy)).toISOString() }),
  };
}
