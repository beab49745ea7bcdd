/** Decides what `skep recover` does with the nodes and volumes of a survey. Pure. */
import { isAtOrIn, parseFolderName } from "../../../../shared/domain/volumes/folders.ts";
import type {
  MissingVolume,
  OldNode,
  Survey,
} from "../../../../shared/features/cluster-backups/recovery.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../../../base/exit.ts";

/** Each holds host names or ids. */
export interface NodeChoices {
  readonly lost?: readonly string[];
  readonly alive?: readonly string[];
  readonly only?: readonly string[];
}

export interface NodePlan {
  /** These may still exist. No backup of a volume is used until they have reported. */
  readonly awaited: readonly OldNode[];
  /** The user is about to declare these off for good. */
  readonly losing: readonly OldNode[];
  /** This machine takes their place. */
  readonly replaced: readonly OldNode[];
}

function isNamed({ ID, Hostname }: OldNode, names: readonly string[] = []): boolean {
  return names.some((name) => name === ID || name.toLowerCase() === Hostname.toLowerCase());
}

/** A mistyped --alive would declare the node lost. */
export function checkChoices({ Nodes, Backup }: Survey, choices: NodeChoices): void {
  for (const option of ["lost", "alive", "only"] as const) {
    const unknown = choices[option]?.find((name) => !Nodes.some((node) => isNamed(node, [name])));
    // In a later run, the node may have come back or have been removed.
    if (unknown === undefined || (Backup === undefined && option === "lost")) continue;
    const names = Nodes.map(({ Hostname }) => Hostname).join(", ");
    const expected =
      names === "" ? "no node is missing" : `expected one of the missing nodes: ${names}`;
    throw new CliError(
      EXIT.usage,
      escapedLine(`--${option}: invalid value "${unknown}": ${expected}`),
    );
  }
  const both = Nodes.find((node) => isNamed(node, choices.lost) && isNamed(node, choices.alive));
  if (both !== undefined)
    throw new CliError(EXIT.usage, escapedLine(`--lost and --alive both name ${both.Hostname}`));
}

export function planNodes(nodes: readonly OldNode[], { lost, alive, only }: NodeChoices): NodePlan {
  const mayExist = (node: OldNode): boolean =>
    node.State === "manages" ||
    (node.State !== "lost" && isNamed(node, alive)) ||
    (node.State === "answers" && !isNamed(node, lost));
  const gone = nodes.filter((node) => !mayExist(node));
  return {
    awaited: nodes.filter(mayExist),
    losing: gone.filter(({ State }) => State !== "lost"),
    replaced: gone.filter((node) => only === undefined || isNamed(node, only)),
  };
}

export type VolumeStep = { readonly volume: MissingVolume } & (
  | { readonly kind: "restore" }
  /** `without` are the folders inside that have backups of their own. */
  | { readonly kind: "folder"; readonly without: readonly string[]; readonly inside?: string }
  /** The backup of the folder `inside` has this one too. */
  | { readonly kind: "part"; readonly inside: string }
  /** Its services only read it, so whatever this machine has at its path will do. */
  | { readonly kind: "read-only" }
  /** It is restored, and waits for a person to deal with its dump. */
  | { readonly kind: "dump" }
  /** A person must name its snapshot. */
  | { readonly kind: "ask" }
  | { readonly kind: "wait"; readonly reason: string }
);

/** True if `--take` names a snapshot for the volume. */
type IsTaken = (volume: MissingVolume) => boolean;

interface NodeFacts {
  /** A node that may still exist, preferably one that had the volume. */
  readonly rival: OldNode | undefined;
  /** True if this machine replaces none of the nodes that had the volume. */
  readonly isForOtherMachine: boolean;
}

/** A twin is another service's folder at the same path of the same node. */
interface FolderFacts {
  /** True if `--take` names a twin that comes first, so this folder's own backups don't matter. */
  readonly yieldsToTwin: boolean;
  /** A twin that needs a choice of a snapshot, which `--take` has not made. */
  readonly doubtedTwin: MissingVolume | undefined;
  /** The names of this folder and its twins for which `--take` has found a snapshot. */
  readonly taken: readonly string[];
  /** The name of the first twin, or else the nearest outer folder, that is restored before it. */
  readonly inside: string | undefined;
  /** The paths at or below it that have backups of their own. */
  readonly without: readonly string[];
}

export function planVolumes(
  { Volumes, Nodes }: Pick<Survey, "Volumes" | "Nodes">,
  nodePlan: NodePlan,
  isTaken: IsTaken = () => false,
): readonly VolumeStep[] {
  const sorted = inRestoreOrder(Volumes, isTaken);
  return sorted.map((volume) =>
    decideStep(volume, nodeFacts(volume, Nodes, nodePlan), folderFacts(volume, sorted, isTaken)),
  );
}

/**
 * Takes the first row that applies. E and F don't apply to a folder that yields to a twin.
 *
 * |   | the volume or folder                               | step                |
 * |---|----------------------------------------------------|---------------------|
 * | A | is restored, but only its dump is reliable         | `dump`              |
 * | B | is being restored                                  | `restore`           |
 * | C | may have newer data on a node that still exists    | `wait`              |
 * | D | was on nodes that this machine does not replace    | `wait`              |
 * | E | has several snapshots to choose from               | `ask`               |
 * | F | has a faulty repository                            | `wait`              |
 * | G | has a twin that needs a choice                     | `wait`              |
 * | H | and its twins get several snapshots from `--take`  | `wait`              |
 * | I | has a snapshot                                     | `restore`, `folder` |
 * | J | is in the backup of another folder                 | `part`              |
 * | K | is only read                                       | `read-only`         |
 * | L | is anything else                                   | `wait`              |
 */
