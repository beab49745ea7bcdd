/** Decides what becomes of each volume and folder of a node that is down, and what is lost with it. */

import type { VolumeReport, VolumeSource } from "../../../../shared/domain/api/volume-report.ts";
import { nodeFrom } from "../../../../shared/domain/specs/api-node.ts";
import { nodeMeets } from "../../../../shared/domain/specs/constraint.ts";
import { boundFolderOf, isLocalDriver } from "../../../../shared/domain/volumes/local-volumes.ts";
import type {
  FolderRepository,
  SnapshotReport,
} from "../../../../shared/features/volume-backups/backup-report.ts";
import { CLUSTER_REPOSITORY } from "../../../../shared/features/volume-backups/repository.ts";
import { formatSecond } from "../../../../shared/util/clock.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { nameOf } from "../nodes.ts";
import { excuseNeedless } from "../retire/abandon.ts";
import {
  type ClusterFacts,
  homesOn,
  isFolder,
  mountsOf,
  servicesOn,
  usersOf,
} from "../retire/facts.ts";
import { isDataPath, type LeftData } from "../retire/left-data.ts";

/** What a volume's repository has answered. */
export type Reading =
  | { readonly snapshot: SnapshotReport; readonly doubt?: string | undefined }
  | { readonly error: string };

export type VolumeStep = { readonly volume: VolumeReport } & (
  | { readonly kind: "refill" | "abandon" }
  | { readonly kind: "use"; readonly copy: Extract<VolumeSource, { Kind: "copy" }> }
  | { readonly kind: "restore"; readonly snapshot: SnapshotReport }
  /** The data have a backup, which only a person can bring back. The home stays, so its tasks wait. */
  | { readonly kind: "leave"; readonly why: string }
  | { readonly kind: "obstacle"; readonly why: string }
);

const FOLLOW_ADVICE = "Run the command that `skep volume ls` advises first.";

/** The volumes whose repository `volumeSteps` must have read. */
export function backedUp(facts: ClusterFacts): readonly VolumeReport[] {
  return homesOn(facts).filter(
    (one) => one.Source?.Kind === "backup" && !isFolder(one) && one.Services.length > 0,
  );
}

/** @param readings by the volume's name */
export function volumeSteps(
  facts: ClusterFacts,
  readings: ReadonlyMap<string, Reading>,
): readonly VolumeStep[] {
  return homesOn(facts).flatMap((volume) => stepOf(volume, readings.get(volume.Name)) ?? []);
}

function stepOf(volume: VolumeReport, reading: Reading | undefined): VolumeStep | undefined {
  const { Name, Source } = volume;
  const obstacle = (why: string): VolumeStep => ({ volume, kind: "obstacle", why });
  switch (Source?.Kind) {
    case undefined:
      return obstacle(`The managers don't name the source of ${Name}. ${FOLLOW_ADVICE}`);
    case "unknown":
      return obstacle(`A node still measures its copy of ${Name}. Try again in a moment.`);
    case "unneeded":
      return undefined;
    case "replicas":
      return { volume, kind: "refill" };
    case "none":
      return { volume, kind: "abandon" };
    case "copy":
      return { volume, kind: "use", copy: Source };
    case "backup":
      return backupStep(volume, reading);
  }
}

function backupStep(volume: VolumeReport, reading: Reading | undefined): VolumeStep {
  const { Name } = volume;
  const restore = sh`skep volume restore ${Name}`;
  const leave = (why: string): VolumeStep => ({ volume, kind: "leave", why });
  if (isFolder(volume)) {
    const use = `then run \`${sh`skep volume use ${Name} NODE`}\``;
    return leave(`Skep restores no folders. \`${restore}\` says how to; ${use}`);
  }
  if (volume.Services.length === 0)
    return leave(`no service uses it. \`${restore}\` brings it back`);
  if (reading === undefined || "error" in reading) {
    const remedy = `Fix that, or give ${Name} up with \`${sh`skep volume forget ${Name}`}\`.`;
    const error = reading?.error ?? `the backups of ${Name} were not read`;
    return { volume, kind: "obstacle", why: `There is a backup, but ${error}. ${remedy}` };
  }
  if (reading.doubt !== undefined) return leave(reading.doubt);
  return { volume, kind: "restore", snapshot: reading.snapshot };
}

