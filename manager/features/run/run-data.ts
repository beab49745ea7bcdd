/** Decides which copy of its service's data a run gets, and whether it may write that. */

import { isBind } from "../../../shared/domain/labels/api-access.ts";
import { labelOf } from "../../../shared/domain/labels/label-values.ts";
import type { Task } from "../../../shared/domain/objects.ts";
import type { Mount } from "../../../shared/domain/spec.ts";
import { hasOneTask } from "../../../shared/domain/specs/replica-range.ts";
import { isPerNode } from "../../../shared/domain/specs/service-mode.ts";
import { isOnNode, isTerminal, isWanted } from "../../../shared/domain/task-state.ts";
import {
  PATHS_LABEL,
  type PathNotes,
  parseFolderName,
} from "../../../shared/domain/volumes/folders.ts";
import { mountsOf, targetOf } from "../../../shared/domain/volumes/kept-mounts.ts";
import { localVolumesOf } from "../../../shared/domain/volumes/local-volumes.ts";
import { sharesHome } from "../../../shared/domain/volumes/shared-home.ts";
import { isSystemPath } from "../../../shared/domain/volumes/system-paths.ts";
import type { RunRequest } from "../../../shared/features/run/api.ts";
import { type NodeId, specRevisionId } from "../../../shared/util/ids.ts";
import type { ReadTx } from "../../store/types.ts";
import { binds, hasRun, isReachable } from "../../volumes/home.ts";
import { needsHome } from "../../volumes/policy.ts";
import { tiedFoldersOf, tieFactsOf } from "../../volumes/ties.ts";
import type { Origin } from "./run-spec.ts";
import { storedRuns } from "./stored-runs.ts";

export interface RunData {
  readonly mounts: readonly Mount[];
  /** The targets of the mounts that the run can't write, because another task does. */
  readonly readOnly: readonly string[];
  readonly isSoleWriter: boolean;
  /** The run takes the volumes of this slot. */
  readonly slot: number;
  /** True if the service has several tasks at a time. */
  readonly isReplica: boolean;
  /** Set if the data have no home that would bring the run to them. */
  readonly nodeId: NodeId | undefined;
  /** The label `skep.paths`, with the folders' present homes. */
  readonly paths: PathNotes | undefined;
}

export function runDataOf(tx: ReadTx, origin: Origin, request: RunRequest): RunData {
  const { id, spec } = origin;
  const tasks = tx.by("task", "service", id);
  const model = modelOf(tx, tasks);
  const slot = model?.slot ?? (isPerNode(spec) || spec.Mode?.ReplicatedJob ? 0 : 1);
  const added = request.Mounts ?? [];
  const mounts = [
    ...mountsOf(spec).filter((own) => !added.some((one) => targetOf(one) === targetOf(own))),
    ...added,
  ];
  const written = writtenSources(tx, origin, tasks);
  const isTaken = (mount: Mount): boolean => writesData(mount) && written.has(mount.Source);
  const taken = request.WriteVolumes ? [] : mounts.filter(isTaken);
  const volumes = localVolumesOf(spec, id, slot);
  const homes = volumes
    .filter((volume) => needsHome(spec, volume))
    .map(({ name }) => tx.get("volumeHome", name))
    .filter(binds);
  const hasLocalData = volumes.length > 0 || mounts.some((one) => isBind(one) && holdsData(one));
  const [tied] = tiedFoldersOf(origin, tieFactsOf(tx));
  const dataNodeId = (tied && tx.get("volumeHome", tied.name)?.nodeId) ?? model?.nodeId;
  const notes = labelOf(spec, PATHS_LABEL);
  const moved = homes.flatMap(({ id: name, nodeId }) => {
    const path = parseFolderName(name)?.path;
    return path === undefined ? [] : [[path, { ...notes?.[path], Node: nodeId }] as const];
  });
  return {
    mounts: mounts.map((mount) => (taken.includes(mount) ? { ...mount, ReadOnly: true } : mount)),
    readOnly: taken.map(targetOf),
    isSoleWriter: !mounts.some(isTaken) && mountsOf(spec).some(writesData),
    slot,
    isReplica: !hasOneTask(spec) && !sharesHome(spec),
    nodeId: hasLocalData && homes.length === 0 ? dataNodeId : undefined,
    paths: notes || moved.length > 0 ? { ...notes, ...Object.fromEntries(moved) } : undefined,
  };
}

function holdsData(mount: Mount): boolean {
  const { Type, Source = "" } = mount;
  return Source !== "" && (Type === "volume" || (isBind(mount) && !isSystemPath(Source)));
}

function writesData(mount: Mount): boolean {
  return holdsData(mount) && mount.ReadOnly !== true;
}

function mayRun(task: Task): boolean {
  return isOnNode(task) || (isWanted(task) && !isTerminal(task.status.state));
}

/** What the service's tasks and its other runs write. A task may have an earlier spec. */
function writtenSources(
  tx: ReadTx,
  { spec }: Origin,
  tasks: readonly Task[],
): ReadonlySet<string | undefined> {
  const ofTasks = tasks
    .filter(mayRun)
    .map((task) => tx.get("specRevision", specRevisionId(task.serviceId, task.specVersion))?.spec);
  const ofRuns = storedRuns(tx)
    .filter(({ run, task }) => run.Service === spec.Name && task !== undefined && mayRun(task))
    .flatMap(({ service, run }) => [service.spec, ...(run.IsSoleWriter ? [spec] : [])]);
  const mounts = [...ofTasks, ...ofRuns].flatMap((one) => mountsOf(one ?? {}));
  return new Set(mounts.filter(writesData).map(({ Source }) => Source));
}

/** The task whose data the run gets: the first that runs, or else the last that did. */
function modelOf(tx: ReadTx, tasks: readonly Task[]): Task | undefined {
  const rank = (task: Task): number => {
    const node = tx.get("node", task.nodeId);
    const isUsable = isReachable(node) && (node.spec.Availability ?? "active") === "active";
    return (isOnNode(task) && isWanted(task) ? 0 : 2) + (isUsable ? 0 : 1);
  };
  return tasks
    .filter((task) => isOnNode(task) || hasRun(task))
    .map((task) => ({ task, rank: rank(task) }))
    .sort(
      (a, b) =>
        a.rank - b.rank ||
        a.task.slot - b.task.slot ||
        b.task.meta.createdMs - a.task.meta.createdMs,
    )[0]?.task;
}
