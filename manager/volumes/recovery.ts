/**
 * Chooses the data with which a waiting task goes on, and the commands that bring all of its
 * volumes together on one node. advice.ts puts that into words.
 */

import { labelOf } from "../../shared/domain/labels/label-values.ts";
import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import type {
  Node,
  Service,
  VolumeCopy,
  VolumeHome,
  VolumeMove,
} from "../../shared/domain/objects.ts";
import { nodeMeets } from "../../shared/domain/specs/constraint.ts";
import { parseFolderName, shownName } from "../../shared/domain/volumes/folders.ts";
import { isMarked, UNMARKED } from "../../shared/domain/volumes/volume-identity.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { type CommandLine, inOrder, sh } from "../../shared/util/command-line.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { awaitsSetAside, canAnswer, copiesOf, hasOtherData, isDisputed } from "./copies.ts";
import { binds, isReachable } from "./home.ts";
import { VOLUME_LABEL } from "./labels.ts";
import { type BackedUp, backupToRestore, restoreCommand } from "./last-backup.ts";
import { isLost, keeperOf, type VolumeRecords } from "./records.ts";
import { isUnderWay } from "./under-way.ts";

export type Source = { readonly name: string; readonly home: VolumeHome | undefined } & (
  | { readonly kind: "home"; readonly node: Node }
  /** The machine of a folder's home has joined again as this node, and may still have the folder. */
  | { readonly kind: "rejoined"; readonly node: Node }
  | { readonly kind: "copy"; readonly copy: VolumeCopy }
  | ({ readonly kind: "backup" } & BackedUp)
  | { readonly kind: "nothing" }
);

/**
 * True for the home's own volume, on a machine that has joined again as a new node. A clone of that
 * machine has the same identity, so the copy must have turned up after the home's node went down.
 */
export function isTheVolume(records: VolumeRecords, copy: VolumeCopy): boolean {
  const home = records.homeOf(copy.volume);
  if (home?.identity !== copy.identity || ["", UNMARKED].includes(copy.identity)) return false;
  return copy.meta.createdMs >= lastSeenMs(records, home);
}

/** Of a node that was removed, only the backups and copies that it has made still tell. */
function lastSeenMs(records: VolumeRecords, { id, nodeId }: VolumeHome): Instant {
  const node = records.nodeOf(nodeId);
  if (node !== undefined) return node.downSinceMs ?? Number.POSITIVE_INFINITY;
  const copied = copiesOf(records, id).map(({ copiedMs = 0 }) => copiedMs);
  return Math.max(records.backupOf(id)?.last?.takenMs ?? 0, ...copied);
}

function hasEveryWrite(records: VolumeRecords, copy: VolumeCopy): boolean {
  return copy.isInUse || isTheVolume(records, copy);
}

/**
 * True for a namesake that Skep did not make, while other copies are disputed. Beside a restored
 * home, it would be disputed too if it had the writes that followed the cluster's backup.
 */
function isBystander(records: VolumeRecords, copy: VolumeCopy): boolean {
  const isForeign = copy.role === "other" && !isMarked(copy.identity);
  const isOpen = records.homeOf(copy.volume)?.isRestored === true;
  return isForeign && isOpen && !copy.isDisputed && isDisputed(records, copy.volume);
}

/** The copy has every write of its volume up to this time. Without a measurement it is a guess. */
export function dataTimeOf(records: VolumeRecords, copy: VolumeCopy): Instant {
  if (hasEveryWrite(records, copy)) return Number.MAX_SAFE_INTEGER;
  const writtenMs = copy.size?.lastWriteMs ?? copy.copiedMs ?? copy.meta.createdMs;
  if (isBystander(records, copy)) return Math.min(writtenMs, records.restored?.backupMs ?? 0);
  return Math.max(writtenMs, copy.holder === undefined ? 0 : (copy.copiedMs ?? 0));
}

/** Newest first. Of two equal copies, the one that still has the volume's name comes first. */
export function copiesWithData(records: VolumeRecords, name: string): readonly VolumeCopy[] {
  const rank = ({ role }: VolumeCopy): number => Number(role !== "other");
  return copiesOf(records, name)
    .filter(({ isTorn, fate }) => !isTorn && fate !== "delete")
    .filter((copy) => copy.size?.files !== 0 || copy.isInUse || isTheVolume(records, copy))
    .sort((a, b) => dataTimeOf(records, b) - dataTimeOf(records, a) || rank(a) - rank(b));
}

