/**
 * Says which image a version of a service with data runs, if its spec has no digest. An entry of
 * `ranImages` holds from its version to the next entry. With an empty image, tasks take the tag's.
 */

import { databaseOfImage } from "../../shared/domain/images/databases.ts";
import { isOwnByLogin } from "../../shared/domain/images/kept-image.ts";
import { isSameTemplate } from "../../shared/domain/images/unpinned-writer.ts";
import type { Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { imageOf } from "../../shared/domain/specs/spec-parts.ts";

const MAX_ENTRIES = 20;

/** Returns the image with its digest, or undefined if no task has reported one. */
export function ranImageOf({ ranImages }: Service, version: number): string | undefined {
  return ranImages?.findLast(({ specVersion }) => specVersion <= version)?.image || undefined;
}

/** Returns the present image with its digest, whether or not the spec has that. */
export function pinnedImageOf(service: Service): string | undefined {
  const image = imageOf(service.spec);
  return image.includes("@") ? image : ranImageOf(service, service.specVersion);
}

/** Gives the versions from `since` on this image. */
export function withRanImage(
  service: Service,
  image: string | undefined,
  since: number = service.specVersion,
): Service {
  if ([since, service.specVersion].every((one) => ranImageOf(service, one) === image))
    return service;
  const earlier = (service.ranImages ?? []).filter(({ specVersion }) => specVersion < since);
  const ranImages = [...earlier, { specVersion: since, image: image ?? "" }].slice(-MAX_ENTRIES);
  return { ...service, ranImages };
}

/** False for the user's own image, and for a service of the docker CLI that is no well-known database. */
export function keepsImageInUpdates({ spec, files, registryAuth }: Service): boolean {
  const image = imageOf(spec);
  if (databaseOfImage(image) !== undefined) return true;
  return files !== undefined && !isOwnByLogin(image, registryAuth);
}

/** Returns the image that the next spec keeps. */
export function ranImageAfter(service: Service, next: ServiceSpec): string | undefined {
  const ran = ranImageOf(service, service.specVersion);
  if (ran === undefined || imageOf(service.spec) !== imageOf(next)) return undefined;
  return keepsImageInUpdates(service) || isSameTemplate(service.spec, next) ? ran : undefined;
}
