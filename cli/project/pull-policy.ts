/** Decides where the image of a service with `build` comes from, as Compose's `pull_policy` says. */
import type { Project, Service } from "./read/model.ts";

/** All but `build` use an image that exists, and build only if there is none. */
export type ImageSource = "build" | "always" | "missing" | "never";

const KEEPING_POLICIES = ["missing", "if_not_present", "never"];

export const PULL_CHOICES = ["always", "missing", "never"] as const;
export type PullChoice = (typeof PULL_CHOICES)[number];

/** As in `docker compose up --build --pull`, the flag replaces the policy of all that is not built. */
export function withPullPolicy(
  project: Project,
  pull_policy: PullChoice | undefined,
  flag: boolean | undefined,
): Project {
  if (pull_policy === undefined) return project;
  const services = Object.entries(project.services ?? {}).map(([name, service]) => [
    name,
    sourceOf(service, flag) === "build" ? service : { ...service, pull_policy },
  ]);
  return { ...project, services: Object.fromEntries(services) };
}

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
function followedBy(service: Service): "build" | "name" | "registry" {
  const { build, image, pull_policy: policy = "" } = service;
  if (build !== undefined && (image === undefined || ["", "build"].includes(policy)))
    return "build";
  return KEEPING_POLICIES.includes(policy) ? "name" : "registry";
}

export type PullPolicy = "build" | "always" | "none" | "missing" | "never";

/** A service with `build` has its image before the deploy is sent, so `never` says no more than `missing`. */
export function policyOf(service: Service): PullPolicy {
  const follows = followedBy(service);
  if (follows === "build") return "build";
  if (follows === "registry") return service.pull_policy ? "always" : "none";
  return service.pull_policy === "never" && service.build === undefined ? "never" : "missing";
}

/** Says what a service with data does with a build that differs although its sources are the same. */
export function rebuildPolicyOf(
  { build, pull_policy }: Service,
  flag: PullChoice | true | undefined,
): "take" | "keep" {
  if (flag === true) return "take";
  const policy = flag ?? (build?.pull || build?.no_cache ? "always" : pull_policy) ?? "build";
  return KEEPING_POLICIES.includes(policy) ? "keep" : "take";
}
