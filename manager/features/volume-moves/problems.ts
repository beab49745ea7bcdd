/** Finds moves and restores whose nodes have stopped making progress. The move itself gives up later. */

import type { VolumeMove } from "../../../shared/domain/objects.ts";
import { sh } from "../../../shared/util/command-line.ts";
import {
  type Finding,
  newFinding,
  nodeSubject,
  ownedBy,
  type Scene,
} from "../../checks/finding.ts";
import { namesOf, sentence } from "../../checks/wording.ts";
import { ownerOfVolume } from "../../store/owners.ts";
import { isUnderWay, STOPPED } from "../../volumes/under-way.ts";
import { MOVES } from "./moves-loop.ts";
import { waitText } from "./wait-text.ts";

/** To list a volume with millions of files takes minutes, and copies no byte. */
const STALL_MS = 5 * 60_000;

export function stalledMoveFindings(scene: Scene): readonly Finding[] {
  return [...scene.tx.all("volumeMove")].flatMap((move) => findingOf(scene, move) ?? []);
}

function findingOf({ tx, now, views }: Scene, move: VolumeMove): Finding | undefined {
  const progress = views.read(MOVES)?.progressOf(move);
  if (!isUnderWay(move) || !progress?.isNodesTurn || now - progress.sinceMs < STALL_MS)
    return undefined;
  // The tasks that wait for such a move are the problem (stalled.ts).
  if (STOPPED.includes(move.step)) return undefined;
  const isRestore = move.volumes.some(({ snapshot }) => snapshot !== undefined);
  const ids = new Set(isRestore ? [move.targetId] : [move.sourceId, move.targetId]);
  const nodes = [...ids].flatMap((id) => tx.get("node", id) ?? []);
  // The problem of a lost node says that its volumes are out of reach.
  if (nodes.some(({ status }) => status.state === "down")) return undefined;
  const names = move.volumes.map(({ name }) => name);
  const what = `${isRestore ? "restore" : "move"} of ${namesOf(names)}`;
  const hosts = namesOf(nodes.map((node) => nodeSubject(node).name));
  return newFinding({
    key: `stalled-move ${move.id}`,
    kind: "waiting-volume",
    severity: "warning",
    title: `The ${what} makes no progress`,
    cause: sentence(
      progress.waitsFor
        ? waitText(progress.waitsFor)
        : `no data have been copied during the step "${move.step}"`,
    ),
    startedMs: progress.sinceMs,
    next: {
      text: `Check the disks of ${hosts}${isRestore ? ", and the repository's storage" : ""}. Or cancel the ${what}.`,
      command: sh`skep volume move --cancel ${names[0] ?? ""}`,
    },
    nodes: nodes.map(nodeSubject),
    ...ownedBy(names.map((name) => ownerOfVolume(tx, name))),
  });
}
