/** A made-up label of this build's feature level, for the tests of what older managers hold back. */
import { SERVICE_LABELS } from "../../manager/process/features.ts";
import { FEATURE_LEVEL } from "../../shared/domain/feature-level.ts";
import { type Label, SWITCH } from "../../shared/domain/labels/service-labels.ts";

export const NEWEST_LABEL = "skep.newest";

export const LABELS_WITH_NEWEST: readonly Label[] = [
  ...SERVICE_LABELS,
  { name: NEWEST_LABEL, level: FEATURE_LEVEL, ...SWITCH, about: "Has no effect." },
];