export function isUsable(records: VolumeRecords, copy: VolumeCopy): boolean {
  return canAnswer(records.nodeOf(copy.nodeId)) && !awaitsSetAside(copy);
}

/** The copies that may be the volume's newest or be empty, until their nodes have measured them. */
export function unmeasuredCopies(records: VolumeRecords, name: string): readonly VolumeCopy[] {
  const usable = copiesWithData(records, name).filter((copy) => isUsable(records, copy));
  if (usable.some((copy) => hasEveryWrite(records, copy))) return [];
  const recorded = records.recordedCopiesOf(name);
  return usable.filter(
    (copy) => recorded.includes(copy) && (copy.size ?? copy.copiedMs) === undefined,
  );
}

/** In a dispute, `skep volume use` with the home also takes the one copy that a move left there. */
function nodeWithData(records: VolumeRecords, home: VolumeHome): Node | undefined {
  const node = keeperOf(records, home);
  if (home.fault === undefined) return node;
  const [left, second] = copiesOf(records, home.id).filter(({ nodeId }) => nodeId === node?.id);
  const isWhole = left?.role === "old" && second === undefined && isUsable(records, left);
  return isWhole && isDisputed(records, home.id) ? node : undefined;
}

/** Returns the ready node that has the name of a folder's lost home. No node lists its folders. */
export function rejoinedAs(records: VolumeRecords, home: VolumeHome): Node | undefined {
  if (!parseFolderName(home.id) || keeperOf(records, home) !== undefined) return undefined;
  // After a recovery, that name most likely belongs to a replacement with an empty disk.
  if (records.awaited.has(home.id)) return undefined;
  return [...records.nodes()].find((node) => canAnswer(node) && hostnameOf(node) === home.hostname);
}

/**
 * Returns what the volume's task could go on with, newest first: at most one source of each kind.
 * The list is empty for a volume that no task has used yet.
 */
export function sourcesOf(
  records: VolumeRecords,
  name: string,
  given: VolumeHome | undefined,
): readonly Source[] {
  const home = binds(given) ? given : undefined;
  const node = home && nodeWithData(records, home);
  const atHome: Source[] = node ? [{ kind: "home", name, home, node }] : [];
  if ((node !== undefined || home === undefined) && !isDisputed(records, name)) return atHome;
  // A restored home is known to have the writes up to the cluster's backup.
  const homeMs = node ? (records.restored?.backupMs ?? 0) : Number.NEGATIVE_INFINITY;
  const copy = copiesWithData(records, name).find(
    (one) => isUsable(records, one) && (node === undefined || one.isDisputed),
  );
  const saved = home && backupToRestore(records, home);
  const savedMs = saved?.last?.takenMs ?? 0;
  const ofCopy: Source[] = copy ? [{ kind: "copy", name, home, copy }] : [];
  const ofBackup: Source[] = saved && savedMs > homeMs ? [{ kind: "backup", name, ...saved }] : [];
  const isBackupNewer = copy !== undefined && savedMs > dataTimeOf(records, copy);
  const rejoined = home && rejoinedAs(records, home);
  return [
    ...(rejoined ? [{ kind: "rejoined", name, home, node: rejoined } as const] : []),
    ...(isBackupNewer ? [...ofBackup, ...ofCopy] : [...ofCopy, ...ofBackup]),
    ...atHome,
    { kind: "nothing", name, home },
  ];
}

/**
 * A node chooses its hostname, and people paste the command. A machine that has joined again has
 * two nodes of one name.
 */
export function nodeWord(records: VolumeRecords, node: Node): string {
  const hostname = hostnameOf(node);
  const isShared = [...records.nodes()].some(
    (other) => other.id !== node.id && hostnameOf(other) === hostname,
  );
  return !isShared && /^\w[\w.-]*$/.test(hostname) ? hostname : node.id;
}

/** True for a move that will give its volumes a sound home, whatever has become of the old one. */
export function bringsData(records: VolumeRecords, move: VolumeMove): boolean {
  const needsNoSource = move.step === "adopting" || move.volumes.some(hasOtherData);
  return isUnderWay(move) && needsNoSource && isReachable(records.nodeOf(move.targetId));
}

