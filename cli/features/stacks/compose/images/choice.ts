/** Chooses the image that a deploy names for a service, and tells skepd whether a newer one may replace it. */

import type { PullWish } from "../../../../../shared/domain/api/stack.ts";
import type { PullPolicy } from "../../../../project/pull-policy.ts";

export const RESOLVE_CHOICES = ["always", "changed", "never"] as const;

export interface ImageFacts {
  /**
   * The image of its name. `shared`: this deploy has built it, and the nodes can get it. `named`: it
   * was built, but has no digest, as in a plan or after `docker compose build`.
   */
  readonly build: "shared" | "named" | "none";
  /** What the service runs. `promoted`: `--images-from` gave it that, and this deploy has not built it. */
  readonly stored: "same name" | "promoted" | "other";
  readonly policy: PullPolicy;
  /** `--resolve-image` */
  readonly resolve: (typeof RESOLVE_CHOICES)[number] | undefined;
}

/**
 * |   | first row that applies                       | the deploy names | and wishes  |
 * |---|----------------------------------------------|------------------|-------------|
 * | A | a shared build                               | that build       | `newest`    |
 * | B | promoted, and the policy is not `always`     | the stored image | `missing`   |
 * | C | the same name; `--resolve-image` keeps it    | the stored image | `missing`   |
 * | D | a named build; the policy `build`, `always`  | the name         | `newest`    |
 * | E | no policy, or `--resolve-image always`       | the name         | `default`   |
 * | F | the same name                                | the stored image | `missing`   |
 * | G | a new service or a new name                  | the name         | its policy  |
 *
 * With the stored image, the policy `never` stays the wish, so that skepd pulls nothing.
 * In row C, the policy `always` wishes the newest, for a spec without a digest.
 * For a new name in row E, `--resolve-image changed` or `never` counts as the policy `missing`.
 */
export function chooseImage({ build, stored, policy, resolve }: ImageFacts): {
  readonly image: "build" | "stored" | "name";
  readonly wish: PullWish;
} {
  const asItIs = { image: "stored", wish: policy === "never" ? policy : "missing" } as const;
  const keepsDigest = resolve === "changed" || resolve === "never";
  if (build === "shared") return { image: "build", wish: "newest" };
  if (stored === "promoted" && policy !== "always") return asItIs;
  if (stored !== "other" && keepsDigest)
    return policy === "always" ? { image: "stored", wish: "newest" } : asItIs;
  if (build === "named" || policy === "build" || policy === "always")
    return { image: "name", wish: "newest" };
  if (policy === "none" || resolve === "always")
    return { image: "name", wish: keepsDigest ? "missing" : "default" };
  return stored === "other" ? { image: "name", wish: policy } : asItIs;
}
