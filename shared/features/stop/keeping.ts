/**
 * Decides what becomes of a service's anonymous volumes when a command ends or replaces its
 * containers. Several replicas have such volumes, and so may a service of an earlier release.
 *
 * |   | the node      | and                                                        | verdict  |
 * |---|---------------|------------------------------------------------------------|----------|
 * | A | is silent     | the image and the spec have no anonymous volume            | `none`   |
 * | B | is silent     | a single replica stops, whose container keeps the volume   | `later`  |
 * | C | is silent     | the image is unknown, and the service is or gets stopped, or starts | `guard` |
 * | D | is silent     | anything else                                              | `refuse` |
 * | E | names none    |                                                            | `none`   |
 * | F | names volumes | the service has a single replica, and no unfinished update | `keep`   |
 * | G | names volumes | they are empty, and their containers have ended            | `none`   |
 * | H | names volumes | the first replica has lasting mounts at their paths        | `guard`  |
 * | I | names volumes | anything else                                              | `refuse` |
 *
 * A guard is refused unless the request has a yes. Without `isStrict`, a refusal is a guard too.
 */

import { isHostImage } from "../../domain/images/host-image.ts";
import type { ServiceSpec } from "../../domain/spec.ts";
import { imageOf } from "../../domain/specs/spec-parts.ts";
import {
  covers,
  discardsImageVolumes,
  hasLastingMounts,
  IMAGE_VOLUMES_LABEL,
  isLasting,
  isScratch,
  isSingleReplica,
  type VolumesByPath,
} from "../../domain/volumes/image-volumes.ts";
import { isUnnamed, mountsOf, targetOf } from "../../domain/volumes/kept-mounts.ts";
import { sh } from "../../util/command-line.ts";

/** `down` and `restore` are stops that a removal or a restore follows. */
export type Verb = "stop" | "start" | "restart" | "down" | "restore";

interface Silence {
  readonly kind: "silent";
  readonly why: string;
  /** The paths of the image's `VOLUME`. Undefined if no manager has the image. */
  readonly imagePaths: readonly string[] | undefined;
}

interface Sighting {
  readonly kind: "seen";
  /** See `unkeptAmong`. */
  readonly volumes: VolumesByPath;
  /** All affected tasks have ended, and their nodes have found no data in these volumes. */
  readonly areEmpty: boolean;
}

export type NodeAnswer = Silence | Sighting;

export interface KeepFacts {
  readonly verb: Verb;
  readonly spec: ServiceSpec;
  readonly isStopped: boolean;
  /** An adoption takes the task's spec for the service's, which would undo the update. */
  readonly isUpdating: boolean;
  readonly isStrict: boolean;
  readonly answer: NodeAnswer;
}

export type KeepVerdict =
  | { readonly kind: "none" }
  /** The next start must ask the node. */
  | { readonly kind: "later" }
  | { readonly kind: "keep"; readonly volumes: VolumesByPath }
  | { readonly kind: "guard" | "refuse"; readonly text: string; readonly ahead: string };

export function decideKeeping(facts: KeepFacts): KeepVerdict {
  const { answer } = facts;
  return answer.kind === "silent" ? decideUnseen(facts, answer) : decideSeen(facts, answer);
}

function decideUnseen(facts: KeepFacts, { why, imagePaths }: Silence): KeepVerdict {
  const { verb, spec, isStopped, isStrict } = facts;
  const hasVolume = getsAnonymousVolume(spec, imagePaths);
  if (hasVolume === false) return { kind: "none" };
  if (verb === "stop" && isSingleReplica(spec)) return { kind: "later" };
  const doubt = `cannot tell whether ${spec.Name} has data in an anonymous volume: ${why}`;
  const isOnlyDoubt = hasVolume === undefined && (isStopped || verb === "stop" || verb === "start");
  const ahead = wayAhead(facts);
  if (isOnlyDoubt || !isStrict)
    return { kind: "guard", text: `${doubt}. If so, they are lost`, ahead };
  return { kind: "refuse", text: doubt, ahead: `Try again when its node answers. ${ahead}` };
}

function decideSeen(facts: KeepFacts, { volumes, areEmpty }: Sighting): KeepVerdict {
  const { spec, isUpdating, isStrict } = facts;
  const paths = Object.keys(volumes);
  if (paths.length === 0) return { kind: "none" };
  if (isSingleReplica(spec) && !isUpdating) return { kind: "keep", volumes };
  if (areEmpty) return { kind: "none" };
  const why = isSingleReplica(spec)
    ? "its update has not finished"
    : "only a single replica can keep one";
  const loss = `the data in its anonymous volume at ${paths.join(" and ")}: ${why}`;
  const remedy = `Mount a volume there, or give a cache the label ${IMAGE_VOLUMES_LABEL.name}=discard`;
  const isKeptOnce = paths.every((path) => covers(spec, path));
  const ahead = wayAhead(facts);
  if (isKeptOnce || !isStrict)
    return { kind: "guard", text: `${spec.Name} loses ${loss}. ${remedy}`, ahead };
  return { kind: "refuse", text: `${spec.Name} would lose ${loss}`, ahead: `${remedy}. ${ahead}` };
}

/** Returns undefined if nobody can tell. */
function getsAnonymousVolume(
  spec: ServiceSpec,
  imagePaths: readonly string[] | undefined,
): boolean | undefined {
  if (mountsOf(spec).some(isUnnamed)) return true;
  // Whoever gave the service a lasting mount has seen all of its volumes.
  if (imagePaths === undefined) return hasLastingMounts(spec) ? false : undefined;
  return imagePaths.some((path) => !covers(spec, path) && !isScratch(spec, path));
}

/** Names the one service, because the flag on a whole stack gives up the others' data too. */
function wayAhead({ spec, verb }: KeepFacts): string {
  const alone = verb === "down" || verb === "restore" ? "stop" : verb;
  const how = verb === "restart" ? "restart it apart from the others, with" : "first run";
  const discard = sh`skep ${alone} --discard-anon-volumes ${spec.Name ?? ""}`;
  return `If the data may go, ${how} \`${discard}\``;
}

/** A job's data end with its run anyway, and a process has no image. */
export function keepsAnonymousVolumes(spec: ServiceSpec): boolean {
  const isJob = spec.Mode?.ReplicatedJob !== undefined || spec.Mode?.GlobalJob !== undefined;
  return !isJob && !discardsImageVolumes(spec) && !isHostImage(imageOf(spec));
}

/** Returns the volumes of a container in whose place the next one would get empty ones. */
export function unkeptAmong(spec: ServiceSpec, volumes: VolumesByPath): VolumesByPath {
  const ofFirstReplica = isSingleReplica(spec) ? [] : mountsOf(spec).filter(isLasting);
  const isUnkept = ([path, name]: [string, string]): boolean =>
    (!covers(spec, path) && !isScratch(spec, path)) ||
    ofFirstReplica.some((mount) => targetOf(mount) === path && !mount.Source?.includes(name));
  return Object.fromEntries(Object.entries(volumes).filter(isUnkept));
}

export function keptTexts({ Name }: ServiceSpec, volumes: VolumesByPath): readonly string[] {
  return Object.entries(volumes).map(
    ([path, name]) => `${Name} keeps the data at ${path} in the volume ${name}`,
  );
}
