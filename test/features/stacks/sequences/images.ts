/** A deploy runs the images that it built and resolved. */
import type { Sequences } from "../../volumes/sequences/stage.ts";

export const IMAGES: Sequences = {};
