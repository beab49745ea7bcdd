/** The rule against a deploy that ends well and does nothing, because a service keeps its image. */

import { databaseOfImage } from "../../../shared/domain/images/databases.ts";
import { nameOfImage } from "../../../shared/domain/images/image-name.ts";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import type { ChangeRule, Fact } from "../../judge/change.ts";

/** The names of the services whose tag has moved, in a deploy that changes nothing. */
export const OUTDATED: Fact<readonly string[]> = { name: "outdated images" };

const AHEAD =
  "Take the newer one with pull_policy: always or --pull always, or keep this one with pull_policy: missing or --pull missing";

export const KEPT_IMAGE: ChangeRule = {
  id: "kept-image",
  verdict: "asks",
  protects: "a release of your own public image",
  finds:
    "change nothing, because a service with data keeps its image although the tag has moved. A well-known database only gets a warning",
  instead: "`pull_policy: always` takes the newer image, and `pull_policy: missing` keeps this one",
  check: ({ facts, after }) =>
    facts(OUTDATED)
      .flat()
      .flatMap((name) => {
        const image = imageOf(after.by("service", "name", name)[0]?.spec ?? {});
        if (databaseOfImage(image) !== undefined) return [];
        const text = `this deploy changes nothing: ${nameOfImage(image)} has a newer image, but ${name} keeps the one that wrote the data`;
        return { name, text, ahead: AHEAD };
      }),
};
