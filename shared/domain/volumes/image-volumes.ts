/**
 * An engine gives each container a new anonymous volume at each `VOLUME` of its image. A *lasting*
 * mount puts a named volume there instead. manager/features/image-volumes decides who gets one.
 */

import { asksForBackups } from "../../features/volume-backups/backup-secrets.ts";
import { parseEngineOptions } from "../devices/engine-options.ts";
import { LABELS } from "../gen/labels.ts";
import { labelOf } from "../labels/label-values.ts";
import { runOf } from "../labels/run-label.ts";
import { type Label, oneOf, STACK_LABEL } from "../labels/service-labels.ts";
import type { Mount, ServiceSpec } from "../spec.ts";
import { hasOneTask } from "../specs/replica-range.ts";
import { isPerNode } from "../specs/service-mode.ts";
import { isAtOrIn } from "./folders.ts";
import { isUnnamed, mountsOf, targetOf } from "./kept-mounts.ts";

export const IMAGE_VOLUMES_LABEL: Label<"keep" | "discard"> = {
  name: "skep.image-volumes",
  ...oneOf("keep", "discard"),
  otherWords: ["anonymousvolumes", "anonvolumes"],
  about:
    "With `discard`, the data in [an image's `VOLUME`](../guides/volumes.md#an-images-volume) end with " +
    "their task, as in Swarm. With `keep`, they stay even at a scratch path such as `/tmp`, or if a new image brings other files there.",
};

export const DISCARD_ADVICE: string = `For a cache, add the label ${IMAGE_VOLUMES_LABEL.name}=discard`;

/** A label among a lasting mount's volume options. Its value is the `Origin`. */
export const LASTING_LABEL = "skep.lasting";

/** Who asks for the volume: the image's `VOLUME`, or an anonymous volume in the file. */
export type Origin = "image" | "file";

export function originOf({ VolumeOptions }: Mount): string | undefined {
  return VolumeOptions?.Labels?.[LASTING_LABEL];
}

export function isLasting(mount: Mount): boolean {
  return originOf(mount) !== undefined;
}

export function hasLastingMounts(spec: ServiceSpec): boolean {
  return mountsOf(spec).some(isLasting);
}

/** The name of the volume that a lasting mount gives to a single replica. */
export function firstNameOf({ Source = "" }: Mount): string {
  return Source.replace("{{.Task.Slot}}", "1").replace(/\{\{.*?\}\}/g, "");
}

/** True for the name that an engine gives to an anonymous volume. */
export function isEngineName(name: string): boolean {
  return /^[0-9a-f]{64}$/.test(name);
}

export function discardsImageVolumes(spec: ServiceSpec): boolean {
  return labelOf(spec, IMAGE_VOLUMES_LABEL) === "discard";
}

export function isSingleReplica(spec: ServiceSpec): boolean {
  return hasOneTask(spec) && spec.Mode?.ReplicatedJob === undefined;
}

export function asksToKeepImageVolumes(spec: ServiceSpec): boolean {
  return labelOf(spec, IMAGE_VOLUMES_LABEL) === "keep";
}

const SCRATCH_TREES: readonly string[] = ["/tmp", "/run", "/var/log", "/var/cache"];
const TYING_POLICIES: readonly unknown[] = ["home", "follow", "shared,follow"];

/**
 * True if the files in an image's `VOLUME` at this path end with their task. Many Java images have
 * `VOLUME /tmp`, which must not tie them to a node. A mount in the spec is never scratch.
 */
export function isScratch(spec: ServiceSpec, path: string): boolean {
  if (!SCRATCH_TREES.some((tree) => isAtOrIn(path, tree))) return false;
  const isAsked =
    asksToKeepImageVolumes(spec) ||
    asksForBackups(spec) ||
    TYING_POLICIES.includes(spec.Labels?.[LABELS.volume.name]);
  return !isAsked && !mountsOf(spec).some((mount) => targetOf(mount) === path);
}

/** True if the service gets lasting mounts. */
export function keepsImageVolumes(spec: ServiceSpec): boolean {
  return isSingleReplica(spec) && mayKeepImageVolumes(spec);
}

