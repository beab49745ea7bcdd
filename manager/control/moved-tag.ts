/** Guards a service with data against a new major version of its image, which nobody has asked for. */

import { doubtFor, type Guard } from "../../shared/domain/api/guard.ts";
import {
  isDataServer,
  isPublicImage,
  namesMajorVersion,
} from "../../shared/domain/images/image-tags.ts";
import type { Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { imageOf } from "../../shared/domain/specs/spec-parts.ts";
import { isUnnamed, mountsOf } from "../../shared/domain/volumes/kept-mounts.ts";
import { writtenBy } from "../../shared/domain/volumes/storage.ts";
import { advising, bareCmd, type Sentence } from "../../shared/util/sentence.ts";
import type { ReadTx } from "../store/types.ts";

export interface ImageChange {
  readonly stored: Service;
  readonly spec: ServiceSpec;
  /** The login with which the nodes pull the new image. */
  readonly login: Uint8Array | undefined;
}

/** Call it only if the client has not asked for a newer image. */
export function movedTagDoubts(
  tx: ReadTx,
  change: ImageChange,
  guard: Guard | undefined,
): readonly Sentence[] {
  const { stored, spec } = change;
  const { Name = "" } = spec;
  const [tag = "", digest] = imageOf(spec).split("@");
  const [oldTag, oldDigest] = imageOf(stored.spec).split("@");
  if (tag !== oldTag || !digest || !oldDigest || digest === oldDigest) return [];
  const hasData = writtenBy({ id: stored.id, spec }).length > 0 || mountsOf(spec).some(isUnnamed);
  if (!hasData || namesMajorVersion(tag) || isTeamsOwn(tx, change)) return [];
  const harm = `${Name} has data, and gets another image only because the tag ${tag} has moved, perhaps to a new major version`;
  const update = bareCmd`docker service update --image ${tag} ${Name}`;
  return [
    doubtFor(guard, harm, {
      skep: "Keep its image with pull_policy: missing or --pull missing, or take the new one with pull_policy: always or --pull always",
      docker: advising`Keep its image with --resolve-image changed, or take the new one by running first: ${update}`,
    }),
  ];
}

/**
 * True if `docker stack deploy` has resolved the tag of a database. That client has no
 * `pull_policy` and does not say who has built an image, so only well-known names count. An update
 * of one service sends back the spec that it has read, in which the API has filled in `Runtime`.
 */
export function followsTagUnasked(spec: ServiceSpec): boolean {
  const named = spec.Labels?.["com.docker.stack.image"];
  if (named === undefined || spec.TaskTemplate?.Runtime !== undefined) return false;
  return !named.includes("@") && isDataServer(named);
}

function isTeamsOwn(tx: ReadTx, { stored: { owner }, spec, login }: ImageChange): boolean {
  const image = imageOf(spec);
  const uploads = owner === undefined ? [] : tx.by("uploadedImage", "owner", owner);
  if (uploads.some(({ digest }) => image.endsWith(`@${digest}`))) return true;
  return hasCredentials(login) && !isPublicImage(image);
}

/** With `--with-registry-auth`, the docker CLI sends an empty login for a registry that it has none for. */
function hasCredentials(login: Uint8Array | undefined): boolean {
  const text = new TextDecoder().decode(login);
  return /"(?:password|auth|identitytoken|registrytoken)"\s*:\s*"[^"]/i.test(text);
}
