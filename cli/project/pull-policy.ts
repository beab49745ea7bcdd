/** Decides where the image of a service with `build` comes from, as Compose's `pull_policy` says. */
import type { Service } from "./read/model.ts";

/** All but `build` use an image that exists, and build only if there is none. */
export type ImageSource = "build" | "always" | "missing" | "never";

const KEEPING_POLICIES = ["missing", "if_not_present", "never"];

/**
 * Returns undefined for a service without `build`, whose image the nodes pull.
 * @param flag true for `--build`, false for `--no-build`
 */
export function sourceOf(service: Service, flag: boolean | undefined): ImageSource | undefined {
  const { build, image, pull_policy: policy } = service;
  if (build === undefined) return undefined;
  if (flag ?? followedBy(service) === "build") return "build";
  // No registry has the name that Compose makes up.
  if (image === undefined || policy === "never") return "never";
  return followedBy(service) === "registry" ? "always" : "missing";
}

/** Says what must change for a service to get another image. A deploy asks each time, even for `weekly`. */
export function followedBy(service: Service): "build" | "name" | "registry" {
  const { build, image, pull_policy: policy = "" } = service;
  if (build !== undefined && (image === undefined || ["", "build"].includes(policy)))
    return "build";
  return KEEPING_POLICIES.includes(policy) ? "name" : "registry";
}
