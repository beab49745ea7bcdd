/** The data in an image's `VOLUME` survive a deploy. */
import type { Sequences } from "./stage.ts";

export const IMAGE_VOLUMES: Sequences = {};