/** Follows the volumes from node to node while the commands are collected. */
class Script {
  readonly commands: CommandLine[] = [];
  /** The nodes that must take tasks. */
  readonly targets = new Set<Node>();
  /** Where each volume that has its data will be after the commands so far. */
  readonly places = new Map<string, Node>();
  readonly #records: VolumeRecords;

  constructor(records: VolumeRecords) {
    this.#records = records;
  }

  /** A command that takes volumes away from a node that is up takes the task's others along. */
  add(command: CommandLine, from: NodeId | undefined, names: readonly string[], to?: Node): void {
    this.commands.push(command);
    if (to === undefined) return;
    this.targets.add(to);
    for (const [name, { id }] of this.places) if (id === from) this.places.set(name, to);
    for (const name of names) this.places.set(name, to);
  }

  word(node: Node): string {
    return nodeWord(this.#records, node);
  }
}

/** Returns the commands after which one node has these data, and takes their task. */
export function commandsFor(
  records: VolumeRecords,
  sources: readonly Source[],
): readonly CommandLine[] {
  const script = new Script(records);
  const atHome = sources.filter((one) => one.kind === "home");
  for (const { name, node } of atHome) script.places.set(name, node);
  const kept = atHome.filter(({ name }) => isDisputed(records, name));
  for (const [node, group] of Map.groupBy(kept, (one) => one.node))
    script.add(sh`skep volume use ${namesIn(group)} ${script.word(node)}`, node.id, []);
  const rejoined = sources.filter((one) => one.kind === "rejoined");
  for (const [node, group] of Map.groupBy(rejoined, (one) => one.node)) {
    const paths = [...new Set(namesIn(group).map(shownName))];
    script.add(sh`skep volume use ${paths} ${script.word(node)}`, undefined, [], node);
  }
  // Skep moves no folder, and no volume from a node that is down.
  const pinned = [...atHome, ...rejoined].find(
    ({ name, home, node }) => parseFolderName(name) !== undefined || home?.nodeId !== node.id,
  )?.node;
  useCopies(records, script, sources);
  const target = restoreBackups(records, script, sources, pinned);
  const empty = namesIn(sources.filter(({ kind }) => kind === "nothing"));
  if (empty.length > 0) script.commands.push(forgetCommand(empty));
  for (const [name, node] of script.places) {
    if (target === undefined || node.id === target.id || parseFolderName(name)) continue;
    script.add(sh`skep volume move ${name} ${script.word(target)}`, node.id, [name], target);
  }
  // A node is often drained because its volumes have moved away.
  const idle = [...new Set([...script.targets, target])].filter(
    (node): node is Node => node !== undefined && node.spec.Availability !== "active",
  );
  // A move's id is right also when that move has failed meanwhile.
  const moves = sources.flatMap(({ name }) => records.movesOf(name).filter(isUnderWay));
  const inSwarm = sources.flatMap((one) => (one.kind === "copy" && one.copy.swarmService) || []);
  const changing = sources.filter(
    ({ kind, name }) => kind === "rejoined" || (kind !== "home" && !parseFolderName(name)),
  );
  const services = changing.length === 0 ? [] : servicesOfAll(records, namesIn(sources));
  const lifts = liftsOf(records, services, target);
  // Once a node takes it, a service that fails over would start there before its data arrive.
  const hasData = changing.some(({ kind }) => kind !== "nothing");
  const held = services.filter(
    (one) => hasData && !records.waits(one.spec) && (lifts.has(one) || idle.length > 0),
  );
  const prepare = (one: Service): CommandLine | never[] => {
    const label = held.includes(one) ? "home" : undefined;
    return lifts.has(one) || label ? updateCommand(one, lifts.get(one), label) : [];
  };
  return [
    ...[...new Set(moves)].map(({ id }) => sh`skep volume move --cancel ${id}`),
    ...services.flatMap(prepare),
    ...idle.map((node) => sh`skep node update --availability active ${script.word(node)}`),
    ...script.commands,
    ...held.map((one) => updateCommand(one, [], labelOf(one.spec, VOLUME_LABEL) ?? null)),
    ...[...new Set(inSwarm)].map((service) => sh`skep migrate back ${service}`),
  ];
}

/** Returns the command line after which the task of these volumes starts without their data. */
export function emptyStartOf(records: VolumeRecords, names: readonly string[]): CommandLine {
  const lost = names.filter((name) => {
    const home = records.homeOf(name);
    return binds(home) && !parseFolderName(name) && isLost(records, home);
  });
  return inOrder([...liftCommands(records, lost, undefined), forgetCommand(names)]);
}

/** Returns the updates that let the services of these volumes run on the target. */
export function liftCommands(
  records: VolumeRecords,
  names: readonly string[],
  target: Node | undefined,
): readonly CommandLine[] {
  const lifts = liftsOf(records, servicesOfAll(records, names), target);
  return Array.from(lifts, ([service, constraints]) => updateCommand(service, constraints));
}

function forgetCommand(names: readonly string[]): CommandLine {
  return sh`skep volume forget ${[...new Set(names.map(shownName))]}`;
}

/**
 * Not `docker`, which reaches the Docker Swarm during a migration.
 *
 * @param label the new value of the label `skep.volume`, or null to remove that
 */
function updateCommand(
  { id, spec }: Service,
  lifted: readonly string[] = [],
  label?: string | null,
): CommandLine {
  const { name } = VOLUME_LABEL;
  const [added, removed] = [label ? [`${name}=${label}`] : [], label === null ? [name] : []];
  return sh`skep service update --detach --constraint-rm ${lifted} --label-add ${added} --label-rm ${removed} ${spec.Name ?? id}`;
}

function servicesOfAll(records: VolumeRecords, names: readonly string[]): readonly Service[] {
  return [...new Set(names.flatMap((name) => records.servicesOf(name)))];
}

/**
 * A service is often pinned to the node that has died. Returns the constraints that keep the
 * services from the target, or, where Skep chooses the node, from the one that fails the fewest.
 */
function liftsOf(
  records: VolumeRecords,
  services: readonly Service[],
  target: Node | undefined,
): ReadonlyMap<Service, readonly string[]> {
  const constraints = services.flatMap((service) =>
    (service.spec.TaskTemplate?.Placement?.Constraints ?? []).map((text) => ({ service, text })),
  );
  if (constraints.length === 0) return new Map();
  const takesTasks = (node: Node): boolean =>
    node.status.state === "ready" && node.spec.Availability === "active";
  const nodes = target === undefined ? [...records.nodes()].filter(takesTasks) : [target];
  const [unmet = []] = nodes
    .map((node) => constraints.filter(({ text }) => !nodeMeets([text], node)))
    .sort((a, b) => a.length - b.length);
  return new Map(
    [...Map.groupBy(unmet, ({ service }) => service)].map(([service, own]) => [
      service,
      own.map(({ text }) => text),
    ]),
  );
}

function namesIn(sources: readonly Source[]): readonly string[] {
  return sources.map(({ name }) => name);
}

/** One command takes the copies on one node, of volumes that have the same home. */
function useCopies(records: VolumeRecords, script: Script, sources: readonly Source[]): void {
  const all = sources.filter((one) => one.kind === "copy");
  for (const group of Map.groupBy(
    all,
    ({ home, copy }) => `${home?.nodeId} ${copy.nodeId}`,
  ).values()) {
    const [first] = group;
    const node = first && records.nodeOf(first.copy.nodeId);
    if (node === undefined) continue;
    const ids = group.flatMap(({ copy }) => (copy.role === "other" ? [] : copy.id));
    const command = sh`skep volume use ${namesIn(group)} ${script.word(node)} --copy ${ids}`;
    script.add(command, first?.home?.nodeId, namesIn(group), node);
  }
}

/** Returns the node on which the task will run; undefined if Skep chooses it. */
function restoreBackups(
  records: VolumeRecords,
  script: Script,
  sources: readonly Source[],
  pinned: Node | undefined,
): Node | undefined {
  const all = sources.filter((one) => one.kind === "backup");
  const target =
    pinned ??
    [...script.targets].at(-1) ??
    [...script.places.values()][0] ??
    all.map(({ home }) => keeperOf(records, home)).find((node) => node !== undefined);
  for (const [homeId, group] of Map.groupBy(all, ({ home }) => home.nodeId)) {
    const isAway = target !== undefined && target.id !== homeId;
    const where = isAway ? script.word(target) : undefined;
    const command = restoreCommand(group, records.nodeOf(homeId), where);
    if (command !== undefined) script.add(command, homeId, namesIn(group), target);
  }
  return target;
}
