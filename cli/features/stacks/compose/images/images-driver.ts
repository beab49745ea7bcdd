/** Builds a project's images, and names each service's image so that skepd can pin it. */

import { taggedImage } from "../../../../../shared/domain/images/image-name.ts";
import { IMAGE_ID_LABEL } from "../../../../../shared/domain/labels/service-labels.ts";
import type { ServiceSpec } from "../../../../../shared/domain/spec.ts";
import { pinOfUpload, type Upload } from "../../../../../shared/features/access/uploads.ts";
import { NEW_IMAGE_TIMEOUT_MS } from "../../../../api/stack-api.ts";
import { CliError, EXIT } from "../../../../base/exit.ts";
import type { CliContext } from "../../../../context/context.ts";
import { IMAGE_LABEL } from "../../../../project/convert/convert.ts";
import type { ClusterFacts } from "../../../../project/convert/scope.ts";
import { imageOf } from "../../../../project/convert/scope.ts";
import { loginFor } from "../../../../project/logins-driver.ts";
import { followedBy, sourceOf } from "../../../../project/pull-policy.ts";
import type { ResolvedProject } from "../../../../project/read/project-driver.ts";
import {
  buildAndUpload,
  replaceUploads,
  type ServiceUploads,
  uploadedNames,
} from "../../../access/images/project-images.ts";

export const RESOLVE_CHOICES = ["always", "changed", "never"] as const;

export interface ImageOptions {
  /** When to ask for a name's digest. The default follows each service's `pull_policy`. */
  readonly resolveImage?: (typeof RESOLVE_CHOICES)[number];
  readonly withRegistryAuth?: boolean;
  /** `--build` or `--no-build`. */
  readonly build?: boolean;
}

export interface NamedImages {
  readonly services: readonly ServiceSpec[];
  /** By the service's name. */
  readonly logins: Readonly<Record<string, string>>;
}

export interface Builds {
  /** The services that were built. */
  readonly built: readonly string[];
  /** Only a team's stack has any. */
  readonly uploads?: ServiceUploads;
}

interface Pin {
  readonly image: string;
  readonly platforms: readonly Platform[];
}

interface Platform {
  readonly Architecture?: string;
  readonly OS?: string;
}

/** From this level on, skepd leaves a service its image's id while the digest stays the same. */
const KEEPS_ID_LEVEL = 5;

/**
 * With the containerd image store, attestations give each build another id, and every deploy would
 * replace the tasks.
 */
const BUILD_VARIABLES = { BUILDX_NO_DEFAULT_ATTESTATIONS: "1" };

/** Returns the services that a deploy builds, whichever images there are. */
export function builtServices(
  { project }: ResolvedProject,
  options: ImageOptions,
): readonly string[] {
  return Object.entries(project.services ?? {}).flatMap(([name, service]) =>
    sourceOf(service, options.build) === "build" ? [name] : [],
  );
}

export function buildableImages(project: ResolvedProject["project"]): readonly string[] {
  return Object.entries(project.services ?? {}).flatMap(([name, service]) =>
    service.build === undefined ? [] : taggedImage(imageOf(project, name, service)),
  );
}

/** Pulls and builds as `pull_policy` and the flags say. */
export async function buildImages(
  context: CliContext,
  resolved: ResolvedProject,
  cluster: ClusterFacts,
  options: ImageOptions,
): Promise<Builds> {
  const { project } = resolved;
  if (cluster.isLimited) {
    const isFound = async (image: string): Promise<boolean> => {
      const login = options.withRegistryAuth
        ? await loginFor(image, process.env, context.signal)
        : undefined;
      return isInRegistry(context, image, login);
    };
    const build = { resolved, cluster, flag: options.build, variables: BUILD_VARIABLES, isFound };
    const uploads = await buildAndUpload(context, build);
    return { built: [...uploads.keys()], uploads };
  }
  const names = [...builtServices(resolved, options)];
  for (const [name, service] of Object.entries(project.services ?? {})) {
    const source = sourceOf(service, options.build);
    if (source === undefined || source === "build") continue;
    const image = imageOf(project, name, service);
    // Only a digest shows that a service has ever had the image.
    const isUsed = cluster.running.some(
      (spec) => spec.Labels?.[IMAGE_LABEL] === image && pinOf(spec).image.includes("@"),
    );
    const isThere = async (): Promise<boolean> =>
      isUsed || (await context.api().find(`/images/${image}/json`)) !== undefined;
    // The pull also ends the claim that an earlier build has on the name.
    if (source === "always" || (source === "missing" && !(await isThere()))) {
      const pull = ["pull", "--ignore-pull-failures", name];
      await resolved.compose(pull, { shown: true, usesEngine: true });
    }
    if (await isThere()) continue;
    // Another manager may have built it, or only other nodes have its platform.
    const mayAsk = source !== "never" || options.build === false;
    if (mayAsk && (await isInRegistry(context, image, undefined))) continue;
    if (options.build === false) {
      const message = `${name}: found no image ${image}. Deploy without --no-build, to build it`;
      throw new CliError(EXIT.failed, message);
    }
    names.push(name);
  }
  if (names.length === 0) return { built: names };
  const env = { ...BUILD_VARIABLES, ...process.env };
  const [uploaded] = await Promise.all([
    uploadedNames(context, project.name),
    resolved.compose(["build", ...names], { shown: true, usesEngine: true, env }),
  ]);
  const uploads = await replaceUploads(context, resolved, cluster, { built: names, uploaded });
  return { built: names, uploads };
}

