/** Reads from an image's name whether its tag may move to a new major version, and who publishes it. */
import { databaseOfImage } from "./databases.ts";
import { taggedImage } from "./image-name.ts";

/** The number in `alpine3.20` or `ubuntu-24.04` is not the program's. */
const BASE_SYSTEM =
  /(?<![a-z])(?:alpine|ubuntu|debian|ubi|oraclelinux|ol|el|centos|rocky(?:linux)?|ltsc|amd|arm|aarch|x86|jdk|jre|php|python)[-_]?\d[\d.v]*/g;

function partsOf(image: string): { readonly path: readonly string[]; readonly tag: string } {
  const name = taggedImage(image.split("@")[0] ?? "");
  const colon = name.lastIndexOf(":");
  return { path: name.slice(0, colon).split("/"), tag: name.slice(colon + 1) };
}

/** True for `17`, `v2.1`, `17-alpine` and `latest-pg17`. False for `latest`, `lts` and `alpine3.20`. */
export function namesMajorVersion(image: string): boolean {
  return /\d/.test(partsOf(image).tag.toLowerCase().replace(BASE_SYSTEM, ""));
}

export function isDataServer(image: string): boolean {
  return databaseOfImage(image) !== undefined;
}

/** True if a login says nothing of the image's owner: one for Docker Hub goes with every image there. */
export function isPublicImage(image: string): boolean {
  const { path } = partsOf(image);
  const isOnHub = path.length === 2 && !/[.:]|^localhost$/.test(path[0] ?? "");
  return path.length === 1 || path.at(-2) === "library" || (isOnHub && isDataServer(image));
}
