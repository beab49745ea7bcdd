/** Finds the backups that fail, hang, don't run or have shrunk. */

import type { Node, VolumeBackup } from "../../../shared/domain/objects.ts";
import {
  acceptCommand,
  backupCommand,
} from "../../../shared/features/volume-backups/backup-words.ts";
import { CLUSTER_REPOSITORY } from "../../../shared/features/volume-backups/repository.ts";
import { dropText } from "../../../shared/features/volume-backups/size-drop.ts";
import { formatMinute } from "../../../shared/util/clock.ts";
import { sh } from "../../../shared/util/command-line.ts";
import {
  type Finding,
  keyFor,
  nodeSubject,
  ownedBy,
  type Scene,
  serviceSubject,
} from "../../checks/finding.ts";
import { gistOf, hashOf, namesOf, printedIn, reasonText, sentence } from "../../checks/wording.ts";
import { ownerOfVolume } from "../../store/owners.ts";
import type { ReadTx } from "../../store/types.ts";
import { whyBlocked } from "./blocked.ts";
import { overdueMs } from "./due.ts";
import { type ShadowedFolder, shadowedFolders } from "./left-out.ts";
import type { BackupsView } from "./listings.ts";
import { BACKUPS_VIEW } from "./listings.ts";

type Reports = Pick<BackupsView, "reportOf">;

const OVERDUE_MS = 3_600_000;
/** These count from the node's report. */
const STALL_MS = 150_000;
const SILENT_PATH_MS = 20_000;
/** The docker CLI sends a stack's new secrets before its services' new labels. */
const BLOCKED_MS = 10_000;
const SAME_MOMENT_MS = 5_000;

export function backupFindings(scene: Scene): readonly Finding[] {
  const records = [...scene.tx.all("volumeBackup")];
  return [
    ...runFindings(scene, records, scene.views.read(BACKUPS_VIEW)),
    ...records.flatMap((record) => dropFinding(scene, record) ?? []),
    ...blockedFindings(scene, records),
    ...shadowedFolders(scene.tx).map((folder) => shadowFinding(scene, folder)),
  ];
}

/** Finds the runs that hang, fail or are overdue. */
export function runFindings(
  scene: Scene,
  records: readonly VolumeBackup[],
  reports: Reports | undefined,
): readonly Finding[] {
  const stalls = stallFindings(scene, records, reports);
  const stalled = new Set(stalls.flatMap(({ aliases = [] }) => aliases));
  return [...stalls, ...failureFindings(scene, records, stalled)];
}

function aboutVolume(
  { tx }: Scene,
  key: string,
  name: string,
  /** Of all that the finding names. */
  owners: readonly (string | undefined)[] = [ownerOfVolume(tx, name)],
): Omit<Finding, "title" | "cause" | "startedMs" | "consequences" | "next"> {
  const home = tx.get("volumeHome", name);
  const node = home && tx.get("node", home.nodeId);
  return {
    key: `${key} ${name}`,
    aliases: [`${key} ${name}`],
    kind: "failed-backup",
    severity: "warning",
    evidence: {},
    services: [],
    nodes: node === undefined ? [] : [nodeSubject(node)],
    ...ownedBy(owners),
  };
}

/** Whatever has taken a backup's place or secret away, the next run would be too late to tell. */
function blockedFindings(scene: Scene, records: readonly VolumeBackup[]): readonly Finding[] {
  const { tx, now } = scene;
  const scheduled = records.filter((one) => one.schedule !== "" && errorOf(tx, one) === "");
  return [...Map.groupBy(scheduled, ({ serviceId }) => serviceId)].flatMap(([serviceId, own]) => {
    const service = serviceId && tx.get("service", serviceId);
    const why = service && whyBlocked(tx, service);
    const [first] = own;
    if (!why || first === undefined) return [];
    if (!scene.hasLasted("failed-backup", `backup ${first.id}`, BLOCKED_MS)) return [];
    return {
      ...aboutVolume(scene, "backup-blocked", first.id, [service.owner]),
      aliases: own.map(({ id }) => `backup ${id}`),
      title: `The backup of ${namesOf(own.map(nameOf))} can't run`,
      cause: sentence(why),
      startedMs: now,
      consequences: own.map(lastBackupOf),
      next: {
        text: "Fix the cause, then try again. If the data need no backup, give the service the label skep.backup=none.",
        command: backupCommand(first.id),
      },
      // The home is well, so its upgrade must not wait for this problem.
      nodes: [],
    };
  });
}

