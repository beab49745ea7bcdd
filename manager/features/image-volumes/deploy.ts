/** Gives a service of `skep up` or `skep stack deploy` its lasting mounts. */

import type { SeenVolumes } from "../../../shared/domain/api/stack.ts";
import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import type { Mount, ServiceSpec } from "../../../shared/domain/spec.ts";
import { isSameSpec, keepUnchanged } from "../../../shared/domain/specs/same-spec.ts";
import { isWanted } from "../../../shared/domain/task-state.ts";
import {
  covers,
  DISCARD_ADVICE,
  firstNameOf,
  IMAGE_VOLUMES_LABEL,
  isEngineName,
  isLasting,
  isScratch,
  keepsImageVolumes,
  originOf,
  unnamedAmong,
} from "../../../shared/domain/volumes/image-volumes.ts";
import {
  isUnnamed,
  mountsOf,
  targetOf,
  withMounts,
} from "../../../shared/domain/volumes/kept-mounts.ts";
import { lastingName } from "../../../shared/node/lasting-name.ts";
import { cached } from "../../../shared/util/cached.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { refuse } from "../../../shared/util/document.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import { adoptVolumes, specOfTask } from "../../image-volumes/adopt.ts";
import { compareSpecs } from "../../orchestrator/dirty.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import type { ViewReader } from "../../topics/duty-views.ts";
import { hasRun } from "../../volumes/home.ts";
import {
  asLasting,
  inFirstSlot,
  isPlaceholder,
  mountAt,
  usualNameOf,
  withLastingMount,
  withLastingMounts,
} from "../../volumes/lasting-mounts.ts";
import { type Look, lookInto } from "../../volumes/mounts/looks.ts";
import { hasFollowingVolumes, hasOneWriter, waitsForHome } from "../../volumes/policy.ts";
import { decideOpenPaths } from "./open-paths.ts";

export interface Keeping {
  /** Has the lasting mounts of `stored`, unless they are renewed. */
  readonly spec: ServiceSpec;
  readonly stored: Service | undefined;
  readonly seen: SeenVolumes;
  /** The anonymous volumes that hold no data. A new task gets new ones. */
  readonly unused: ReadonlySet<string>;
  /** Makes the names of the volumes new. Set for `--renew-anon-volumes`. */
  readonly renewal: string | undefined;
}

export interface Kept {
  readonly spec: ServiceSpec;
  /** An adoption has written another version of it. */
  readonly stored: Service | undefined;
  readonly notices: readonly string[];
}

/** Has the nodes look at the anonymous volumes of all these containers at once. */
export function unusedVolumes(
  tx: ReadTx,
  views: ViewReader,
  seen: Iterable<SeenVolumes>,
): ReadonlySet<string> {
  const looks = [...seen].flatMap(({ Container }): readonly Look[] => {
    const task = Container && tx.get("task", Container.TaskID as TaskId);
    if (!Container || !task) return [];
    const names = Object.values(unnamedAmong(specOfTask(tx, task) ?? {}, Container.Volumes));
    return names.map((storage) => ({ nodeId: task.nodeId, order: { storage, subpath: "" } }));
  });
  const unused = looks.filter((look) => lookInto(views, look).kind === "none");
  return new Set(unused.map(({ order }) => order.storage));
}

/** Adopts what the container has, then names the file's anonymous volumes, then the open paths. */
export function keepVolumes(tx: WriteTx, keeping: Keeping): Kept {
  const { stored: before, renewal } = keeping;
  const keeps = keepsImageVolumes(keeping.spec);
  const adopts = keeps && before !== undefined && renewal === undefined;
  const stored = adopts ? adopted(tx, before, keeping) : before;
  const given = stored === before ? keeping.spec : withLastingMounts(keeping.spec, stored?.spec);
  const named = withMounts(
    given,
    mountsOf(given).map((mount) => namedMount(tx, keeping, mount)),
  );
  const spec = withOpenPaths(tx, keeping, named, stored);
  const isAdded = (mount: Mount): boolean =>
    isLasting(mount) && !mountAt(lastingMountsOf(before), targetOf(mount));
  return { spec, stored, notices: keeps ? noticesOf(spec, mountsOf(spec).filter(isAdded)) : [] };
}

function lastingMountsOf(service: Service | undefined): readonly Mount[] {
  return mountsOf(service?.spec ?? {}).filter(isLasting);
}

/** In this order: a renewed name, the service's present one, a removed service's, the usual one. */
function volumeNameAt(tx: ReadTx, { spec, stored, renewal }: Keeping, path: string): string {
  if (renewal !== undefined) return lastingName(spec.Name ?? "", path, `${renewal}_1`);
  const present = mountAt(lastingMountsOf(stored), path);
  if (present !== undefined) return firstNameOf(present);
  const usual = usualNameOf(spec, path);
  return tx.get("lastingVolume", usual)?.name ?? usual;
}

