/** Begins a restore, which is a move whose data come from snapshots (../volume-moves). */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { MoveSnapshot, Service } from "../../../shared/domain/objects.ts";
import { parseFolderName } from "../../../shared/domain/volumes/folders.ts";
import { ownSourceText } from "../../../shared/features/volume-backups/backup-words.ts";
import { isSnapshotId } from "../../../shared/features/volume-backups/backups-topic.ts";
import {
  isBoundSeries,
  repositoryName,
} from "../../../shared/features/volume-backups/repository.ts";
import type { MoveReport } from "../../../shared/features/volume-moves/move-report.ts";
import {
  boolean,
  conform,
  integer,
  list,
  object,
  refuse,
  show,
  string,
} from "../../../shared/util/document.ts";
import type { AnsweringAction } from "../../api/action.ts";
import { lookUpNode } from "../../api/lookup.ts";
import type { ReadTx } from "../../store/types.ts";
import { accessOf, secretsOfService } from "../../volumes/repository-access.ts";
import { VolumeView } from "../../volumes/volume-view.ts";
import { ensureMove } from "../volume-moves/begin.ts";
import { reportMove } from "../volume-moves/report.ts";
import { isBound } from "./bound.ts";
import { findJob } from "./jobs.ts";
import { homeNamed, SECRETS, secretsOf } from "./request.ts";

const RESTORE = object({
  Volumes: list(
    object({
      Name: string,
      From: string,
      ID: string,
      Time: string,
      Bytes: integer(0, Number.MAX_SAFE_INTEGER),
      Series: string,
    }),
  ),
  Node: string,
  Secrets: SECRETS,
  HomeIsOff: boolean,
  DryRun: boolean,
});
const MAX_VOLUMES = 100;

export const restoreVolumes: AnsweringAction<MoveReport> = (document) => {
  const { Volumes = [], Node, Secrets, HomeIsOff, DryRun = false } = conform(document, RESTORE, "");
  if (Volumes.length === 0 || Volumes.length > MAX_VOLUMES) {
    refuse("Volumes", `expected 1 to ${MAX_VOLUMES} volumes, each with a snapshot`);
  }
  return (tx, now, context) => {
    const snapshots = new Map<string, { readonly snapshot: MoveSnapshot }>();
    for (const [index, volume] of Volumes.entries()) {
      const { Name, From, ID: id = "", Time = "", Bytes: bytes = 0, Series = "" } = volume ?? {};
      const name = homeNamed(tx, Name);
      const source = From === undefined ? name : homeNamed(tx, From);
      if (From !== undefined && source === name) refuse("", ownSourceText(name));
      if (snapshots.has(name))
        refuse(`Volumes[${index}]`, `${show(name)}: expected each name once`);
      if (!isSnapshotId(id))
        refuse(`Volumes[${index}].ID`, `${show(id)}: expected a snapshot's whole id`);
      refuseFolder(tx, name, { source, id, series: Series });
      if (HomeIsOff !== true) refuseSilentHome(tx, name);
      const secrets = secretsOf(tx, source, Secrets);
      // A faulty secret refuses the request instead of failing the move.
      accessOf(tx, secrets, source);
      const takenMs = Math.max(0, Date.parse(Time) || now);
      const other = source !== name && { fromVolume: source };
      snapshots.set(name, { snapshot: { id, takenMs, bytes, secrets, ...other } });
    }
    const names = [...snapshots.keys()];
    if (new Set(names.map((one) => tx.get("volumeHome", one)?.nodeId ?? "")).size > 1) {
      refuse(
        "",
        `${names.join(", ")} have different homes. Restore the volumes of each home together`,
      );
    }
    const [name = ""] = names;
    const target = Node === undefined ? undefined : lookUpNode(tx, Node);
    const move = ensureMove(
      tx,
      { name, target, cause: "restore", given: snapshots, isDryRun: DryRun },
      context,
    );
    return { answer: reportMove(VolumeView.of(tx), move) };
  };
};

function refuseFolder(
  tx: ReadTx,
  name: string,
  { source, id, series }: Readonly<Record<"source" | "id" | "series", string>>,
): void {
  const folder = parseFolderName(name);
  const { slot = 1 } = findJob(tx, name) ?? {};
  const bindsFolder = (service: Service): boolean => isBound(tx, service, slot, name);
  const isBoundNow = [...tx.all("service")].some(bindsFolder);
  // A later service with the options would not wait for the restored volume, and start without it.
  const wasBound =
    source === name && isBoundSeries(series) && VolumeView.of(tx).mountersOf(name).length === 0;
  if (folder === undefined && !isBoundNow && !wasBound) return;
  const which = isBoundNow
    ? "binds a folder, which `docker volume inspect` names"
    : "bound a folder when this backup was made";
  const what = folder
    ? `${folder.path} is a folder, and Skep restores only volumes`
    : `volume ${name} ${which}, and this command can't restore a folder`;
  const { team } = secretsOfService(tx, findJob(tx, source)?.service ?? { spec: {} });
  const command = `restic -r REPOSITORY/${repositoryName(source, team)} restore ${id.slice(0, 8)} --target FOLDER`;
  const remedy = `Stop its services, run \`${command}\`, and move the result into its place`;
  refuse("", `${what}. ${remedy}`);
}

/** Nothing can stop a task on a node that is cut off, so only a person can rule out a second server. */
function refuseSilentHome(tx: ReadTx, name: string): void {
  const home = tx.get("volumeHome", name);
  const node = home && tx.get("node", home.nodeId);
  if (node?.status.state !== "down") return;
  const hostname = hostnameOf(node);
  refuse(
    "",
    `the home of volume ${name}, ${hostname}, is down. If it is only cut off, its task still runs, ` +
      `and a restore would start a second one. Make sure that ${hostname} is off, and add --home-is-off`,
    "FAILED_PRECONDITION",
  );
}