export function titleOf(volume: VolumeReport): string {
  return `${isFolder(volume) ? "folder" : "volume"} ${volume.Name}`;
}

/** The time up to which the step brings the data back. Undefined if it brings all, or nothing. */
function dataTimeOf(step: VolumeStep): number | undefined {
  const time = step.kind === "use" ? step.copy.Time : step.kind === "restore" && step.snapshot.Time;
  return time ? Date.parse(time) : undefined;
}

/** True if the step loses no more than the one to which the user has agreed. */
export function isAgreed(step: VolumeStep, agreed: readonly VolumeStep[]): boolean {
  const keptUntil = (one: VolumeStep): number =>
    one.kind === "abandon" ? 0 : (dataTimeOf(one) ?? Number.POSITIVE_INFINITY);
  const shown = agreed.find(({ volume }) => volume.Name === step.volume.Name);
  return keptUntil(step) >= (shown ? keptUntil(shown) : Number.POSITIVE_INFINITY);
}

/** Those with `isOnlyCopy` need `--abandon-data`. */
export function lossesOf(facts: ClusterFacts, steps: readonly VolumeStep[]): readonly LeftData[] {
  return excuseNeedless(facts, [
    ...steps.flatMap(lossOf),
    ...lostCopies(facts),
    ...homelessData(facts),
  ]);
}

function lossOf(step: VolumeStep): readonly LeftData[] {
  const { volume } = step;
  const key = titleOf(volume);
  const owner = volume.Services.length > 0 ? ` of ${volume.Services.join(", ")}` : "";
  if (step.kind === "abandon") {
    const text = `All of the ${key}${owner}, which has no backup, copy or replica.`;
    return [{ key, name: volume.Name, text, isOnlyCopy: true }];
  }
  const time = dataTimeOf(step);
  if (time === undefined) return [];
  const text = `What was written to the ${key}${owner} after ${formatSecond(time)}.`;
  // A copy that a move has left may be months old, and nobody keeps it current.
  const isOnlyCopy = step.kind === "use" && volume.Backup?.Last === undefined;
  return [{ key, name: volume.Name, text, isOnlyCopy }];
}

/** An old copy was left by a restore, or by a choice of the user, so its volume has a source. */
function lostCopies({ node, volumes }: ClusterFacts): readonly LeftData[] {
  return volumes.flatMap(({ Name, Copies = [], Backup }) =>
    Copies.filter(({ NodeID, IsUnique }) => NodeID === node.ID && IsUnique).map(({ ID, Role }) => ({
      key: `copy ${ID}`,
      name: Name,
      text: `The copy of the volume ${Name} on ${nameOf(node)}, whose last writes exist nowhere else.`,
      isOnlyCopy: Role === "other" && Backup === undefined,
    })),
  );
}

/** What tasks wrote without a home, as those of a global service do. Only their specs still tell. */
function homelessData(facts: ClusterFacts): readonly LeftData[] {
  const homed = new Set(facts.volumes.flatMap(({ Name, NodeID }) => (NodeID ? Name : [])));
  const found = servicesOn(facts).flatMap((service) =>
    mountsOf(facts, service).flatMap(({ Type, Source = "", ReadOnly, VolumeOptions }) => {
      const { Name: driver, Options = {} } = VolumeOptions?.DriverConfig ?? {};
      const isOnDisk =
        isLocalDriver(driver, Options) || boundFolderOf(driver, Options) !== undefined;
      // A template's home has the expanded name.
      const isVolume = Type === "volume" && Source !== "" && !Source.includes("{{") && isOnDisk;
      const isData = isVolume || (Type === "bind" && isDataPath(Source));
      if (!isData || ReadOnly || homed.has(Source)) return [];
      const key = `${isVolume ? "volume" : "path"} ${Source} on ${nameOf(facts.node)}`;
      const text = `What ${service.Spec.Name} wrote to the ${key}, which has no backup.`;
      return { key, name: Source, text, isOnlyCopy: true };
    }),
  );
  return [...new Map(found.map((one) => [one.key, one])).values()];
}