function decideStep(
  volume: MissingVolume,
  { rival, isForOtherMachine }: NodeFacts,
  { yieldsToTwin, doubtedTwin, taken, inside, without }: FolderFacts,
): VolumeStep {
  const wait = (reason: string): VolumeStep => ({ volume, kind: "wait", reason });
  if (volume.Dump === "restored") return { volume, kind: "dump" };
  if (volume.Move !== undefined) return { volume, kind: "restore" };
  if (rival !== undefined) return wait(`${rival.Hostname} may have newer data than any backup`);
  if (isForOtherMachine) return wait("--only leaves it to another machine");
  if (needsChoice(volume) && !yieldsToTwin) return { volume, kind: "ask" };
  if (volume.IsFaulty && !yieldsToTwin) return wait(volume.Note ?? "");
  if (doubtedTwin !== undefined)
    return wait(`${doubtedTwin.Name} has the same path, and needs your choice of a snapshot`);
  if (taken.length > 1) {
    const names = taken.join(" and ");
    return wait(`--take names snapshots of ${names}, which are one folder. Name only one`);
  }
  if (volume.Snapshot !== undefined) {
    if (volume.Path === undefined) return { volume, kind: "restore" };
    return { volume, kind: "folder", without, ...(inside !== undefined && { inside }) };
  }
  if (inside !== undefined) return { volume, kind: "part", inside };
  if (parseFolderName(volume.Name)?.writes === false) return { volume, kind: "read-only" };
  return wait(["it has no backup", volume.Note].filter(Boolean).join(": "));
}

/**
 * Outer folders come before inner ones, and volumes last. Of twins, only the first is restored: the
 * one whose snapshot a person has named, or else the one with the newest.
 */
function inRestoreOrder(
  volumes: readonly MissingVolume[],
  isTaken: IsTaken,
): readonly MissingVolume[] {
  const lengthOf = ({ Path }: MissingVolume): number => Path?.length ?? Number.MAX_SAFE_INTEGER;
  const timeOf = ({ Snapshot }: MissingVolume): number => Date.parse(Snapshot?.Time ?? "") || 0;
  const byChoice = (a: MissingVolume, b: MissingVolume): number =>
    Number(isTaken(b)) - Number(isTaken(a)) || timeOf(b) - timeOf(a);
  return volumes.toSorted((a, b) => lengthOf(a) - lengthOf(b) || (a.Path ? byChoice(a, b) : 0));
}

function nodeFacts(
  { NodeIDs }: MissingVolume,
  nodes: readonly OldNode[],
  { awaited, replaced }: NodePlan,
): NodeFacts {
  const hadVolume = ({ ID }: OldNode): boolean => NodeIDs.includes(ID);
  return {
    rival: awaited.find(hadVolume) ?? awaited[0],
    isForOtherMachine: nodes.some(hadVolume) && !replaced.some(hadVolume),
  };
}

function folderFacts(
  volume: MissingVolume,
  sorted: readonly MissingVolume[],
  isTaken: IsTaken,
): FolderFacts {
  const isTwin = (other: MissingVolume): boolean =>
    other.Path === volume.Path && contains(other, volume);
  const twins = sorted.filter(isTwin);
  const earlier = sorted.slice(0, sorted.indexOf(volume));
  const outer = earlier.filter((other) => hasBackups(other) && contains(other, volume));
  const inner = sorted.filter((other) => hasBackups(other) && contains(volume, other));
  const taken = [volume, ...twins].filter(isTaken);
  return {
    yieldsToTwin: earlier.filter(isTwin).some(isTaken),
    doubtedTwin: taken.length === 0 ? twins.find(needsChoice) : undefined,
    taken: taken.filter(({ Snapshot }) => Snapshot !== undefined).map(({ Name }) => Name),
    inside: (outer.find(isTwin) ?? outer.at(-1))?.Name,
    without: inner.flatMap(({ Path }) => Path ?? []),
  };
}

function needsChoice({ Choices = [] }: MissingVolume): boolean {
  return Choices.length > 0;
}

function hasBackups({ Snapshot, Choices, IsFaulty }: MissingVolume): boolean {
  return (Snapshot ?? Choices ?? IsFaulty) !== undefined;
}

function contains(outer: MissingVolume, inner: MissingVolume): boolean {
  if (outer === inner || outer.Path === undefined || inner.Path === undefined) return false;
  return isAtOrIn(inner.Path, outer.Path) && inner.NodeIDs.some((id) => outer.NodeIDs.includes(id));
}

/** Names the other folder at the same path whose backup is restored in place of this one's. */
export function twinOf(step: VolumeStep, all: readonly VolumeStep[]): string | undefined {
  const inside = "inside" in step ? step.inside : undefined;
  const outer = all.find(({ volume }) => volume.Name === inside)?.volume;
  return outer?.Path === step.volume.Path ? inside : undefined;
}

/** Leaves out the twins. `--take PATH=ID` names a snapshot that their repositories can't have. */
export function withOwnBackups(steps: readonly VolumeStep[]): readonly VolumeStep[] {
  return steps.filter((step) => twinOf(step, steps) === undefined);
}

/** Names the other folder whose backup brings this one's files: one around it, or at the same path. */
export function sourceOf(step: VolumeStep, all: readonly VolumeStep[]): string | undefined {
  return step.kind === "part" ? step.inside : twinOf(step, all);
}
