/** Guards a service with data against a new image, which may be unable to read that data. */

import { BUILD_RECORD_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import { isUnnamed, mountsOf } from "../../../shared/domain/volumes/kept-mounts.ts";
import { writtenBy } from "../../volumes/mounts/storage.ts";
import type { StackWrite } from "./outcome.ts";
import type { Deploy } from "./parse-deploy.ts";
import type { WantedService } from "./service-writes.ts";

export function guardMovedTags(
  { outcome, guard }: StackWrite,
  wanted: readonly WantedService[],
  { guardedTags }: Deploy,
): void {
  for (const { spec, stored } of wanted) {
    const { Name = "" } = spec;
    if (stored === undefined || !guardedTags.has(Name)) continue;
    const [tag, digest] = imageOf(spec).split("@");
    const [oldTag, oldDigest] = imageOf(stored.spec).split("@");
    if (tag !== oldTag || !digest || !oldDigest || digest === oldDigest) continue;
    if (writtenBy({ id: stored.id, spec }).length === 0 && !mountsOf(spec).some(isUnnamed))
      continue;
    const record = spec.Labels?.[BUILD_RECORD_LABEL];
    const isBuilt = record !== undefined && record !== stored.spec.Labels?.[BUILD_RECORD_LABEL];
    const cause = isBuilt
      ? "the tag of its base image has moved, or its build found no cache"
      : `the tag ${tag} has moved`;
    const moved = `${Name} has data, and gets another image only because ${cause}`;
    if (guard === "refuse") {
      const Message = `${moved}. Agree with --pull always, or keep its image with --pull missing`;
      outcome.refusals.push({ Kind: "service", Name, Message, IsGuarded: true });
    } else {
      const next = `${isBuilt ? "--pull" : "Its pull_policy"} decides for later deploys: missing keeps its image, always agrees`;
      outcome.warn("service", Name, [`${moved}. ${next}`]);
    }
  }
}
