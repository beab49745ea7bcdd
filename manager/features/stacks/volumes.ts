/**
 * Lists a stack's volumes, and decides which ones `skep down --volumes` may delete. A mount does not
 * tell who has made a volume, so that takes the label which the node finds on the volume itself.
 */

import type { StackVolume, StackVolumes } from "../../../shared/domain/api/stack-volumes.ts";
import { stackOrRunsStack } from "../../../shared/domain/labels/run-label.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import type { Mount } from "../../../shared/domain/spec.ts";
import { isFolderVolume } from "../../../shared/domain/volumes/folder-volumes.ts";
import { parseFolderName, shownName } from "../../../shared/domain/volumes/folders.ts";
import { isEngineName, isLasting } from "../../../shared/domain/volumes/image-volumes.ts";
import { isKept, mountsOf } from "../../../shared/domain/volumes/kept-mounts.ts";
import { localVolumesOf } from "../../../shared/domain/volumes/local-volumes.ts";
import { isMarked } from "../../../shared/domain/volumes/volume-identity.ts";
import { compareNames } from "../../../shared/util/compare-names.ts";
import { boolean, conform, list, object, string } from "../../../shared/util/document.ts";
import type { AnsweringAction } from "../../api/action.ts";
import type { ReadTx } from "../../store/types.ts";
import { canAnswer, copiesOf } from "../../volumes/copies.ts";
import { isReachable } from "../../volumes/home.ts";
import { needsHome } from "../../volumes/policy.ts";
import { VolumeView } from "../../volumes/volume-view.ts";
import { volumeOfMount } from "../volume-backups/jobs.ts";
import { COPIES_VIEW, type CopiesLoop } from "../volume-copies/copies-loop.ts";
import { type Place, placesOf } from "../volume-copies/report.ts";
import { membersOf, nameOf } from "./members.ts";
import { creatorOf, deployerOf } from "./origin.ts";
import { checkStackName } from "./parse-deploy.ts";

const REQUEST = object({ Refresh: boolean, Declared: list(string), External: list(string) });

interface Scene {
  readonly view: VolumeView;
  readonly copies: CopiesLoop | undefined;
  readonly services: readonly Service[];
  /** The anonymous volumes that Skep keeps for the stack's removed services. They have no labels. */
  readonly recorded: readonly string[];
  readonly stack: string;
  readonly declared: readonly string[];
  readonly external: readonly string[];
}

export const listStackVolumes: AnsweringAction<StackVolumes> = (document) => {
  const { Refresh = false, Declared = [], External = [] } = conform(document, REQUEST, "");
  return (tx, _now, { subject: stack, views }) => {
    checkStackName(stack);
    const copies = views.read(COPIES_VIEW);
    // No volume has this name, so every node lists its volumes, and none measures one.
    const nothing = `${stack}/`;
    if (Refresh) copies?.refresh(tx, nothing);
    const listed = stackVolumes(tx, { stack, copies, declared: Declared, external: External });
    const Volumes = listed.map((volume) => {
      const Repository = volume.Kept === undefined && creatorOf(tx, stack, volume.Name);
      return { ...volume, ...(Repository && { Repository }) };
    });
    const Repository = deployerOf(tx, stack);
    const IsDone = !copies?.isRefreshing(nothing);
    return {
      answer: {
        IsDone,
        Volumes,
        Unlisted: unlistedNodes(tx, stack),
        ...(Repository && { Repository }),
      },
    };
  };
};

/** A home tells where its volume is. Any node may have one without a home, or of a removed service. */
function unlistedNodes(tx: ReadTx, stack: string): readonly string[] {
  const own = membersOf(tx, "service", stack);
  const lacksHome = ({ id, spec }: Service): boolean =>
    localVolumesOf(spec, id, 1).some((one) => !one.folder && !needsHome(spec, one));
  if (own.length > 0 && !own.some(lacksHome)) return [];
  return [...tx.all("node")].flatMap((node) => (canAnswer(node) ? [] : hostnameOf(node))).sort();
}

function stackVolumes(
  tx: ReadTx,
  given: Omit<Scene, "view" | "services" | "recorded">,
): readonly StackVolume[] {
  const recorded = tx
    .by("mountRecord", "stack", given.stack)
    .filter(({ state, origin, name }) => state === "kept" && origin && isEngineName(name))
    .map(({ name }) => name);
  const scene = { ...given, recorded, view: VolumeView.of(tx), services: [...tx.all("service")] };
  const { view, copies, stack, declared, external } = scene;
  const own = scene.services.filter((service) => isOwn(scene, service));
  const labelled = [...(copies?.holdings.values() ?? [])].flatMap((held) =>
    [...held].filter(([, one]) => one.copies.some((copy) => copy.stack === stack)),
  );
  const names = new Set([
    ...[...view.names()].filter((name) =>
      view.mountersOf(name).some(({ service }) => isOwn(scene, service)),
    ),
    ...own.flatMap(({ spec }) => mountsOf(spec).flatMap((mount) => plainNameOf(mount) ?? [])),
    ...labelled.map(([name]) => name),
    ...recorded,
    ...declared,
    ...external,
  ]);
  const rows = [...names].sort(compareNames).flatMap((name) => rowsOf(scene, name));
  // Each service has a home of its own for a folder.
  return [...new Map(rows.map((row) => [`${row.Name} ${row.NodeID} ${row.Kept}`, row])).values()];
}

