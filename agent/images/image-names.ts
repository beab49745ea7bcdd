/** Names of the images that a node's engine takes from its own skepd. */
import { parseDigest } from "../../shared/domain/images/image-manifest.ts";
import type { Digest } from "../../shared/util/ids.ts";
import { parseImageReference } from "../engine/image-reference.ts";

/** Engines trust registries on loopback without TLS. */
const HOST = "127.0.0.1";

/** True if the name begins with the host of a registry. */
export function hasHost(image: string): boolean {
  const [first = "", ...rest] = image.split("/");
  return rest.length > 0 && (/[.:A-Z]/.test(first) || first === "localhost");
}

/** `registry.example:5000/team/shop:7` is `team/shop`. */
function repositoryOf(image: string): string {
  const { name } = parseImageReference(image);
  return hasHost(name) ? name.slice(name.indexOf("/") + 1) : name;
}

/**
 * @returns the repository to which the engine pushes. With the last tag of a repository, Docker
 * also removes its digests, so it is another one than that of `ownName`.
 */
export function pushRepository(port: number, image: string): string {
  return `${HOST}:${port}/push/${repositoryOf(image)}`;
}

/** True for the names that `pushRepository` makes, whichever port skepd had. */
export function isPushName(name: string): boolean {
  return name.startsWith(`${HOST}:`) && name.split("/")[1] === "push";
}

/** `docker ps` shows the tag. */
export function ownName(port: number, image: string, digest: Digest): string {
  const { tag } = parseImageReference(image);
  return `${HOST}:${port}/${repositoryOf(image)}${tag === null ? "" : `:${tag}`}@${digest}`;
}

/** @param names of an image in the engine */
export function isOwn(port: number, name: string): boolean {
  return name.startsWith(`${HOST}:${port}/`);
}

/** No registry can have this host, so no team can name a copy. */
const COPY_HOST = "skep.invalid";

/** Names a registry's image that came from another node, which knows it by this id. */
export function copyName(image: string, id: string): string {
  return `${COPY_HOST}/${repositoryOf(image)}:${id.replace(":", "-")}`;
}

export function isCopyName(name: string): boolean {
  return name.startsWith(`${COPY_HOST}/`);
}

/** Leaves out the names without a digest. Of several with one digest, the last counts. */
export function byDigest(names: readonly string[]): ReadonlyMap<Digest, string> {
  return new Map(
    names.flatMap((name) => {
      const digest = parseDigest(parseImageReference(name).digest ?? "");
      return digest === undefined ? [] : [[digest, name] as const];
    }),
  );
}