export async function nameImages(
  context: CliContext,
  { project }: ResolvedProject,
  wanted: readonly ServiceSpec[],
  cluster: ClusterFacts,
  options: ImageOptions,
  { built, uploads }: Builds,
): Promise<NamedImages> {
  const services: ServiceSpec[] = [];
  const logins: Record<string, string> = {};
  for (const spec of wanted) {
    const { Name: name = "" } = spec;
    const key = name.slice(project.name.length + 1);
    const service = project.services?.[key] ?? {};
    const follows = built.includes(key) ? "build" : followedBy(service);
    const stored = cluster.running.find(({ Name }) => Name === name);
    const image = spec.Labels?.[IMAGE_LABEL] ?? "";
    const login = options.withRegistryAuth
      ? await loginFor(image, process.env, context.signal)
      : undefined;
    if (login !== undefined) logins[name] = login;
    const upload = uploads?.get(key);
    if (upload !== undefined) {
      services.push(withImage(spec, pinFor(upload), idOf(stored)));
      continue;
    }
    const seesEngine = cluster.isLimited !== true;
    const mayBeRebuilt = follows === "name" && seesEngine && service.build !== undefined;
    const isRebuilt = mayBeRebuilt && (await wasRebuilt(context, image, stored));
    const keeps = follows === "name" && !isRebuilt;
    const when = options.resolveImage ?? (keeps ? "changed" : "always");
    const isSame = stored?.Labels?.[IMAGE_LABEL] === image;
    const kept = when !== "always" && stored && isSame ? pinOf(stored) : undefined;
    // The id changes only with the image, because a changed or lost label replaces the tasks.
    const before = isSame ? stored : undefined;
    const mayDiffer =
      follows === "build" ||
      (service.build !== undefined && !isSame) ||
      (isRebuilt && cluster.level >= KEEPS_ID_LEVEL);
    const takesId = mayDiffer && seesEngine && !kept?.image.includes("@");
    const id = takesId ? await builtId(context, image, before) : idOf(before);
    services.push(withImage(spec, kept ?? { image: taggedImage(image), platforms: [] }, id));
  }
  return { services, logins };
}

/** Another deploy may upload the same name meanwhile, so the digest says which build is meant. */
function pinFor(upload: Upload): Pin {
  const { OS, Architecture } = upload;
  return {
    image: pinOfUpload(upload),
    platforms: [{ ...(Architecture !== "arm" && { Architecture }), OS }],
  };
}

function pinOf({ TaskTemplate: task }: ServiceSpec): Pin {
  return { image: task?.ContainerSpec?.Image ?? "", platforms: task?.Placement?.Platforms ?? [] };
}

/** skepd also answers for an image that only the cluster has. */
async function isInRegistry(
  context: CliContext,
  image: string,
  login: string | undefined,
): Promise<boolean> {
  try {
    await context.api().call(`/distribution/${taggedImage(image)}/json`, {
      headers: login === undefined ? {} : { "X-Registry-Auth": login },
      signal: context.signal,
      timeoutMs: NEW_IMAGE_TIMEOUT_MS,
    });
    return true;
  } catch (error) {
    if (error instanceof CliError && error.exitCode !== EXIT.interrupted) return false;
    throw error;
  }
}

/** A diff on a machine that has not built the image leaves the service's id as it is. */
async function builtId(
  context: CliContext,
  image: string,
  stored: ServiceSpec | undefined,
): Promise<string | undefined> {
  const built = await context.api().find<{ readonly Id: string }>(`/images/${image}/json`);
  return built?.Id ?? idOf(stored);
}

/** True after `docker compose build`, whose image Compose would run too. */
async function wasRebuilt(
  context: CliContext,
  image: string,
  stored: ServiceSpec | undefined,
): Promise<boolean> {
  return idOf(stored) !== undefined && idOf(stored) !== (await builtId(context, image, stored));
}

function idOf(stored: ServiceSpec | undefined): string | undefined {
  return stored?.TaskTemplate?.ContainerSpec?.Labels?.[IMAGE_ID_LABEL];
}

function withImage(
  spec: ServiceSpec,
  { image, platforms }: Pin,
  id: string | undefined,
): ServiceSpec {
  const { TaskTemplate: task } = spec;
  const Labels = { ...task?.ContainerSpec?.Labels, ...(id && { [IMAGE_ID_LABEL]: id }) };
  const ContainerSpec = { ...task?.ContainerSpec, Image: image, Labels };
  const placed = platforms.length > 0 && {
    Placement: { ...task?.Placement, Platforms: platforms },
  };
  return { ...spec, TaskTemplate: { ...task, ContainerSpec, ...placed } };
}