function dropFinding(scene: Scene, record: VolumeBackup): Finding | undefined {
  const { id, drop, schedule, lapse, last } = record;
  if (drop === undefined || (schedule === "" && lapse === undefined)) return undefined;
  const what = drop.dump === undefined ? dropText(drop) : `its dump ${dropText(drop)}`;
  const [accept, restore] = [acceptCommand("size", id), sh`skep volume restore ${id}`];
  return {
    ...aboutVolume(scene, "backup-drop", id),
    title: `The backup of ${namesOf([id])} is far smaller than before`,
    cause: sentence(what),
    startedMs: last?.endedMs ?? scene.now,
    consequences: [
      { text: `The last backup before the drop is from ${formatMinute(drop.beforeMs)}` },
      { text: "No old snapshot is removed until the size recovers, or you accept it" },
    ],
    next: {
      text: `Check the data. If they are lost, run \`${restore}\`. If the smaller size is right, accept it.`,
      command: accept,
      intro: "Check the data.",
      alternatives: [
        {
          command: accept,
          text: "If the smaller size is right, accept it.",
          loses: "the snapshots from before the drop, which then expire again",
        },
        {
          command: restore,
          text: "If the data are lost, restore a backup.",
          loses: `what was written to ${id} since that backup`,
        },
      ],
    },
  };
}

export function lapseFinding(scene: Scene, record: VolumeBackup): Finding | undefined {
  const { id, lapse, last } = record;
  if (lapse === undefined) return undefined;
  return {
    ...aboutVolume(scene, "backup-lapse", id),
    title: `Volume ${namesOf([id])} is ${last === undefined ? "not" : "no longer"} backed up`,
    cause: `No backup runs, because ${reasonText(lapse.reason)}`,
    startedMs: lapse.sinceMs,
    // The home is well, so its upgrade must not wait for this problem.
    nodes: [],
    consequences: [lastBackupOf(record)],
    next: {
      text: "Change the service so that the volume is backed up. If it needs no backups, say so.",
      command: acceptCommand("stop", id),
    },
  };
}

function shadowFinding(scene: Scene, { service, home, owner }: ShadowedFolder): Finding {
  const [name, other] = [serviceSubject(service).name, serviceSubject(owner).name];
  return {
    ...aboutVolume(scene, `backup-shadowed ${service.id}`, home.id, [service.owner, owner.owner]),
    title: `Volume ${namesOf([home.id])} of ${name} is not backed up`,
    cause: `The volume binds a folder on each node, and only the one on the node of ${other} is backed up.`,
    startedMs: scene.now,
    consequences: [{ text: `No backup holds what ${name} writes on ${home.hostname}` }],
    next: {
      text: `Give the volume of ${name} a name of its own, with the same options. Or run both services on one node.`,
      command: sh`docker service inspect ${name}`,
    },
    nodes: [{ id: home.nodeId, name: home.hostname }],
  };
}

function nameOf({ id }: VolumeBackup): string {
  return id === CLUSTER_REPOSITORY ? "the cluster" : id;
}

function lastBackupOf(record: VolumeBackup): { readonly text: string } {
  const { last, drop } = record;
  if (last === undefined) return { text: `${nameOf(record)} has no backup` };
  const takenMs = drop?.beforeMs ?? last.takenMs;
  return { text: `The last good backup of ${nameOf(record)} is from ${formatMinute(takenMs)}` };
}