/** Turns an anonymous volume of the file into a lasting mount. Other mounts stay as they are. */
function namedMount(tx: ReadTx, keeping: Keeping, mount: Mount): Mount {
  const { spec, stored, renewal } = keeping;
  if (!isPlaceholder(spec, mount)) return mount;
  // A mark would replace the task of a mount that an earlier release has made.
  const isStoredUnmarked = mountsOf(stored?.spec ?? {}).some(
    (old) => old.Source === mount.Source && !isLasting(old),
  );
  if (isStoredUnmarked && renewal === undefined) return mount;
  const name = volumeNameAt(tx, keeping, targetOf(mount));
  if (!keepsImageVolumes(spec) && name === firstNameOf(mount)) return mount;
  return asLasting(spec, mount, inEachSlot(mount, name), "file");
}

/** @param stored the service after its adoption */
function withOpenPaths(
  tx: ReadTx,
  keeping: Keeping,
  spec: ServiceSpec,
  stored: Service | undefined,
): ServiceSpec {
  // A scratch volume that a removed service has kept stays kept.
  const kept = stored === undefined ? inheritedPaths(tx, spec) : [];
  const open = openPaths(spec, declaredPaths(tx, keeping), kept).filter(
    (path) => !staysAnonymous(keeping, path),
  );
  if (open.length === 0) return spec;
  const verdict = decideOpenPaths({
    keeps: keepsImageVolumes(spec),
    renews: keeping.renewal !== undefined,
    exists: stored !== undefined,
    getsNewTask: getsNewTask(tx, stored, spec),
  });
  if (verdict === "leave") return spec;
  if (verdict === "restart") return restarted(spec);
  return open.reduce((named, path) => {
    const name = volumeNameAt(tx, keeping, path);
    return withLastingMount(named, path, isInOtherSlot(tx, stored) ? name : inFirstSlot(name));
  }, spec);
}

/** The node reports an image's volume when it first holds data, even if that is at the task's end. */
function staysAnonymous({ spec, seen, unused, renewal }: Keeping, path: string): boolean {
  const isUnused = unused.has(seen.Container?.Volumes[path] ?? "");
  return isUnused && renewal === undefined && mountAt(mountsOf(spec), path) === undefined;
}

/** An image that no node could read is taken to have the `VOLUME` paths that the service last had. */
function declaredPaths(tx: ReadTx, { spec, stored, seen }: Keeping): readonly string[] {
  if (seen.Paths !== undefined) return seen.Paths;
  if (stored !== undefined)
    return mountsOf(stored.spec)
      .filter((mount) => originOf(mount) === "image")
      .map(targetOf);
  return inheritedPaths(tx, spec);
}

function inheritedPaths(tx: ReadTx, spec: ServiceSpec): readonly string[] {
  return tx
    .by("mountRecord", "service", spec.Name ?? "")
    .filter(({ state, origin }) => state === "kept" && origin === "image")
    .map(({ target }) => target);
}

/** True after a scaling down that has removed the first slot, because its task did not run. */
function isInOtherSlot(tx: ReadTx, stored: Service | undefined): boolean {
  const tasks = stored === undefined ? [] : tx.by("task", "service", stored.id);
  const slots = tasks.filter((task) => task.desiredState !== "remove").map(({ slot }) => slot);
  return slots.length > 0 && !slots.includes(1);
}

/** The paths at which the engine would make an anonymous volume, without the scratch ones. */
function openPaths(
  spec: ServiceSpec,
  declared: readonly string[],
  kept: readonly string[] = [],
): readonly string[] {
  const ofImage = declared.filter((path) => kept.includes(path) || !isScratch(spec, path));
  const unnamed = mountsOf(spec).filter(isUnnamed).map(targetOf);
  return [...new Set([...ofImage, ...unnamed])].filter((path) => !covers(spec, path));
}

/** A path that the file lists as an anonymous volume keeps the data that the container has there. */
function adopted(tx: WriteTx, stored: Service, keeping: Keeping): Service {
  const { spec, seen } = keeping;
  const named = mountsOf(spec).filter((mount) => !isPlaceholder(spec, mount));
  const wanted = withMounts(spec, named);
  // The task of an unchanged service keeps its volumes, so the next deploy may adopt them.
  const keepsTask = isSameSpec(stored.spec, spec) && !stored.hasUncheckedVolumes;
  const open = keepsTask ? [] : openPaths(wanted, seen.Paths ?? []);
  checkSeen(tx, stored, open, seen);
  if (seen.Container === undefined) return stored;
  const { TaskID, Volumes } = seen.Container;
  const kept = Object.entries(Volumes).filter(([path]) => !staysAnonymous(keeping, path));
  return adoptVolumes(tx, stored, wanted, { TaskID, Volumes: Object.fromEntries(kept) });
}

