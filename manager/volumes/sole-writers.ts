/**
 * A dead skepd is not a dead machine: its containers write on. A task that waits for its home
 * starts nowhere else anyway. These rules hold back those whose storage every node may reach.
 */

import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import { absenceOf, isAnswering, witnessOf } from "../../shared/domain/nodes/node-absence.ts";
import type { Node, Service, Task } from "../../shared/domain/objects.ts";
import { hasOneTask } from "../../shared/domain/specs/replica-range.ts";
import { isPerNode } from "../../shared/domain/specs/service-mode.ts";
import { isOnNode } from "../../shared/domain/task-state.ts";
import type { LocalVolume } from "../../shared/domain/volumes/local-volumes.ts";
import { mayTie } from "../../shared/domain/volumes/plain-folders.ts";
import {
  type Described,
  type Storage,
  sharesData,
  storagesOf,
} from "../../shared/domain/volumes/storage.ts";
import { EXTERNAL } from "../../shared/domain/volumes/volume-identity.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { ChangeRule, Fact } from "../judge/change.ts";
import { binds, isOnEveryNode } from "./home.ts";
import { allowsSeveralWriters, forbidsSecondWriter, needsHome, waitsFor } from "./policy.ts";
import { type TieFacts, trackedVolumesOf } from "./ties.ts";
import type { VolumeView } from "./volume-view.ts";

type Writer = Described & Pick<Service, "files">;

/** From down, or from the machine's last answer. The other nodes probe it meanwhile. */
const RENAMED_WAIT_MS = 10_000;
const LOOK_AGAIN_MS = 1_000;

/** Returns the storages that only one task of the service writes, and that other nodes may reach. */
function soleWrites(service: Writer, { waitsForVolumes, homes }: TieFacts): readonly Storage[] {
  const { spec } = service;
  if (isPerNode(spec) || !forbidsSecondWriter(spec, waitsForVolumes)) return [];
  return storagesOf(service).filter(({ writes, name, device, local, isData }) => {
    const isPerSlot = local?.perSlot ?? name.includes(".Task.Slot");
    if (!writes || !(isPerSlot || hasOneTask(spec))) return false;
    if (device === undefined) return homes?.get(name)?.identity === EXTERNAL;
    // Any folder may be on a network's file system, but one such as /var/log holds no data.
    if (local?.folder?.isPlain) return mayTie(spec, device, service.files !== undefined);
    return isData || !device.startsWith("/");
  });
}

/** True if a replacement on another node would write what the service's task writes. */
export function mayWriteTwice(service: Writer, facts: TieFacts): boolean {
  const { spec } = service;
  const ties = (volume: LocalVolume): boolean => {
    const home = facts.homes?.get(volume.name);
    const waits = needsHome(spec, volume) && waitsFor(spec, volume, facts.waitsForVolumes);
    return waits && binds(home) && !isOnEveryNode(home);
  };
  return soleWrites(service, facts).length > 0 && !trackedVolumesOf(service, 1, facts).some(ties);
}

export interface RemovedWriter {
  readonly writer: Task;
  readonly name: string;
  /** When to look again. */
  readonly until: Instant;
}

/**
 * Finds a task of a removed service that may still write the task's storage, as after a rename or
 * `stack rm`. The orchestrator holds back the tasks of the same service.
 */
export function removedWriter(
  view: VolumeView,
  task: Task,
  now: Instant,
): RemovedWriter | undefined {
  const described = ({ serviceId: id, specVersion }: Task): Described => ({
    id,
    spec: view.specOf(id, specVersion) ?? {},
  });
  const own = described(task);
  if (allowsSeveralWriters(own.spec)) return undefined;
  for (const writer of view.tasksOfRemoved()) {
    const until = isOnNode(writer) ? mayWriteUntil(view.nodeOf(writer.nodeId), now) : now;
    if (until <= now) continue;
    const theirs = soleWrites(described(writer), { waitsForVolumes: true, homes: view.homes });
    const shared = storagesOf(own).find(
      (one) => one.writes && theirs.some((other) => sharesData(other, one)),
    );
    if (shared !== undefined) return { writer, name: shared.name, until };
  }
  return undefined;
}

function mayWriteUntil(node: Node | undefined, now: Instant): Instant {
  const absence = absenceOf(node);
  if (absence === undefined || isAnswering(node)) return now + LOOK_AGAIN_MS;
  const downMs = node?.downSinceMs ?? 0;
  // A time in the future comes from an earlier leader's clock.
  return absence === "silent" && downMs <= now ? downMs + RENAMED_WAIT_MS : now;
}

export function answeringText(node: Node): string {
  return `the machine of ${hostnameOf(node)} still answers ${witnessOf(node)}, so its tasks may still write`;
}

export const SILENCE_IT = "Start skepd there, or switch the machine off";

/** The nodes whose tasks a command gives up, on the operator's word that those have ended. */
export const GIVEN_UP_NODES: Fact<NodeId> = { name: "nodes that are given up" };

export const NODE_ANSWERS: ChangeRule = {
  id: "node-answers",
  verdict: "asks",
  protects: "data with one writer",
  finds:
    "replace the tasks of a node that is down, although its machine still answers and they may still write",
  instead: "start skepd there, or switch the machine off",
  check: ({ before, facts }) =>
    facts(GIVEN_UP_NODES).flatMap((id) => {
      const node = before.get("node", id);
      if (node === undefined || !isAnswering(node)) return [];
      const ahead = `${SILENCE_IT} and wait 10 s. Continue only if you have stopped its containers`;
      return {
        kind: "node",
        name: hostnameOf(node),
        text: answeringText(node),
        essence: id,
        ahead,
      };
    }),
};