/** True if the service gets lasting mounts whenever it has a single replica. */
export function mayKeepImageVolumes(spec: ServiceSpec): boolean {
  const isJob = spec.Mode?.ReplicatedJob !== undefined || runOf(spec) !== undefined;
  return !isJob && !isPerNode(spec) && !discardsImageVolumes(spec);
}

/**
 * True if the lasting mounts tie the service even under `volume-policy anywhere`: Skep's own deploy
 * has made them, which gives them its stack's label, or the service asks for them.
 */
export function insistsOnLastingMounts(spec: ServiceSpec): boolean {
  const isAsked = (mount: Mount): boolean =>
    asksToKeepImageVolumes(spec) ||
    !isEngineName(firstNameOf(mount)) ||
    mount.VolumeOptions?.Labels?.[STACK_LABEL] !== undefined;
  return mountsOf(spec).filter(isLasting).some(isAsked);
}

/** No image has a use for more, and the list may come from a node. */
export const MAX_PATHS = 32;
const PATH = /^\/[^\p{C}]{1,255}$/u;

/** Returns the absolute paths among `values`, in one spelling. */
export function parseVolumePaths(values: readonly unknown[]): readonly string[] {
  const paths = values
    .filter((value): value is string => typeof value === "string" && PATH.test(value))
    .map((Target) => targetOf({ Target }))
    .filter((path) => path !== "/" && !/\/\.\.?(?:\/|$)/.test(path));
  return [...new Set(paths)].sort().slice(0, MAX_PATHS);
}

/** The names of a container's volumes. */
export type VolumesByPath = Readonly<Record<string, string>>;

/** @param mounts `Mounts` of a container, as its node has sent them */
export function anonymousVolumesIn(mounts: unknown): VolumesByPath {
  const volumes = (Array.isArray(mounts) ? mounts : [])
    .map(Object)
    .filter(({ Type }) => Type === "volume");
  return parseAnonymousVolumes(volumes.map(({ Destination, Name }) => [Destination, Name]));
}

/** Leaves out what is no absolute path with an engine's name. */
export function parseAnonymousVolumes(
  entries: readonly (readonly [path: unknown, name: unknown])[],
): VolumesByPath {
  const anonymous = entries
    .filter(([, name]) => typeof name === "string" && isEngineName(name))
    .flatMap(([path, name]) => parseVolumePaths([path]).map((at) => [at, name]));
  return Object.fromEntries(anonymous.slice(0, MAX_PATHS));
}

/** Returns the anonymous ones among a container's volumes that its spec does not name. */
export function unnamedAmong(spec: ServiceSpec, volumes: VolumesByPath): VolumesByPath {
  return parseAnonymousVolumes(Object.entries(volumes).filter(([path]) => !covers(spec, path)));
}

/**
 * True if the spec puts something other than an anonymous volume at this very path. A mount inside
 * or around the path does not count: the engine still makes its anonymous volume.
 */
export function covers(spec: ServiceSpec, path: string): boolean {
  const { Secrets = [], Configs = [] } = spec.TaskTemplate?.ContainerSpec ?? {};
  const options = parseEngineOptions(spec.Labels?.[LABELS.engineOptions.name] ?? "{}");
  const targets = [
    ...mountsOf(spec).flatMap((mount) => (isUnnamed(mount) ? [] : (mount.Target ?? []))),
    ...[...Secrets, ...Configs].flatMap(({ File }) => File?.Name ?? []),
    ...Object.keys(("Tmpfs" in options && options.Tmpfs) || {}),
  ];
  return targets.some((Target) => targetOf({ Target }) === path);
}

/**
 * Warns of the data that end with their task.
 * @param paths those of the image's `VOLUME`
 */
export function unkeptWarnings(spec: ServiceSpec, paths: readonly string[]): readonly string[] {
  if (discardsImageVolumes(spec) || isSingleReplica(spec)) return [];
  const ofFirst = mountsOf(spec).filter((mount) => originOf(mount) === "image");
  return paths.flatMap((path) => {
    const isKeptOnce = ofFirst.some((mount) => targetOf(mount) === path);
    if (isScratch(spec, path) || (covers(spec, path) && !isKeptOnce)) return [];
    const whose = isKeptOnce ? "in all replicas but the first, the data" : "the data";
    return [
      `${whose} in the image's VOLUME ${path} are lost when the container is replaced. To keep them, mount a volume there. ${DISCARD_ADVICE}`,
    ];
  });
}
