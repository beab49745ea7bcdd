/** Tells which volumes a plan moved, and which could not follow their services. */

import type { PlannedMove } from "../../../shared/domain/api/plan-report.ts";
import type { Service, VolumeHome } from "../../../shared/domain/objects.ts";
import { localVolumesOf } from "../../../shared/domain/volumes/local-volumes.ts";
import type { ReadTx } from "../../store/types.ts";
import { VolumeView } from "../../volumes/volume-view.ts";
import type { ChangeLog } from "./change-log.ts";

/** Returns the ids of the services that a move concerns, also if none of their tasks changes. */
export function usersOfChangedHomes(tx: ReadTx, log: ChangeLog): readonly string[] {
  const names = [...log.of("volumeHome").keys()];
  if (names.length === 0) return [];
  const view = VolumeView.of(tx);
  return names.flatMap((name) => view.usersOf(name).map(({ service }) => service.id));
}

function changedHomes(
  tx: ReadTx,
  log: ChangeLog,
  { id, spec }: Service,
): readonly { readonly before: VolumeHome; readonly after: VolumeHome }[] {
  const homes = log.of("volumeHome");
  if (homes.size === 0) return [];
  const slots = new Set([1, ...tx.by("task", "service", id).map(({ slot }) => slot)]);
  const names = [...slots].flatMap((slot) =>
    localVolumesOf(spec, id, slot).map(({ name }) => name),
  );
  return [...new Set(names)].sort().flatMap((name) => {
    const [before, after] = [homes.get(name), tx.get("volumeHome", name)];
    return before && after ? [{ before, after }] : [];
  });
}

export function volumeMoves(tx: ReadTx, log: ChangeLog, service: Service): readonly PlannedMove[] {
  if (log.of("volumeMove").size === 0) return [];
  return changedHomes(tx, log, service).flatMap(({ before, after }) => {
    // A home that a task has left behind is noted as the former one.
    const hasMoved = before.nodeId !== after.nodeId && before.nodeId !== "" && !after.former;
    return hasMoved ? [{ Volume: after.id, From: before.hostname, To: after.hostname }] : [];
  });
}

export function stuckVolumes(tx: ReadTx, log: ChangeLog, service?: Service): readonly string[] {
  return (service ? changedHomes(tx, log, service) : []).flatMap(({ before, after }) =>
    after.staysBecause === before.staysBecause ? [] : (after.staysBecause ?? []),
  );
}
