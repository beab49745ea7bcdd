/** What `skep recover` prints before and after its work. */

import type { Address } from "../../../../shared/domain/advice.ts";
import { shownName, titleOf } from "../../../../shared/domain/volumes/folders.ts";
import type {
  MissingVolume,
  OldNode,
  Survey,
} from "../../../../shared/features/cluster-backups/recovery.ts";
import { shortSnapshotId } from "../../../../shared/features/volume-backups/backups-topic.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { escapedLine, shellWord } from "../../../../shared/util/plain-text.ts";
import { formatBytes } from "../../../../shared/util/size.ts";
import { joinLines, table } from "../../../base/output.ts";
import { formatAgo } from "../../../base/units.ts";
import { type NodePlan, twinOf, type VolumeStep, withOwnBackups } from "./plan.ts";

export interface Waiting {
  readonly volume: MissingVolume;
  readonly reason: string;
}

const NODE_COLUMNS = { Hostname: "OLD NODE", Addr: "ADDRESS", Found: "FOUND", Plan: "PLAN" };
const VOLUME_COLUMNS = {
  Name: "VOLUME",
  Node: "WAS ON",
  Age: "LAST BACKUP",
  Size: "SIZE",
  Plan: "PLAN",
};
const FOUND = {
  silent: "no answer",
  answers: "a machine answers",
  manages: "it still manages",
  lost: "declared lost",
} as const;
const PLANS = {
  restore: "restore",
  folder: "restore",
  part: "restore with the folder around it",
  "read-only": "use this machine's, if it has one",
  dump: "wait for --start",
  ask: "wait for --take",
  wait: "wait",
} as const;

const lines = (texts: readonly string[]): string => joinLines(texts.map(escapedLine));

export function namesOf(nodes: readonly OldNode[]): string {
  return nodes.map(({ Hostname }) => Hostname).join(", ");
}

function unsavedText(mounts: Survey["Unsaved"]): string {
  const each = mounts.map(({ Service, Source }) => `${Source} (${Service})`).join(", ");
  return `These mounts have no home and no backup, and no task waits for them. Put their files in place: ${each}`;
}

export function choiceText({ Name, Note, Choices = [] }: MissingVolume, now: number): string {
  const each = Choices.map(({ ID, Time, Bytes }) => {
    const choice = `${shownName(Name)}=${shortSnapshotId(ID)}`;
    const command = sh`skep recover --take ${choice}`;
    const age = Date.parse(Time) > now ? Time : formatAgo(Time, now);
    return `\`${command}\` (${age}, ${formatBytes(Bytes)})`;
  });
  return [`${Note}. Choose `, each.join(" or ")].join("");
}

export function dumpText({ Name, Path, Snapshot }: MissingVolume): string {
  const start = sh`skep recover --start ${shownName(Name)}`;
  if (Snapshot === undefined)
    return `its files come from a backup that paused no task, of which only the dump is reliable. Check them, and run \`${start}\``;
  const place = Path ?? `the folder that \`${sh`docker volume inspect ${Name}`}\` names`;
  return (
    "it is restored, but its backup paused no task, so only the dump of skep.backup.command is reliable. " +
    `Copy the dump out of ${place}, delete the database's files, run \`${start}\`, and load the dump`
  );
}

export function planText(
  survey: Survey,
  nodes: NodePlan,
  steps: readonly VolumeStep[],
  now: number,
): string {
  const { Backup, ClusterID, Services, Nodes, Unsaved } = survey;
  const head = Backup
    ? `Backup ${shortSnapshotId(Backup.ID)} of cluster ${ClusterID}, made ${formatAgo(Backup.Time, now)} by Skep ${Backup.Version}: ` +
      `${Services} ${Services === 1 ? "service" : "services"}, ${formatBytes(Backup.Bytes)} with the images.`
    : `This machine manages the recovered cluster ${ClusterID}, so its state is not restored again.`;
  const nodeRows = Nodes.map((node) => {
    const gone = nodes.replaced.includes(node) ? "this machine takes its place" : "lost";
    return {
      ...node,
      Found: FOUND[node.State],
      Plan: nodes.awaited.includes(node) ? "wait for it" : gone,
    };
  });
  const volumeRows = steps.map((step) => {
    const { Name, NodeIDs, Snapshot, IsFaulty } = step.volume;
    const twin = twinOf(step, steps);
    const place = {
      Name: shownName(Name),
      Node: namesOf(Nodes.filter(({ ID }) => NodeIDs.includes(ID))),
    };
    if (twin !== undefined)
      return { ...place, Age: "", Size: "", Plan: `use the files of ${twin}` };
    return {
      ...place,
      Age: Snapshot ? formatAgo(Snapshot.Time, now) : IsFaulty ? "can't be read" : "none",
      Size: Snapshot ? formatBytes(Snapshot.Bytes) : "",
      Plan: PLANS[step.kind],
    };
  });
  const notes = withOwnBackups(steps).flatMap(({ volume: { Name, Note, Dump } }) =>
    [
      Note,
      Dump === "saved" && "only its dump is reliable, so its tasks will wait for --start",
    ].flatMap((note) => (note ? `${titleOf(Name)}: ${note}` : [])),
  );
  const parts = [
    lines([head]),
    ...(nodeRows.length > 0 ? [table(nodeRows, NODE_COLUMNS)] : []),
    ...(volumeRows.length > 0 ? [table(volumeRows, VOLUME_COLUMNS) + lines(notes)] : []),
    ...(Unsaved.length > 0 ? [lines([unsavedText(Unsaved)])] : []),
  ];
  return `${parts.join("\n")}${Backup || steps.length > 0 ? "\n" : ""}`;
}

