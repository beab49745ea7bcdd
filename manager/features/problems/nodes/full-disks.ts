/** Finds disks that are full, or almost. */

import { onSystem } from "../../../../shared/domain/advice.ts";
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import type { Node } from "../../../../shared/domain/objects.ts";
import {
  fullnessOf,
  isNearlyFull,
  type NodeDisk,
  percentUsed,
} from "../../../../shared/features/problems/disks-topic.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import { formatBytes } from "../../../../shared/util/size.ts";
import { type Finding, newFinding, nodeSubject, type Scene } from "../../../checks/finding.ts";
import { avoidanceOf, FULL_PERCENT, SICK_AFTER_MS } from "./sickness.ts";
import { spaceUse } from "./space-use.ts";

const FILLING_PERCENT = 90;
const DISK_MS = SICK_AFTER_MS.disk;
const CONTENTS = {
  engine: "the engine's data",
  images: "the engine's images",
  skepd: "skepd's data",
};

/** Each node has one finding, about its fullest disk. */
export function diskFindings(
  scene: Scene,
  disks: ReadonlyMap<NodeId, readonly NodeDisk[]>,
): readonly Finding[] {
  return [...disks].flatMap(([id, all]) => {
    const node = scene.tx.get("node", id);
    const [disk] = all.toSorted((a, b) => fullnessOf(b) - fullnessOf(a));
    if (node === undefined || disk === undefined) return [];
    const isFilling = fullnessOf(disk) >= FILLING_PERCENT;
    // An endless grace lets only a problem go on that is open already.
    const graceMs = isFilling ? DISK_MS : Number.POSITIVE_INFINITY;
    const hasLasted = isNearlyFull(disk) && scene.hasLasted("disk", id, graceMs, `${isFilling}`);
    return hasLasted ? diskFinding(scene, node, disk) : [];
  });
}

function diskFinding({ now, tx }: Scene, node: Node, disk: NodeDisk): Finding {
  const name = hostnameOf(node);
  const isFull = fullnessOf(disk) >= FULL_PERCENT;
  const size = formatBytes(disk.usedBytes + disk.freeBytes);
  const lacksInodes = disk.inodesUsed > percentUsed(disk);
  const how = lacksInodes
    ? `has used ${disk.inodesUsed}% of its inodes`
    : `is ${percentUsed(disk)}% full: ${formatBytes(disk.freeBytes)} of ${size} are free`;
  const users = lacksInodes ? [] : (disk.users ?? []);
  const use = spaceUse(tx, users, nodeSubject(node), disk.path);
  return newFinding({
    key: `disk ${node.id}`,
    kind: "disk",
    path: disk.path,
    severity: isFull ? "critical" : "warning",
    title: `The disk of ${name} is ${isFull ? "full" : "almost full"}`,
    cause: `The file system with ${CONTENTS[disk.use]} (${disk.path}) ${how}.${use ? ` ${use.text}` : ""}`,
    startedMs: now - DISK_MS,
    consequences: avoidanceOf([node]),
    next: use?.next ?? {
      text: `On ${name}, see what uses the space, and remove it or enlarge the disk.`,
      ...onSystem(
        nodeSubject(node),
        sh`du -x ${lacksInodes ? "--inodes" : "-h"} -d 2 -- ${disk.path}`,
      ),
    },
    nodes: [nodeSubject(node)],
  });
}
