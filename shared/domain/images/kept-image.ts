/** Data keep the image that wrote them. agent/images/kept-images-driver.ts applies that to each write. */

import type { Platform } from "../specs/platform.ts";
import { databaseOfImage } from "./databases.ts";
import { nameOfImage } from "./image-name.ts";

/** skepd posts a service's spec there, with the tag's newest image. The answer is an `ImageOfData`, or null. */
export const IMAGE_OF_DATA_PATH = "/agent/image-of-data";

export interface ImageOfData {
  /** For the spec. It has no digest if the service's present spec has none. */
  readonly image: string;
  readonly platforms: readonly Platform[];
  /** The same image with its digest. */
  readonly pinned: string;
}

/**
 * True if a login shows that the image is the user's own, which follows its tag. A login for Docker
 * Hub also goes with official images, and the docker CLI sends an empty one where it has none.
 */
export function isOwnByLogin(image: string, login: Uint8Array | undefined): boolean {
  if (databaseOfImage(image) !== undefined || !nameOfImage(image).includes("/")) return false;
  const text = new TextDecoder().decode(login);
  return /"(?:password|auth|identitytoken|registrytoken)"\s*:\s*"[^"]/i.test(text);
}
