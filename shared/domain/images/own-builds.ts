/**
 * The tags by which an engine's images are known as builds of Skep's own deploys. A label would
 * change an image's id, and a tag does not.
 *
 * - A build gives its image the project's name, and a *hold* that no other build has. The deploy
 *   reads the id from the hold, and removes the hold once the leader has answered. So a hold means
 *   that the deploy is under way, and that it needs the image and the managers' copy of that id.
 *   Only a killed client leaves one: see `HOLD_LIFE_MS`.
 * - In a manager's engine, the deploy leaves a *mark* instead. It leaves none if the name had that
 *   very image before the build, because a user may have built it.
 */
import { taggedImage } from "./image-name.ts";

/** A hold is a killed client's once skepd has seen it this long. An engine may date a tag back to `SOURCE_DATE_EPOCH`. */
export const HOLD_LIFE_MS: number = 6 * 3_600_000;

export const BUILD_REPOSITORY = "skep-build";
/** Podman puts a host before the name. */
const BUILD_TAG = /^(?:localhost\/)?skep-build:(.+)-([0-9a-f]{12})(\.hold-[0-9a-f]+)?$/;
const NO_IMAGE = "000000000000";

/** A tag has at most 128 characters, and neither a slash nor a colon. */
function keyOf(name: string): string {
  const tagged = taggedImage(name).replace(/^localhost\//, "");
  return tagged.slice(-80).replace(/^\W|[^\w.-]/g, "_");
}

function shortId(id: string): string {
  return id.replace(/^sha256:/, "").slice(0, 12);
}

/** Returns a tag like `skep-build:shop-web_latest-3f2a9c1b7d4e`. */
export function markOf(name: string, id: string): string {
  return `${BUILD_REPOSITORY}:${keyOf(name)}-${shortId(id)}`;
}

/**
 * @param before the id of the image that has the name before the build
 * @param random hex digits
 */
export function holdOf(name: string, before: string | undefined, random: string): string {
  return `${markOf(name, before ?? NO_IMAGE)}.hold-${random}`;
}

/** True for a mark or a hold. */
export function isBuildTag(tag: string): boolean {
  return BUILD_TAG.test(taggedImage(tag));
}

export function isHold(tag: string): boolean {
  return BUILD_TAG.exec(taggedImage(tag))?.[3] !== undefined;
}

/**
 * True if Skep's deploys have built the image and given it all of its tags. Remove such an image tag
 * by tag and without force, so that it stays if a user tags it meanwhile.
 * @param tags without those of skepd's own registry
 */
export function isOwnBuild(id: string, tags: readonly string[]): boolean {
  const keys = tags.flatMap((tag) => {
    const [, key, digits, hold] = BUILD_TAG.exec(taggedImage(tag)) ?? [];
    // A mark has the image's id, and a hold has that of the image before.
    return key !== undefined && (digits === shortId(id)) === (hold === undefined) ? key : [];
  });
  return keys.length > 0 && tags.every((tag) => isBuildTag(tag) || keys.includes(keyOf(tag)));
}