const lostFlags = (nodes: readonly OldNode[]): string =>
  nodes.map(({ Hostname }) => `--lost ${shellWord(Hostname)}`).join(" ");

/** Says why the state must not be restored: an old manager has a newer one. */
export function managerObstacle({ awaited }: NodePlan): string | undefined {
  const managing = awaited.find(({ State }) => State === "manages");
  const revive =
    "`docker swarm init --force-new-cluster` there brings back a cluster that has lost its quorum";
  if (managing !== undefined) {
    const problem = `${managing.Hostname} still manages this cluster at ${managing.Addr}, with a newer state than the backup`;
    return `${problem}. Nothing was changed. ${revive}`;
  }
  const doubtful = awaited.filter(({ WasManager }) => WasManager);
  if (doubtful.length === 0) return undefined;
  const all = awaited.filter(({ State }) => State === "answers");
  return (
    `the old managers may still exist, with a newer state than the backup: ${namesOf(doubtful)}. Nothing was changed. ` +
    `If one still has its data, start or unlock its skepd; ${revive}. ` +
    `If other machines have their addresses now, or their data are gone, add ${lostFlags(doubtful)}` +
    (all.length > doubtful.length ? ", and the same for each worker that is gone" : "")
  );
}

function awaitedText({ awaited }: NodePlan, addr: string, address: Address): readonly string[] {
  if (awaited.length === 0) return [];
  const answering = awaited.filter(({ State }) => State === "answers").map((one) => one.Hostname);
  return [
    "",
    "No backup of a volume was used, because these nodes may have newer data:",
    ...awaited.map(({ Hostname, WasManager }) =>
      WasManager
        ? `  ${Hostname}: run the command that \`${address("skep join-token worker")}\` prints here. Its volumes stay`
        : `  ${Hostname}: run \`skep reconnect ${addr}\` there. Its volumes stay, and its tasks keep running`,
    ),
    "Then run `skep recover` here again.",
    ...(answering.length > 0
      ? [`If they are gone for good: \`${sh`skep recover --lost ${answering}`}\``]
      : []),
  ];
}

function waitingText(waiting: readonly Waiting[]): readonly string[] {
  if (waiting.length === 0) return [];
  return [
    "",
    "The tasks of these wait:",
    ...waiting.map(({ volume: { Name, Services }, reason }) => {
      const users = Services.length === 0 ? "" : ` (used by ${Services.join(", ")})`;
      return `  ${titleOf(Name)}${users}: ${reason}`;
    }),
    "`skep recover` tries again, and takes several --take and --start at once. " +
      "To start without the data of one: `skep volume forget NAME`",
  ];
}

export function closingText(
  survey: Survey,
  nodes: NodePlan,
  labels: readonly string[],
  waiting: readonly Waiting[],
  address: Address,
): string {
  const { Self: { ID = "", Addr = "" } = {}, Nodes, Hosts, FloatingAddresses } = survey;
  const lost = Nodes.filter((node) => !nodes.awaited.includes(node));
  // A node that turns up after all may have the only copy of a volume that waits.
  const spent = lost.filter(
    (node) => !waiting.some(({ volume }) => volume.NodeIDs.includes(node.ID)),
  );
  const unlabel = sh`docker node update --label-rm ${labels} ${ID}`;
  const remove = sh`docker node rm ${spent.map((node) => node.ID)}`;
  const steps = [
    Hosts.length > 0 && `Point the names of the sites at this machine: ${Hosts.join(", ")}`,
    FloatingAddresses.length > 0 &&
      `Remove the floating addresses that this network lacks: ${FloatingAddresses.join(", ")}`,
    survey.Unsaved.length > 0 && unsavedText(survey.Unsaved),
    "Add machines: `docker swarm join-token manager`, or `worker`",
    labels.length > 0 &&
      `This machine meets the old nodes' constraints. When other nodes do: \`${unlabel}\``,
    // The recovery may run on one of the old machines.
    spent.length > 0 &&
      `Keep ${namesOf(spent)} off, or wipe them, but never this machine. Then: \`${remove}\``,
    "See how the services are: `skep status`",
  ].filter((line) => typeof line === "string");
  const isWhole = waiting.length + nodes.awaited.length === 0;
  const texts = [
    ...(isWhole ? ["", "The cluster is recovered, and no task waits for its data."] : []),
    ...awaitedText(nodes, Addr, address),
    ...waitingText(waiting),
    ...(nodes.awaited.length > 0 ? [] : ["", "Next:", ...steps.map((step) => `  ${step}`)]),
  ];
  return texts.map((text) => `${escapedLine(text)}\n`).join("");
}
