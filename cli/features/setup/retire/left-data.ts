/** Finds the data on a node that no move takes along. */

import type { ApiService, ApiVolume } from "../../../../shared/domain/api/api-types.ts";
import { parseCopyName } from "../../../../shared/domain/volumes/copy-names.ts";
import {
  IMAGE_VOLUMES_LABEL,
  isSingleReplica,
} from "../../../../shared/domain/volumes/image-volumes.ts";
import { boundFolderOf, isLocalDriver } from "../../../../shared/domain/volumes/local-volumes.ts";
import { isSystemPath } from "../../../../shared/domain/volumes/system-paths.ts";
import { CREATOR_LABEL } from "../../../../shared/domain/volumes/volume-identity.ts";
import { CLUSTER_REPOSITORY } from "../../../../shared/features/volume-backups/repository.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { isJob } from "../../../api/api-verdict.ts";
import { excuseNeedless } from "./abandon.ts";
import {
  type ClusterFacts,
  type Holdings,
  homesOn,
  isFolder,
  mountsOf,
  type NodeCopy,
  servicesOn,
  tasksOn,
} from "./facts.ts";

export interface LeftData {
  /** Stays the same while the command runs, so that it notices data that the user has not seen. */
  readonly key: string;
  /** The volume or the path, by which `--abandon-data` can name these data. */
  readonly name?: string;
  /** Whole sentences. */
  readonly text: string;
  /** True if the cluster may have these data nowhere else. They need `--abandon-data`. */
  readonly isOnlyCopy: boolean;
}

const ANONYMOUS = /^[0-9a-f]{64}$/;

export function leftData(facts: ClusterFacts, holdings: Holdings): readonly LeftData[] {
  const all = [
    ...holdings.copies.flatMap(leftCopy),
    ...holdings.engineVolumes.flatMap((volume) => leftVolume(facts, holdings, volume)),
    ...unusedFolders(facts),
    ...servicesOn(facts).flatMap((service) => [
      ...homelessFolders(facts, service),
      ...anonymousVolumes(facts, holdings, service),
    ]),
    ...holdings.repositories.map(({ Volume, Secret }) => ({
      key: `repository ${Secret} ${Volume}`,
      text:
        `The backups of ${Volume === CLUSTER_REPOSITORY ? "the cluster" : Volume} are in the folder ` +
        `that the secret ${Secret} names. Unless that is another machine's disk, copy them to ` +
        (Volume === CLUSTER_REPOSITORY ? "another manager." : "the volume's next home."),
      isOnlyCopy: true,
    })),
  ];
  return excuseNeedless(facts, [...new Map(all.map((one) => [one.key, one])).values()]);
}

function leftCopy(found: NodeCopy): readonly LeftData[] {
  const { ID, Volume, Role, IsUnique, PrecedesBackup, State } = found;
  if (Role === "current" || State === "being deleted") return [];
  const key = `copy ${ID || Volume}`;
  const copy = `The ${Role} copy ${ID} of the volume ${Volume}`;
  if (!IsUnique)
    return [{ key, text: `${copy} has nothing that its home lacks.`, isOnlyCopy: false }];
  if (Role === "other" && PrecedesBackup)
    return [{ key, text: `${copy} is no newer than the last backup.`, isOnlyCopy: false }];
  const discard = sh`skep volume discard ${Volume} --copy ${ID}`;
  const text = `${copy} has writes that exist nowhere else. \`${discard}\` deletes it.`;
  return [{ key, name: Volume, text, isOnlyCopy: true }];
}

/** A volume of the engine that is neither a home nor a recorded copy. */
function leftVolume(
  facts: ClusterFacts,
  { copies }: Holdings,
  { Name, Driver, Labels, Options }: ApiVolume,
): readonly LeftData[] {
  const folder = boundFolderOf(Driver, Options ?? {});
  if (ANONYMOUS.test(Name) || (!isLocalDriver(Driver, Options ?? {}) && !folder)) return [];
  const isRecorded = (copy: NodeCopy): boolean =>
    copy.Name === Name || (copy.Volume === Name && copy.State === "not yet set aside");
  if (copies.some(isRecorded) || homesOn(facts).some((home) => home.Name === Name)) return [];
  const key = `volume ${Name}`;
  const users = facts.services
    .filter((service) => mountsOf(facts, service).some(({ Source }) => Source === Name))
    .map(({ Spec }) => Spec.Name);
  const isOfCluster = Labels?.[CREATOR_LABEL] !== undefined || parseCopyName(Name) !== undefined;
  if (users.length === 0 && !isOfCluster) {
    return [{ key, text: `The volume ${Name} belongs to no service.`, isOnlyCopy: false }];
  }
  const owner = users.length > 0 ? ` of ${users.join(", ")}` : "";
  const why = folder ? `binds the folder ${folder}` : "has no home on this node";
  return [
    {
      key,
      name: Name,
      text: `The volume ${Name}${owner} ${why}, so it does not move.`,
      isOnlyCopy: true,
    },
  ];
}

function unusedFolders(facts: ClusterFacts): readonly LeftData[] {
  return homesOn(facts)
    .filter((home) => isFolder(home) && home.Services.length === 0)
    .map(({ Name }) => ({
      key: `folder ${Name}`,
      name: Name,
      text:
        `The folder ${Name} has the data of a former service, and Skep moves no folders. ` +
        `\`${sh`skep volume forget ${Name}`}\` gives it up.`,
      isOnlyCopy: true,
    }));
}

export function isDataPath(path: string): boolean {
  return !isSystemPath(path) && !path.endsWith(".sock");
}

/** Swarm's plain bind mounts, and those of several replicas, have no home. */
function homelessFolders(facts: ClusterFacts, service: ApiService): readonly LeftData[] {
  const { Name } = service.Spec;
  return mountsOf(facts, service).flatMap(({ Type, Source = "", ReadOnly }) => {
    if (Type !== "bind" || !isDataPath(Source)) return [];
    if (homesOn(facts).some((home) => home.Name === Source)) return [];
    const text = ReadOnly
      ? `${Name} reads the path ${Source}. Its next node needs that path too.`
      : `${Name} writes to the path ${Source}. On another node it finds that node's files.`;
    return {
      key: `bind ${Name} ${Source} ${!ReadOnly}`,
      name: Source,
      text,
      isOnlyCopy: !ReadOnly,
    };
  });
}

/** Several replicas and jobs lose such a volume with each task, so they can't rely on it. */
function anonymousVolumes(
  facts: ClusterFacts,
  { mounts }: Holdings,
  { ID, Spec }: ApiService,
): readonly LeftData[] {
  if (isJob(Spec) || Spec.Labels?.[IMAGE_VOLUMES_LABEL.name] === "discard") return [];
  // The node gives a single replica's volume a home as soon as it holds data.
  if (isSingleReplica(Spec)) return [];
  return tasksOn(facts)
    .flatMap((task) => (task.ServiceID === ID && mounts.get(task.ID)) || [])
    .filter(({ Type, Name = "" }) => Type === "volume" && ANONYMOUS.test(Name))
    .filter(({ Name }) => !facts.volumes.some((volume) => volume.Name === Name))
    .map(({ Destination }) => ({
      key: `anonymous ${ID} ${Destination}`,
      text: `${Spec.Name} has an anonymous volume at ${Destination}, which is deleted with its container.`,
      isOnlyCopy: false,
    }));
}
