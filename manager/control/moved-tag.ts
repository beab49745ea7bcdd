/** Guards a service with data against a new major version of its image, which nobody has asked for. */

import { taggedImage } from "../../shared/domain/images/image-name.ts";
import {
  isDataServer,
  isPublicImage,
  namesMajorVersion,
} from "../../shared/domain/images/image-tags.ts";
import type { MountRecord, Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { imageOf } from "../../shared/domain/specs/spec-parts.ts";
import { isUnnamed, mountsOf } from "../../shared/domain/volumes/kept-mounts.ts";
import { sharesData, writtenBy } from "../../shared/domain/volumes/storage.ts";
import type { Harm } from "../../shared/node/judge.ts";
import { sh } from "../../shared/util/command-line.ts";
import { type ChangeRule, type ClientChange, eachService, type Fact } from "../judge/change.ts";
import type { ReadTx } from "../store/types.ts";
import type { ViewReader } from "../topics/duty-views.ts";
import { NO_LISTS, VOLUME_LISTS } from "../volumes/mounts/lists.ts";
import { exists, hasOwnData, mayKnow, ownRecords } from "../volumes/mounts/records.ts";

type TagHarm = Omit<Harm, "name">;

/** The names of a deploy's services for which nobody has asked for a newer image. */
export const GUARDED_TAGS: Fact<ReadonlySet<string>> = { name: "guarded tags" };

export const MOVED_TAG: ChangeRule = {
  id: "moved-tag",
  verdict: "asks",
  protects: "a service's data",
  finds:
    "give the service another image only because its tag has moved, perhaps to a new major version",
  instead: "`pull_policy: missing` keeps the image, and `pull_policy: always` takes the new one",
  clients: "`docker stack deploy` is refused only for well-known databases",
  check: eachService(["file", "deploy"], ({ name, stored, service }, change) => {
    if (service === undefined) return [];
    const isUnasked =
      change.intent === "file"
        ? isDatabaseTag(service.spec)
        : change.facts(GUARDED_TAGS).some((names) => names.has(name));
    if (!isUnasked) return [];
    return stored ? movedTag(change.after, stored, service) : movedSinceRemoval(change, service);
  }),
};

function movedTag(tx: ReadTx, stored: Service, service: Service): readonly TagHarm[] {
  const { spec, registryAuth: login } = service;
  const { Name = "" } = spec;
  const [tag = "", digest] = imageOf(spec).split("@");
  const [oldTag, oldDigest] = imageOf(stored.spec).split("@");
  if (tag !== oldTag || !digest || !oldDigest || digest === oldDigest) return [];
  const hasData = writtenBy({ id: stored.id, spec }).length > 0 || mountsOf(spec).some(isUnnamed);
  if (!hasData || namesMajorVersion(tag) || isTeamsOwn(tx, stored, imageOf(spec), login)) return [];
  const update = sh`docker service update --image ${tag} ${Name}`;
  const docker = `Keep its image with --resolve-image changed, or take the new one by running first: ${update}`;
  return [harmOf(Name, tag, docker)];
}

/** For a service just created on the data that a removed one has left. */
function movedSinceRemoval(
  { after: tx, views }: ClientChange,
  service: Service,
): readonly TagHarm[] {
  const image = imageOf(service.spec);
  const [tag = "", digest] = image.split("@");
  if (!digest || isTeamsOwn(tx, service, image, service.registryAuth)) return [];
  const last = lastImageOf(tx, service, views);
  if (last === undefined || last.endsWith(`@${digest}`)) return [];
  const docker = `Keep its image with image: ${last}, or take the new one with image: ${image}`;
  return [harmOf(service.spec.Name ?? "", tag, docker)];
}

/**
 * Returns the image that last wrote a new service's data under the same tag, if that tag may move
 * to a new major version.
 * @param isUnread true if nobody has read the image, so that the spec lacks its lasting mounts
 */
export function lastImageOf(
  tx: ReadTx,
  service: Service,
  views: ViewReader,
  isUnread = false,
): string | undefined {
  const tagOf = (image: string): string => taggedImage(image.split("@")[0] ?? "");
  const tag = tagOf(imageOf(service.spec));
  if (namesMajorVersion(tag) || !hasOwnData(service)) return undefined;
  const written = writtenBy(service);
  const isUsed = (record: MountRecord): boolean =>
    record.state === "kept" &&
    mayKnow(service, record) &&
    (written.some((one) => sharesData(record, one)) || (isUnread && record.origin !== undefined));
  const own = ownRecords(tx, service).filter(isUsed);
  // The service may have had another name.
  const others = written
    .flatMap(({ name }) => tx.by("mountRecord", "storage", name))
    .filter((record) => isUsed(record) && tx.by("service", "name", record.service).length === 0);
  const last = (own.length > 0 ? own : others)
    .filter(({ image }) => image.includes("@") && tagOf(image) === tag)
    .sort((a, b) => b.sinceMs - a.sinceMs)
    .find((record) => exists(tx, views.read(VOLUME_LISTS) ?? NO_LISTS, record));
  return last && !isTeamsOwn(tx, service, last.image, undefined) ? last.image : undefined;
}

function harmOf(name: string, tag: string, docker: string): TagHarm {
  const text = `${name} has data, and gets another image only because the tag ${tag} has moved, perhaps to a new major version`;
  const skep =
    "Keep its image with pull_policy: missing or --pull missing, or take the new one with pull_policy: always or --pull always";
  return { text, ahead: { skep, docker } };
}

/** The docker CLI has no `pull_policy` and does not say who has built an image, so only well-known names count. */
function isDatabaseTag(spec: ServiceSpec): boolean {
  const named = spec.Labels?.["com.docker.stack.image"];
  return named !== undefined && !named.includes("@") && isDataServer(named);
}

function isTeamsOwn(
  tx: ReadTx,
  { owner }: Service,
  image: string,
  login: Uint8Array | undefined,
): boolean {
  const uploads = owner === undefined ? [] : tx.by("uploadedImage", "owner", owner);
  if (uploads.some(({ digest }) => image.endsWith(`@${digest}`))) return true;
  return hasCredentials(login) && !isPublicImage(image);
}

/** With `--with-registry-auth`, the docker CLI sends an empty login for a registry that it has none for. */
function hasCredentials(login: Uint8Array | undefined): boolean {
  const text = new TextDecoder().decode(login);
  return /"(?:password|auth|identitytoken|registrytoken)"\s*:\s*"[^"]/i.test(text);
}
