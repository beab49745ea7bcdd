/**
 * Notes what an agent found of its task's volumes, in the write of the task's status.
 *
 * INVARIANT: a report never makes or moves a home. It concerns only the volumes that the managers
 * gave the task, and only the home's node can describe a volume.
 */

import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import type {
  FoundVolume,
  Node,
  Task,
  VolumeCheck,
  VolumeHome,
} from "../../shared/domain/objects.ts";
import { hasOneTask } from "../../shared/domain/specs/replica-range.ts";
import { isTerminal } from "../../shared/domain/task-state.ts";
import {
  EXTERNAL,
  faultOf,
  isSameVolume,
  SHARED,
} from "../../shared/domain/volumes/volume-identity.ts";
import type { WriteTx } from "../store/types.ts";
import { newVolumeWarning } from "./current-home.ts";
import { binds, engineOf, hasRun, isAt } from "./home.ts";
import { endSpread } from "./mounts/records.ts";
import { bindOwner } from "./owner.ts";

export function noteVolumes(
  tx: WriteTx,
  before: Task,
  after: Task,
  found: readonly FoundVolume[] = [],
): void {
  const node = tx.get("node", after.nodeId);
  const isOver = hasRun(before) || isTerminal(before.status.state);
  if (node === undefined || isOver) return;
  for (const check of after.volumes ?? []) {
    const home = tx.get("volumeHome", check.name);
    if (!binds(home)) continue;
    const volume = found.find(({ name }) => name === check.name);
    const isHome = isAt(home, node.id, (id) => tx.get("node", id));
    let next: VolumeHome = home;
    if (hasRun(after)) {
      next = isHome
        ? afterStart(home, after, node, volume)
        : afterStartElsewhere(home, after, node);
    } else if (isHome && volume !== undefined) next = afterCheck(home, check, volume);
    if (next.identity === EXTERNAL && volume?.isBound) {
      next = { ...next, isBound: true };
    }
    if (!isSameHome(home, next)) tx.update("volumeHome", next);
    const service = hasRun(after) && tx.get("service", after.serviceId);
    if (service && hasOneTask(service.spec)) endSpread(tx, check.name, service.spec.Name);
    // The node checks the volumes of a team's task. Processes can't mark a new one.
    if (service && isHome && volume && (service.owner || volume.isNew)) bindOwner(tx, next);
  }
}

function isSameHome(a: VolumeHome, b: VolumeHome): boolean {
  const fields = ["nodeId", "hostname", "engine", "used", "identity", "fault", "warning"] as const;
  return fields.every((field) => a[field] === b[field]);
}

function afterCheck(home: VolumeHome, check: VolumeCheck, volume: FoundVolume): VolumeHome {
  const { fault: _, ...sound } = home;
  const fault = faultOf(check, volume.identity);
  return fault === undefined ? sound : { ...sound, fault };
}

function afterStartElsewhere(home: VolumeHome, task: Task, node: Node): VolumeHome {
  return { ...home, warning: newVolumeWarning(task, home.id, hostnameOf(node), home.hostname) };
}

function afterStart(
  home: VolumeHome,
  task: Task,
  node: Node,
  volume: FoundVolume | undefined,
): VolumeHome {
  const { fault: _, series, ...sound } = home;
  const hostname = hostnameOf(node);
  const isReplaced =
    volume !== undefined &&
    (home.identity === "" ? volume.isNew : !isSameVolume(home.identity, volume.identity));
  const earlier = home.used ? (isReplaced ? hostname : undefined) : home.former?.hostname;
  const identity = volume?.identity ?? home.identity;
  const warns = earlier !== undefined && identity !== EXTERNAL && identity !== SHARED;
  return {
    ...sound,
    // Another node of the home's engine, such as the same machine after it joined again.
    nodeId: node.id,
    hostname,
    engine: engineOf(node),
    used: true,
    identity,
    ...(series !== undefined && !isReplaced && { series }),
    ...(warns && { warning: newVolumeWarning(task, home.id, hostname, earlier) }),
  };
}