function getsNewTask(tx: ReadTx, stored: Service | undefined, spec: ServiceSpec): boolean {
  if (stored === undefined) return true;
  if (compareSpecs(stored.spec, keepUnchanged(stored.spec, spec)) === "task") return true;
  const tasks = tx.by("task", "service", stored.id);
  return !tasks.some(({ status }) => status.state === "running" || status.state === "complete");
}

/** A file's anonymous volume lasts in every slot. An adopted one has no name for the others. */
function inEachSlot({ Source = "" }: Mount, name: string): string {
  if (isEngineName(name)) return inFirstSlot(name);
  return Source.includes("{{") ? name.replace(/1$/, "{{.Task.Slot}}") : name;
}

/** New tasks get new anonymous volumes from their engines. */
function restarted(spec: ServiceSpec): ServiceSpec {
  const ForceUpdate = (spec.TaskTemplate?.ForceUpdate ?? 0) + 1;
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ForceUpdate } };
}

/** A new volume must not take the place of an unseen one of a running task, or of a stop that could not ask. */
function checkSeen(tx: ReadTx, stored: Service, paths: readonly string[], seen: SeenVolumes): void {
  const { id, spec, hasUncheckedVolumes } = stored;
  const holders = tx
    .by("task", "service", id)
    .filter((task) =>
      hasUncheckedVolumes ? hasRun(task) : isWanted(task) && task.status.state === "running",
    )
    .sort((a, b) => b.meta.createdMs - a.meta.createdMs);
  const [task] = holders;
  if (task === undefined || holders.some((one) => one.id === seen.Container?.TaskID)) return;
  const unread =
    hasUncheckedVolumes && seen.Paths === undefined ? "its image's VOLUME, if any" : undefined;
  const path = paths.find((one) => !covers(specOfTask(tx, task) ?? {}, one)) ?? unread;
  const node = tx.get("node", task.nodeId);
  if (path === undefined || node === undefined) return;
  // `--renew-anon-volumes` is no way out, because it takes the data of all services.
  const [which, how] = hasUncheckedVolumes
    ? ["last", `run \`${sh`skep start --discard-anon-volumes ${spec.Name ?? ""}`}\``]
    : ["running", `give the service the label ${IMAGE_VOLUMES_LABEL.name}=discard`];
  const doubt =
    `${hostnameOf(node)} has not said which volume the ${which} task has at ${path}, so its data ` +
    "would be lost. Deploy again when that node answers";
  refuse("", `${doubt}. To start without the data, ${how}`, "UNAVAILABLE");
}

function noticesOf(spec: ServiceSpec, added: readonly Mount[]): readonly string[] {
  if (added.length === 0) return [];
  const service = { id: "ID" as Service["id"], spec };
  const effects = [
    waitsForHome(spec, false) && "waits for its node if that is down",
    hasFollowingVolumes(service) && "takes the data along when the node is drained",
    hasOneWriter(service, false) && "updates stop-first",
  ].filter((effect) => effect !== false);
  const list = new Intl.ListFormat("en").format(effects);
  const places = added.map((mount) => {
    const what = originOf(mount) === "image" ? "the image's VOLUME" : "the anonymous volume at";
    return `${what} ${targetOf(mount)} keeps its data across deploys, in the volume ${firstNameOf(mount)}`;
  });
  const sentences = [
    places.join("; "),
    ...(effects.length > 0 ? [`The service now ${list}`] : []),
    ...(added.some((mount) => originOf(mount) === "image") ? [DISCARD_ADVICE] : []),
  ];
  return [sentences.join(". ")];
}

/** The first lasting mount of each usual name. A deploy asks for each of its services. */
const lentMounts = new WeakMap<readonly ServiceSpec[], ReadonlyMap<string | undefined, Mount>>();

/** `volumes_from` names a lender's anonymous volume by its usual name, which it may not have. */
export function withBorrowedVolumes(spec: ServiceSpec, all: readonly ServiceSpec[]): ServiceSpec {
  const lent = cached(lentMounts, all, () => {
    const lasting = all.flatMap((lender) =>
      mountsOf(lender)
        .filter(isLasting)
        .map((mount) => [usualNameOf(lender, targetOf(mount)), mount] as const),
    );
    return new Map(lasting.reverse());
  });
  const mounts = mountsOf(spec).map((mount) => {
    const volume =
      mount.Type === "volume" && !isLasting(mount) ? lent.get(mount.Source) : undefined;
    return volume === undefined ? mount : { ...mount, Source: firstNameOf(volume) };
  });
  return withMounts(spec, mounts);
}
