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

/**
 * Outer folders come before inner ones. Of those with one path, only the first is restored: the one
 * whose snapshot a person has named, or else the one with the newest.
 */
export function planVolumes(
  { Volumes, Nodes }: Pick<Survey, "Volumes" | "Nodes">,
  { awaited, replaced }: NodePlan,
  isTaken: (volume: MissingVolume) => boolean = () => false,
): readonly VolumeStep[] {
  const timeOf = ({ Snapshot }: MissingVolume): number => Date.parse(Snapshot?.Time ?? "") || 0;
  const byChoice = (a: MissingVolume, b: MissingVolume): number =>
    Number(isTaken(b)) - Number(isTaken(a)) || timeOf(b) - timeOf(a);
  const sorted = Volumes.toSorted(
    (a, b) => (a.Path?.length ?? 1e6) - (b.Path?.length ?? 1e6) || (a.Path ? byChoice(a, b) : 0),
  );
  const hasBackups = ({ Snapshot, Choices, IsFaulty }: MissingVolume): boolean =>
    (Snapshot ?? Choices ?? IsFaulty) !== undefined;
  const holds = (outer: MissingVolume, inner: MissingVolume): boolean =>
    outer !== inner &&
    outer.Path !== undefined &&
    inner.Path !== undefined &&
    isAtOrIn(inner.Path, outer.Path) &&
    inner.NodeIDs.some((id) => outer.NodeIDs.includes(id));
  return sorted.map((volume, at): VolumeStep => {
    const wait = (reason: string): VolumeStep => ({ volume, kind: "wait", reason });
    if (volume.Dump === "restored") return { volume, kind: "dump" };
    if (volume.Move !== undefined) return { volume, kind: "restore" };
    const had = Nodes.filter(({ ID }) => volume.NodeIDs.includes(ID));
    const rival = awaited.find((node) => had.includes(node)) ?? awaited[0];
    if (rival !== undefined) return wait(`${rival.Hostname} may have newer data than any backup`);
    if (had.length > 0 && !had.some((node) => replaced.includes(node)))
      return wait("--only leaves it to another machine");
    const twins = sorted.filter((one) => one.Path === volume.Path && holds(one, volume));
    const isChosen = twins.some((one) => isTaken(one) && sorted.indexOf(one) < at);
    if (!isChosen && volume.Choices?.length) return { volume, kind: "ask" };
    if (!isChosen && volume.IsFaulty) return wait(volume.Note ?? "");
    const doubted = twins.find(({ Choices }) => Choices?.length);
    if (doubted !== undefined && !isChosen && !isTaken(volume))
      return wait(`${doubted.Name} has the same path, and needs your choice of a snapshot`);
    const named = [volume, ...twins].filter((one) => isTaken(one) && one.Snapshot !== undefined);
    if (named.length > 1) {
      const names = named.map(({ Name }) => Name).join(" and ");
      return wait(`--take names snapshots of ${names}, which are one folder. Name only one`);
    }
    const around = sorted.slice(0, at).filter((other) => hasBackups(other) && holds(other, volume));
    const inside = (around.find((one) => twins.includes(one)) ?? around.at(-1))?.Name;
    if (volume.Snapshot !== undefined && volume.Path === undefined)
      return { volume, kind: "restore" };
    if (volume.Snapshot !== undefined) {
      const without = sorted.flatMap(
        (one) => (hasBackups(one) && holds(volume, one) && one.Path) || [],
      );
      return { volume, kind: "folder", without, ...(inside !== undefined && { inside }) };
    }
    if (inside !== undefined) return { volume, kind: "part", inside };
    if (parseFolderName(volume.Name)?.writes === false) return { volume, kind: "read-only" };
    return wait(["it has no backup", volume.Note].filter(Boolean).join(": "));
  });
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
