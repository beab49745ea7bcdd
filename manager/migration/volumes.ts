/** Keeps a migration and the moves of volumes apart: each refuses to begin while the other runs. */
import { refuse, show } from "../../shared/document.ts";
import { localVolumesOf } from "../../shared/domain/local-volumes.ts";
import type { Service } from "../../shared/domain/objects.ts";
import type { NodeId } from "../../shared/ids.ts";
import type { FoundHome, SeenHome } from "../../shared/migration/api.ts";
import { mountsOf } from "../../shared/migration/kept-mounts.ts";
import { mayRunInSwarm } from "../../shared/migration/stage.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";
import { storesHomes } from "../volumes/claim.ts";
import { currentHome } from "../volumes/current-home.ts";
import { binds, homeAt, writeHome } from "../volumes/home.ts";
import { hasOutdatedCopy, isUnderWay } from "../volumes/moving.ts";
import type { VolumeView } from "../volumes/volume-view.ts";

/** As the engines allow. */
const VOLUME_NAME = /^[a-zA-Z0-9][a-zA-Z0-9_.-]{0,254}$/;

/** A held service has no tasks that would tell the volumes of its slots. */
function volumesOf({ id, spec, migration }: Service): readonly string[] {
  const hasSlots = mountsOf(spec).some(({ Source = "" }) => Source.includes(".Slot"));
  const slots = Math.max(spec.Mode?.Replicated?.Replicas ?? 0, migration?.places.length ?? 0);
  const length = hasSlots ? Math.max(1, slots) : 1;
  return Array.from({ length }, (_, index) => localVolumesOf(spec, id, index + 1))
    .flat()
    .map(({ name }) => name);
}

/** Says why Skep must leave the volume as it is. It can't stop a task of the Swarm. */
export function migrationObstacle(view: VolumeView, name: string): string | undefined {
  for (const service of view.services()) {
    if (!mayRunInSwarm(service) || !volumesOf(service).includes(name)) continue;
    const { Name } = service.spec;
    return `the Docker Swarm may run ${Name} with ${name}; complete \`skep migrate move ${Name}\` first`;
  }
  return undefined;
}

/** Refuses to begin the service's way unless its volumes rest where the command has seen them. */
export function checkVolumesRest(
  tx: ReadTx,
  view: VolumeView,
  service: Service,
  seen: readonly SeenHome[],
): void {
  for (const name of new Set([...volumesOf(service), ...seen.map(({ Name }) => Name)])) {
    const move = view.movesOf(name).find(isUnderWay);
    if (move !== undefined) {
      const remedy = `wait for the end of that, or run \`skep volume move --cancel ${name}\``;
      const message = `volume ${name} is on its way to ${move.targetHostname}; ${remedy}`;
      refuse("", message, "FAILED_PRECONDITION");
    }
    // The Swarm could start a task on that copy. The command tries again.
    if ([...tx.all("node")].some(({ id }) => hasOutdatedCopy(view, name, id))) {
      refuse("", `a node has yet to put away its outdated copy of volume ${name}`, "UNAVAILABLE");
    }
  }
  for (const { Name, NodeID } of seen) {
    const home = currentHome(view, Name);
    if ((binds(home) ? home.nodeId : "") === NodeID) continue;
    refuse("", `update out of sequence: the home of ${Name} has changed`, "FAILED_PRECONDITION");
  }
}

/** Gives a home to each volume that has none, on the node where the command has found it. */
export function adoptVolumes(tx: WriteTx, view: VolumeView, found: readonly FoundHome[]): void {
  for (const { Name, NodeID } of found) {
    if (!VOLUME_NAME.test(Name)) refuse("Found", `${show(Name)}: expected the name of a volume`);
    const node = tx.get("node", NodeID as NodeId);
    if (node === undefined) refuse("Found", `${show(NodeID)}: expected the id of a node`);
    const stored = tx.get("volumeHome", Name);
    if (!storesHomes(tx) || binds(stored) || binds(currentHome(view, Name))) continue;
    writeHome(tx, stored, { ...homeAt(Name, node.id, view.nodeOf, undefined), used: true });
  }
}