/** The volumes that come back together, because tasks share them. */
export function groupsOf(steps: readonly VolumeStep[]): readonly (readonly VolumeStep[])[] {
  let groups: (readonly VolumeStep[])[] = [];
  for (const step of steps) {
    const shares = (group: readonly VolumeStep[]): boolean =>
      group.some(({ volume }) => step.volume.Beside?.includes(volume.Name));
    groups = [...groups.filter((one) => !shares(one)), [...groups.filter(shares).flat(), step]];
  }
  return groups;
}

/** Returns the node that has or gets another volume of the group's tasks. The rest must go there too. */
export function anchorOf(
  { volumes, others }: ClusterFacts,
  group: readonly VolumeStep[],
): { readonly NodeID: string; readonly Node: string } | undefined {
  const beside = group.flatMap(({ volume }) => volume.Beside ?? []);
  const placed = volumes.find(
    ({ Name, NodeID, Source }) =>
      beside.includes(Name) && Source === undefined && others.some(({ ID }) => ID === NodeID),
  );
  return placed ?? group.find((step) => step.kind === "use")?.copy;
}

/** Says why these steps would fail or come too late, so that the command refuses before any change. */
export function stepObstacles(
  facts: ClusterFacts,
  steps: readonly VolumeStep[],
): readonly string[] {
  const bringing = steps.filter(({ kind }) => kind === "use" || kind === "restore");
  const hasty = new Set(bringing.flatMap(({ volume }) => volume.FailsOver ?? []));
  return [
    ...steps.flatMap((step) => (step.kind === "obstacle" ? step.why : [])),
    ...[...hasty].map(
      (name) =>
        `${name} does not wait for its volumes, and would start empty on the new machine. Run ` +
        `\`${sh`skep service update --detach --label-add skep.volume=home ${name}`}\`` +
        " first.",
    ),
    ...groupsOf(bringing).flatMap((group) => anchorObstacle(facts, group) ?? []),
  ];
}

function anchorObstacle(facts: ClusterFacts, group: readonly VolumeStep[]): string | undefined {
  const anchor = anchorOf(facts, group);
  const node = facts.others.find(({ ID }) => ID === anchor?.NodeID);
  if (node === undefined || group.some(({ volume }) => volume.Moving)) return undefined;
  const names = group.map(({ volume }) => volume.Name);
  const fits = usersOf(facts, names).every(({ Spec }) =>
    nodeMeets(Spec.TaskTemplate?.Placement?.Constraints, nodeFrom(node)),
  );
  const isSpread = group.some((step) => step.kind === "use" && step.copy.NodeID !== node.ID);
  if (fits && !isSpread && node.Spec.Availability === "active") return undefined;
  const why = isSpread
    ? "are on several nodes"
    : `belong on ${nameOf(node)}, where their services can't run`;
  return `The newest data of ${names.join(", ")} ${why}. ${FOLLOW_ADVICE}`;
}

export function lostRepository({ Volume, Secret }: FolderRepository): LeftData {
  const owner = Volume === CLUSTER_REPOSITORY ? "the cluster" : Volume;
  const text = `The backups of ${owner} in the folder that the secret ${Secret} names, unless that is another machine's disk.`;
  return { key: `repository ${Secret} ${Volume}`, text, isOnlyCopy: false };
}