/** The node goes on with such a backup, because it may only be slow. */
function stallFindings(
  scene: Scene,
  records: readonly VolumeBackup[],
  backups: Reports | undefined,
): readonly Finding[] {
  return [...Map.groupBy(records, ({ run }) => run?.id).values()].flatMap(
    (ofRun): Finding | never[] => {
      const { id, run } = ofRun[0] as VolumeBackup;
      const { state, message, isPathSilent } = (run && backups?.reportOf(run.nodeId, run.id)) ?? {};
      const node = run && scene.tx.get("node", run.nodeId);
      if (!run || !node || message === undefined || state === "done" || state === "failed")
        return [];
      const graceMs = isPathSilent ? SILENT_PATH_MS : STALL_MS;
      if (!scene.hasLasted("failed-backup", `backup ${id}`, graceMs)) return [];
      const subject = nodeSubject(node);
      const owners = ofRun.map((record) => ownerOfVolume(scene.tx, record.id));
      return {
        ...aboutVolume(scene, "backup-stall", id, owners),
        aliases: ofRun.map((record) => `backup ${record.id}`),
        title: `The backup of ${namesOf(ofRun.map(nameOf))} makes no progress`,
        cause: `On ${subject.name}: ${reasonText(message)}`,
        startedMs: run.startedMs,
        consequences: ofRun.map(lastBackupOf),
        next: {
          text: "Fix the cause, and the backup continues. Or cancel it.",
          command: backupCommand(id, "cancel"),
        },
        nodes: [subject],
      };
    },
  );
}

/** A first failure at the moment of a node's loss is part of that problem, until the retry. */
function errorOf(tx: ReadTx, { outcome }: VolumeBackup): string {
  if (outcome === undefined || outcome.failures === 0) return "";
  const isLostThen = ({ downSinceMs = 0 }: Node): boolean =>
    Math.abs(outcome.endedMs - downSinceMs) < SAME_MOMENT_MS;
  const isFirst = outcome.failures === 1 && outcome.retryMs !== undefined;
  return isFirst && [...tx.all("node")].some(isLostThen) ? "" : outcome.error || "no reason given";
}

/** @param stalled the aliases of the volumes whose present run has a problem */
function failureFindings(
  { tx, now }: Scene,
  all: readonly VolumeBackup[],
  stalled: ReadonlySet<string>,
): readonly Finding[] {
  const failing = all.filter((record) => {
    if (record.schedule === "" || stalled.has(`backup ${record.id}`)) return false;
    if (errorOf(tx, record) !== "") return true;
    // The problem of a lost node says that its volumes are out of reach.
    const home = tx.get("volumeHome", record.id);
    const isUp = home?.used === true && tx.get("node", home.nodeId)?.status.state === "ready";
    const canRun = isUp || record.id === CLUSTER_REPOSITORY;
    return canRun && record.run === undefined && overdueMs(record, now) > OVERDUE_MS;
  });
  const gist = (record: VolumeBackup): string =>
    record.id === CLUSTER_REPOSITORY
      ? record.id
      : keyFor(ownerOfVolume(tx, record.id), gistOf(errorOf(tx, record).replaceAll(record.id, "")));
  return [...Map.groupBy(failing, gist)].map(([key, records]): Finding => {
    const first = records[0] as VolumeBackup;
    const error = errorOf(tx, first);
    const names = namesOf(records.map(nameOf));
    const homes = new Set(records.flatMap(({ id }) => tx.get("volumeHome", id)?.nodeId ?? []));
    return {
      key: `failed-backup ${hashOf(key)}`,
      aliases: records.map(({ id }) => `backup ${id}`),
      kind: "failed-backup",
      severity: "warning",
      title: `The backup of ${names} ${error === "" ? "is overdue" : "has failed"}`,
      cause:
        error === ""
          ? "No backup has run since it was due."
          : `The last try failed: ${reasonText(error)}`,
      startedMs: error === "" ? now - overdueMs(first, now) : (first.outcome?.endedMs ?? now),
      evidence: printedIn(error),
      consequences: records.map(lastBackupOf),
      next: {
        text: "Fix the cause, then try again.",
        command: backupCommand(first.id),
      },
      services: [],
      nodes: [...homes].flatMap((id) => tx.get("node", id) ?? []).map(nodeSubject),
      ...ownedBy([ownerOfVolume(tx, first.id)]),
    };
  });
}
