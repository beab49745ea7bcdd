/**
 * Tells of a project's volume of which each node has its own, and how the replicas come to share it.
 * That is only a notice, because the program may want a volume on each node.
 */

import type { Service, Task } from "../../../../shared/domain/objects.ts";
import { hasOneTask, RANGE_LABEL, rangeOf } from "../../../../shared/domain/specs/replica-range.ts";
import { slotName } from "../../../../shared/domain/tasks/task-name.ts";
import type { Notice } from "../../../../shared/domain/verdict/problem.ts";
import { asksToSpread, sharesHome } from "../../../../shared/domain/volumes/shared-home.ts";
import type { Storage } from "../../../../shared/domain/volumes/storage.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { nodeSubject, ownedBy, type Scene, serviceSubject } from "../../../checks/finding.ts";
import { namesOf } from "../../../checks/wording.ts";
import { modeOf } from "../../../orchestrator/policy.ts";
import type { ReadTx } from "../../../store/types.ts";
import { isLive } from "../../../volumes/current-home.ts";
import { engineOf } from "../../../volumes/home.ts";
import { VOLUME_LABEL } from "../../../volumes/labels.ts";
import { usedHomeOf } from "../../../volumes/mounts/records.ts";
import { keeperSlotOf } from "../../../volumes/mounts/splits.ts";
import { clusterWaits, waitsForHome } from "../../../volumes/policy.ts";
import { sharableVolumes, whyNotOnOneNode } from "../../../volumes/sharing.ts";

/** The notice spells out so many copies, and leaves the others to the reader. */
const MAX_COPIES = 4;

/** @notice split-volume A service's replicas have separate volumes of one name on several nodes. */
export function splitVolumeNotices({ tx }: Scene): readonly Notice[] {
  const notices: Notice[] = [];
  tx.each("service", (service) => {
    const notice = couldShare(tx, service) ? noticeOf(tx, service) : undefined;
    if (notice !== undefined) notices.push(notice);
  });
  return notices;
}

/** Only a deploy of Compose files by `skep` notes `files`. */
function couldShare(tx: ReadTx, { spec, files }: Service): boolean {
  if (files === undefined || modeOf(spec) !== "replicated") return false;
  if (hasOneTask(spec) || sharesHome(spec) || asksToSpread(spec)) return false;
  return whyNotOnOneNode(spec) === undefined && waitsForHome(spec, clusterWaits(tx));
}

function noticeOf(tx: ReadTx, service: Service): Notice | undefined {
  const volumes = sharableVolumes(tx, service).filter(({ writes }) => writes);
  if (volumes.length === 0) return undefined;
  const [kept, ...others] = oneTaskPerEngine(tx, service, volumes);
  if (kept === undefined || others.length === 0) return undefined;
  const nodes = [kept, ...others].flatMap(({ nodeId }) => tx.get("node", nodeId) ?? []);
  const subjects = nodes.map(nodeSubject);
  const { Name = "" } = service.spec;
  const names = namesOf([...new Set(volumes.map(({ name }) => name))]);
  const scale =
    rangeOf(service.spec) === undefined
      ? `Run \`${sh`skep service scale ${`${Name}=1`}`}\``
      : `Deploy it with one replica, and without ${RANGE_LABEL.name}`;
  return {
    kind: "split-volume",
    text:
      `The replicas of ${Name} don't see each other's files: ${namesOf(subjects.map(({ name }) => name))} ` +
      `each have their own ${names}. If the program allows several writers, they can share one. ` +
      `1. While nothing writes, merge the files, which overwrites those of the same name: ${copies(volumes, kept, others)}. ` +
      `2. ${scale}. ` +
      `3. Add ${VOLUME_LABEL.name}=shared under deploy.labels, and run \`skep up\`. ` +
      `To keep a volume on each node, add ${VOLUME_LABEL.name}=anywhere instead.`,
    services: [serviceSubject(service)],
    nodes: subjects,
    ...ownedBy([service.owner]),
  };
}

/** The first is the replica that a scaling down leaves. */
function oneTaskPerEngine(
  tx: ReadTx,
  service: Service,
  volumes: readonly Storage[],
): readonly Task[] {
  const tasks = tx.by("task", "service", service.id);
  const [home] = volumes.flatMap((volume) => usedHomeOf(tx, volume) ?? []);
  const keeper = home && keeperSlotOf(home, tasks, (id) => tx.get("node", id));
  const running = tasks
    .filter((task) => isLive(task) && task.status.state === "running")
    .sort((a, b) => Number(b.slot === keeper) - Number(a.slot === keeper) || a.slot - b.slot);
  // The steps need the replica that has the home's data.
  if (keeper !== undefined && running[0]?.slot !== keeper) return [];
  const byEngine = Map.groupBy(running, ({ nodeId }) => {
    const node = tx.get("node", nodeId);
    return (node && engineOf(node)) || nodeId;
  });
  return [...byEngine.values()].flatMap(([first]) => first ?? []);
}

function copies(volumes: readonly Storage[], kept: Task, others: readonly Task[]): string {
  const all = others.flatMap((task) => volumes.map(({ target }) => ({ task, target })));
  const pipes = all.slice(0, MAX_COPIES).map(({ task, target }) => {
    const from = sh`docker cp ${`${slotName(task)}:${target}/.`} -`;
    const to = sh`docker cp - ${`${slotName(kept)}:${target}`}`;
    return `\`${from} | ${to}\``;
  });
  const rest = all.length > MAX_COPIES ? ["and so on for each node and volume"] : [];
  return [...pipes, ...rest].join(", ");
}
