/** Decides which image a service gets when a client creates or updates it. */

import { RESOLVE_IMAGE } from "../../shared/domain/api/docker-api.ts";
import { nameOfImage } from "../../shared/domain/images/image-name.ts";
import { IMAGE_ID_LABEL } from "../../shared/domain/labels/service-labels.ts";
import { SERVICE_SPEC, type ServiceSpec } from "../../shared/domain/spec.ts";
import type { Platform } from "../../shared/domain/specs/platform.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { conform, list, map, object, refuse, show, string } from "../../shared/util/document.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { isImageId, parseImageReference } from "../engine/image-reference.ts";
import { HOST_IMAGE } from "../runtime/process/process-plan.ts";
import { describe, toUse } from "./choose-image.ts";
import { platformsOf, type Resolution, wordOf } from "./resolution.ts";

export interface ServiceImage {
  readonly image: string;
  readonly platforms: readonly Platform[];
}

/** What a client leaves to skepd when it names an image without a digest. */
export type Delegation =
  | "nothing"
  /** The client pins what `/distribution` has told it, and skepd only checks that. */
  | "what it has asked for"
  /** A registry's image stays without a digest, as in Swarm. */
  | "cluster's images"
  /** Also when the name is the one that the service has. */
  | "all images";

/**
 * Docker's CLI and its Go library ask for the digest themselves. If they did not, their user has
 * said `--no-resolve-image`.
 */
const ASKS_ITSELF = /^(?:Docker-Client|moby-client|Go-http-client)\//;

export function delegationOf(query: URLSearchParams, userAgent: string): Delegation {
  const wish = query.get(RESOLVE_IMAGE);
  if (wish !== null && wish !== "always" && wish !== "never") {
    refuse(RESOLVE_IMAGE, `${show(wish)}: expected always or never`);
  }
  if (wish === "never" || query.get("rollback") === "previous") return "nothing";
  if (wish === "always") return "all images";
  const hasAsked = ASKS_ITSELF.test(userAgent) && !isCli29Update(query);
  return hasAsked ? "what it has asked for" : "cluster's images";
}

/** False for a client that leaves all names to skepd: it means the very digests that it sends. */
export function mayPinAnswer(query: URLSearchParams): boolean {
  return query.get(RESOLVE_IMAGE) !== "always";
}

/** The docker CLI 29 never asks for a digest in `service update`, and is known by this parameter. */
export function isCli29Update(query: URLSearchParams): boolean {
  return query.get("rollback") === "none";
}

/** False for ids, for images with a digest, and for tasks that are processes. */
export function isResolvable(image: string): boolean {
  if (image === "" || image.includes("@") || isImageId(image)) return false;
  return parseImageReference(image).name !== HOST_IMAGE;
}

/** @returns the digest of `image`, if it has one and goes by this name */
export function pinOf(image: string | undefined, name: string): string | undefined {
  if (image === undefined || nameOfImage(image) !== name) return undefined;
  return parseImageReference(image).digest ?? undefined;
}

/** What a service runs under the name that an update gives again. */
export interface RunningImage {
  readonly digest: string;
  /** When the service first got it. */
  readonly sinceMs: Instant;
  /** True if the managers keep it and the registry does not have it. */
  readonly isClustersOnly: boolean;
}

/**
 * The nodes' records may be incomplete, so the service's own history has the last word.
 * @returns why the service keeps its image; undefined if it may have the one that was found
 */
export function whyKeep(resolution: Resolution, running: RunningImage): string | undefined {
  const { name, answer, candidate, reports } = resolution;
  const found = wordOf(answer);
  const keeps = `${name}: the service keeps the image that it has`;
  // Without a digest, a node that cannot pull would run whatever it once had under the tag.
  if (found.kind === "refusal" && answer?.isUnsupported !== true) {
    return `${keeps}, because no other was found: ${found.message}`;
  }
  if (found.kind === "image" && found.digest === running.digest) return undefined;
  // The choice has weighed the builds whose time is known.
  const builds = reports.flatMap((report) => report.builds);
  if (builds.some(({ digest }) => digest === running.digest)) return undefined;
  if (candidate !== undefined) {
    if (candidate.atMs >= running.sinceMs) return undefined;
    return `${keeps}, because it got that after ${describe(candidate)}. ${toUse(name, candidate)}`;
  }
  const isRegistryNewer = reports.some(
    ({ record: { registryMs = 0, pulledMs = 0 } }) =>
      Math.max(registryMs, pulledMs) > running.sinceMs,
  );
  if (!running.isClustersOnly || isRegistryNewer) return undefined;
  return (
    `${keeps}, because that was made in the cluster and the registry's may be older. ` +
    `For the registry's, run docker pull ${name} on a manager.`
  );
}

/** @returns undefined if the name stays without a digest */
export function pinnedImage(
  { name, answer, candidate }: Resolution,
  pinsRegistry: boolean,
): ServiceImage | undefined {
  const found = wordOf(answer);
  if (found.kind !== "image" || (candidate === undefined && !pinsRegistry)) return undefined;
  return { image: `${name}@${found.digest}`, platforms: platformsOf(answer) };
}

/** As much of a spec as concerns the image. `conform` keeps the other fields. */
const SPEC = object({
  TaskTemplate: object({
    ContainerSpec: object({ Image: string, Labels: map(string) }),
    Placement: object({ Platforms: list(object({ Architecture: string, OS: string })) }),
  }),
});

/** @returns undefined for a document that the manager will refuse, in its own words */
export function specIn(document: unknown): ServiceSpec | undefined {
  try {
    return conform(document, SERVICE_SPEC, "");
  } catch (error) {
    if (error instanceof ClusterError) return undefined;
    throw error;
  }
}

/** @returns undefined for a spec that the manager will refuse, in its own words */
export function imageOfSpec(document: unknown): ServiceImage | undefined {
  try {
    const { ContainerSpec, Placement } = conform(document, SPEC, "").TaskTemplate ?? {};
    const image = ContainerSpec?.Image;
    return image === undefined ? undefined : { image, platforms: Placement?.Platforms ?? [] };
  } catch (error) {
    if (error instanceof ClusterError) return undefined;
    throw error;
  }
}

export function imageIdOfSpec(document: unknown): string | undefined {
  return conform(document, SPEC, "").TaskTemplate?.ContainerSpec?.Labels?.[IMAGE_ID_LABEL];
}

/**
 * For an update that leaves the digest as it is. The client has the id from one engine, which may
 * have another build under the name, and a changed label alone would replace the tasks.
 */
export function withStoredImageId(document: object, id: string | undefined): object {
  if (id === undefined || imageIdOfSpec(document) === undefined) return document;
  const spec = conform(document, SPEC, "");
  const { TaskTemplate: task } = spec;
  const Labels = { ...task?.ContainerSpec?.Labels, [IMAGE_ID_LABEL]: id };
  return { ...spec, TaskTemplate: { ...task, ContainerSpec: { ...task?.ContainerSpec, Labels } } };
}

export function withImage(document: unknown, { image, platforms }: ServiceImage): object {
  const spec = conform(document, SPEC, "");
  const { TaskTemplate: task } = spec;
  const ContainerSpec = { ...task?.ContainerSpec, Image: image };
  const placed = platforms.length > 0 && {
    Placement: { ...task?.Placement, Platforms: platforms },
  };
  return { ...spec, TaskTemplate: { ...task, ContainerSpec, ...placed } };
}
