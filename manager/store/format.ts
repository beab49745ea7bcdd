/** Tells Raft which entries the store can read. */
import { FEATURE_LEVEL } from "../../shared/domain/feature-level.ts";
import type { StateFormat } from "../raft/log/state-format.ts";
import { isStoreBatch, whyLater } from "./entry-form.ts";
import { raisedLevel } from "./entry-level.ts";
import { ImageReader } from "./image.ts";
import { checkKeys } from "./schema.ts";

export const STORE_FORMAT: StateFormat = {
  level: FEATURE_LEVEL,
  isEntry: isStoreBatch,
  whyLater,
  raisedLevel,
  checkImage: () => new ImageReader(checkKeys),
};
