/** What the beginning of a service's way asks of its volumes, and does to their homes. */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { Node, Service } from "../../../shared/domain/objects.ts";
import { putAwayReason } from "../../../shared/domain/task-reasons/volumes.ts";
import { isVolumeName } from "../../../shared/domain/volumes/copy-names.ts";
import type { FoundHome, SeenHome } from "../../../shared/features/migration/api.ts";
import { volumesOfSlots } from "../../../shared/features/migration/swarm-volumes.ts";
import { refuse, show } from "../../../shared/util/document.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { WriteTx } from "../../store/types.ts";
import { currentHome } from "../../volumes/current-home.ts";
import { binds, engineOf, homeAt, isReachable, writeHome } from "../../volumes/home.ts";
import { hasOutdatedCopy } from "../../volumes/moving.ts";
import { isUnderWay, underWayText } from "../../volumes/under-way.ts";
import type { VolumeView } from "../../volumes/volume-view.ts";

/** Refuses to begin the service's way unless its volumes rest where the command has seen them. */
export function checkVolumesRest(
  view: VolumeView,
  service: Service,
  seen: readonly SeenHome[],
): void {
  for (const name of new Set([...volumesOfSlots(service), ...seen.map(({ Name }) => Name)])) {
    const move = view.movesOf(name).find(isUnderWay);
    if (move !== undefined) refuse("", underWayText(name, move), "FAILED_PRECONDITION");
    // The Swarm could start a task on that copy. The command tries again.
    const doomed = view.recordedCopiesOf(name).filter(({ role, fate }) => role === "other" && fate);
    const isBusy = ({ id }: Node): boolean =>
      hasOutdatedCopy(view, name, id) || doomed.some(({ nodeId }) => nodeId === id);
    const busy = [...view.nodes()].find((node) => isBusy(node) && !hasJoinedAgain(view, node));
    if (busy !== undefined)
      refuse("", `the migration ${putAwayReason(hostnameOf(busy), name)}`, "UNAVAILABLE");
  }
  for (const { Name, NodeID } of seen) {
    const home = currentHome(view, Name);
    if ((binds(home) ? home.nodeId : "") === NodeID) continue;
    refuse("", `update out of sequence: the home of ${Name} has changed`, "FAILED_PRECONDITION", {
      kind: "out-of-sequence",
    });
  }
}

/** True if the node's machine answers as a new node. The old one carries out no more orders. */
function hasJoinedAgain(view: VolumeView, node: Node): boolean {
  const engine = engineOf(node);
  if (isReachable(node) || engine === "") return false;
  return [...view.nodes()].some((other) => isReachable(other) && engineOf(other) === engine);
}

/** Gives a home to each volume that has none, on the node where the command has found it. */
export function adoptVolumes(tx: WriteTx, view: VolumeView, found: readonly FoundHome[]): void {
  for (const { Name, NodeID } of found) {
    if (!isVolumeName(Name)) refuse("Found", `${show(Name)}: expected the name of a volume`);
    const node = tx.get("node", NodeID as NodeId);
    if (node === undefined) refuse("Found", `${show(NodeID)}: expected the id of a node`);
    const stored = tx.get("volumeHome", Name);
    if (binds(stored) || binds(currentHome(view, Name))) continue;
    writeHome(tx, stored, { ...homeAt(Name, node.id, view.nodeOf, undefined), used: true });
  }
}