/** `skep down` removes the stack's one-off runs too. */
function isOwn({ stack }: Scene, service: Service): boolean {
  return stackOrRunsStack(service.spec) === stack;
}

function plainNameOf({ Type, Source }: Mount): string | undefined {
  return Type === "volume" && Source && !Source.includes("{{") ? Source : undefined;
}

interface Use {
  readonly service: Service;
  readonly mount: Mount;
}

/** An engine ignores a mount's options if it has the volume already, so every mount of the name counts. */
function usesOf({ view, services }: Scene, name: string): readonly Use[] {
  const slots = new Map(view.mountersOf(name).map(({ service, slot }) => [service.id, slot]));
  return services.flatMap((service) => {
    const slot = slots.get(service.id);
    const isIt = (mount: Mount): boolean =>
      plainNameOf(mount) === name ||
      (slot !== undefined && volumeOfMount(service, mount, slot)?.name === name);
    return mountsOf(service.spec).flatMap((mount) => (isIt(mount) ? { service, mount } : []));
  });
}

/** Skep has added the mount to keep an anonymous volume, perhaps without its stack's label. */
function isSkepsOwn(mount: Mount): boolean {
  return isLasting(mount) || isKept(mount);
}

function rowsOf(scene: Scene, name: string): readonly StackVolume[] {
  const { view, copies, stack } = scene;
  const uses = usesOf(scene, name);
  const mounts = uses.filter(({ service }) => isOwn(scene, service)).map(({ mount }) => mount);
  const others = uses.filter(({ service }) => !isOwn(scene, service));
  const isForeign = (mount: Mount): boolean =>
    (mount.VolumeOptions?.Labels?.[STACK_LABEL] ?? (isSkepsOwn(mount) && stack)) !== stack;
  const isExternal = scene.external.includes(name) || mounts.some(isForeign);
  const reason = [
    (parseFolderName(name) !== undefined || isFolderVolume(name)) && "it is a folder",
    isExternal && "it is external",
    uses.some(({ service }) => service.migration !== undefined) && "a Docker Swarm may need it",
  ].find(Boolean);
  const mounting = [...new Set(others.map((use) => nameOf(use.service)))];
  const kept = reason ? { Kept: reason } : others.length > 0 ? keptFor(mounting) : undefined;
  const Name = shownName(name);
  const rows = placesOf(view, copies, name).map((place): StackVolume => {
    const verdict = kept ?? judge(scene, name, place, mounts);
    return { Name, NodeID: place.nodeId, Node: place.hostname, ...verdict };
  });
  const isElsewhere = mounts.some(({ VolumeOptions }) => VolumeOptions?.DriverConfig !== undefined);
  if (rows.length === 0 && mounts.length > 0 && (isExternal || isElsewhere) && name === Name)
    rows.push({
      Name,
      NodeID: "",
      Node: "",
      ...(kept ?? { Kept: "its driver or its options name its place" }),
    });
  const Kept = `it is an old copy of ${name}`;
  const old = copiesOf(view, name).filter(({ role }) => role === "old");
  return [
    ...rows,
    ...old.map((one) => ({ Name: one.name, NodeID: one.nodeId, Node: one.hostname, Kept })),
  ];
}

/** @param MountedBy empty if the caller does not see the services */
export function keptFor(MountedBy: readonly string[]): Pick<StackVolume, "Kept" | "MountedBy"> {
  return { Kept: `${MountedBy.join(", ") || "another stack"} mounts it`, MountedBy };
}

/** @param mounts the stack's own mounts of the volume */
function judge(
  { view, copies, stack, declared, recorded }: Scene,
  name: string,
  { nodeId, hostname }: Place,
  mounts: readonly Mount[],
): Pick<StackVolume, "Kept" | "IsOutOfReach"> {
  const node = view.nodeOf(nodeId);
  if (!isReachable(node)) return { Kept: `${hostname} is down or removed`, IsOutOfReach: true };
  const held = canAnswer(node) ? copies?.holdings.get(nodeId) : undefined;
  const found = held?.get(name)?.copies.find(({ role }) => role === "other");
  if (found === undefined)
    return { Kept: `${hostname} has not listed its volumes`, IsOutOfReach: true };
  // The engine made this one for a task, without labels.
  const isAnonymous = recorded.includes(name) || (isEngineName(name) && mounts.some(isSkepsOwn));
  const isNamed = mounts.length > 0 || declared.includes(name);
  // A Docker Swarm on the same engine gives its stack's volumes the same label, but not Skep's mark.
  const isLabelled = found.stack === stack && (isNamed || isMarked(found.identity));
  // The volumes of processes have no labels, and only tasks make them.
  const isUnlabelled =
    node.description?.runtime === "process" && name.startsWith(`${stack}_`) && isNamed;
  const isMade = isLabelled || isAnonymous || isUnlabelled;
  return isMade ? {} : { Kept: "the stack did not create it" };
}
