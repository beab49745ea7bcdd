/** Builds a project's images, and names each service's image so that skepd can pin it. */

import type { PullWish, StackDeploy } from "../../../../../shared/domain/api/stack.ts";
import { taggedImage } from "../../../../../shared/domain/images/image-name.ts";
import { IMAGE_ID_LABEL } from "../../../../../shared/domain/labels/service-labels.ts";
import { ownerOfStep } from "../../../../../shared/domain/labels/step-label.ts";
import type { ServiceSpec } from "../../../../../shared/domain/spec.ts";
import { pinOfUpload, type Upload } from "../../../../../shared/features/access/uploads.ts";
import { cached } from "../../../../../shared/util/cached.ts";
import { withImageProgress } from "../../../../api/image-progress.ts";
import { NEW_IMAGE_TIMEOUT_MS } from "../../../../api/stack-api.ts";
import { CliError, EXIT } from "../../../../base/exit.ts";
import type { CliContext } from "../../../../context/context.ts";
import { type BuiltImage, buildOn, type Holds } from "../../../../project/build-driver.ts";
import { IMAGE_LABEL } from "../../../../project/convert/convert.ts";
import type { ClusterFacts } from "../../../../project/convert/scope.ts";
import { imageOf } from "../../../../project/convert/scope.ts";
import { loginFor } from "../../../../project/logins-driver.ts";
import {
  type PullChoice,
  policyOf,
  sourceOf,
  withPullPolicy,
} from "../../../../project/pull-policy.ts";
import type { Project } from "../../../../project/read/model.ts";
import type { ResolvedProject } from "../../../../project/read/project-driver.ts";
import {
  buildAndUpload,
  replaceUploads,
  type ServiceUploads,
  uploadedNames,
} from "../../../access/images/project-images.ts";
import { yieldUpload } from "../../../access/images/upload-driver.ts";
import { isPromoted } from "./build-record.ts";
import {
  managersEngine,
  type Pin,
  registryDigestOf,
  shareBuild,
  yieldBuild,
} from "./builds-driver.ts";
import { chooseImage, type ImageFacts } from "./choice.ts";
import { comparerOf } from "./unchanged-builds-driver.ts";

export interface ImageOptions {
  /** When to ask for a name's digest. The default follows each service's `pull_policy`. */
  readonly resolveImage?: NonNullable<ImageFacts["resolve"]>;
  readonly withRegistryAuth?: boolean;
  /** `--build` or `--no-build`. */
  readonly build?: boolean;
  /** False for `--no-cache`. */
  readonly cache?: boolean;
  /** Without a value, builds pull their base images too. */
  readonly pull?: PullChoice | true;
  /** `STACK` or `STACK@VERSION`. */
  readonly imagesFrom?: string;
}

export interface NamedImages {
  readonly services: readonly ServiceSpec[];
  /** By the service's name. */
  readonly logins: Readonly<Record<string, string>>;
  /** By the service's name. */
  readonly wishes: ReadonlyMap<string, PullWish>;
}

export interface Builds {
  /** The services that were built. */
  readonly built: readonly string[];
  /** Only a team's stack has any. */
  readonly uploads?: ServiceUploads;
  /** By the service's name in the file. */
  readonly images?: ReadonlyMap<string, BuiltImage>;
  /** Those of `images` that the nodes can get. */
  readonly pins?: ReadonlyMap<string, Pin>;
}

export function withPullFlag(
  resolved: ResolvedProject,
  { pull, build }: ImageOptions,
): ResolvedProject {
  const policy = pull === true ? "always" : pull;
  return { ...resolved, project: withPullPolicy(resolved.project, policy, build) };
}

/** Returns the services that a deploy builds, whichever images there are. */
export function builtServices(
  { project }: ResolvedProject,
  options: ImageOptions,
): readonly string[] {
  if (options.imagesFrom !== undefined) return [];
  return Object.entries(project.services ?? {}).flatMap(([name, service]) =>
    sourceOf(service, options.build) === "build" ? [name] : [],
  );
}

export function buildableImages(project: Project): readonly string[] {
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
  holds: Holds,
): Promise<Builds> {
  const { project } = resolved;
  const flags = [
    ...(options.cache === false ? ["--no-cache"] : []),
    ...(options.pull === true ? ["--pull"] : []),
  ];
  const build = { resolved, flags, holds };
  if (cluster.isLimited) {
    const isFound = async (image: string): Promise<boolean> => {
      const login = options.withRegistryAuth
        ? await loginFor(image, process.env, context.signal)
        : undefined;
      return isInRegistry(context, image, login);
    };
    const limited = { ...build, cluster, flag: options.build, isFound };
    const { uploads, images } = await buildAndUpload(context, limited);
    return { built: [...uploads.keys()], uploads, images };
  }
  const built = await pullOrBuild(context, resolved, cluster, options);
  if (built.length === 0) return { built };
  const keys = await makersFirst(context, cluster, built);
  const engine = managersEngine(context, cluster);
  const isAskedFor = options.build === true || flags.length > 0;
  const compare = comparerOf({
    resolved,
    cluster: context.api().target.name,
    ownImages: buildableImages(project),
    runningIds: isAskedFor ? [] : cluster.running.flatMap((spec) => idOf(spec) ?? []),
    find: engine.find,
    askRegistry: (image) => registryDigestOf(context, image),
    env: process.env,
    readSinceMs: performance.timeOrigin,
  });
  // With --pull, the builder takes other base images than those of the engine.
  const comparing = { ...build, compare: options.pull === true ? undefined : compare };
  const [uploaded, images] = await Promise.all([
    uploadedNames(context, project.name),
    buildOn(context, engine, comparing, keys),
  ]);
  const uploads = await replaceUploads(context, resolved, cluster, images, uploaded);
  const pins = new Map<string, Pin>();
  // Services with the same build share one request, and all share one line of progress.
  const shared = new Map<string, Promise<Pin | undefined>>();
  const share = async ([key, image]: readonly [string, BuiltImage]): Promise<void> => {
    const stored = pinOf(storedIn(cluster, project, key));
    // A service that has a digest would keep it, and so its older image.
    const goesByName =
      options.resolveImage === "never" && !stored.image.startsWith(`${image.name}@`);
    if (uploads.has(key) || goesByName) return;
    const asked = [image.name, image.Id, stored.image].join();
    const pin = await cached(shared, asked, () => shareBuild(context, image, stored));
    if (pin !== undefined) pins.set(key, pin);
  };
  const names = [...images.values()].map(({ name }) => name);
  await withImageProgress(context, names, Promise.all([...images].map(share)));
  return { built, uploads, images, pins };
}

/**
 * Gives the names of a refused deploy's builds back to the images that its services have. A later
 * deploy that builds nothing would otherwise run the refused ones.
 */
export async function yieldNames(
  context: CliContext,
  project: Project,
  cluster: ClusterFacts,
  { built, uploads, images }: Builds,
): Promise<void> {
  for (const key of built) {
    const [, digest] = pinOf(storedIn(cluster, project, key)).image.split("@");
    const [upload, image] = [uploads?.get(key), images?.get(key)];
    if (digest === undefined) continue;
    if (upload !== undefined) await yieldUpload(context, project.name, upload, digest);
    else if (image !== undefined) await yieldBuild(context, image, digest);
  }
}

/**
 * Of services with the same image and build, the first is built, and Compose labels the image with
 * its name. Another one than the last time would replace the tasks of all.
 */
export async function makersFirst(
  context: CliContext,
  { running }: ClusterFacts,
  keys: readonly string[],
): Promise<readonly string[]> {
  const ids = running.flatMap((spec) => idOf(spec) ?? []);
  const makerOf = async (id: string): Promise<string | undefined> => {
    const image = await context
      .api()
      .find<{ Config?: { Labels?: Record<string, string> } }>(
        `/images/${encodeURIComponent(id)}/json`,
      );
    return image?.Config?.Labels?.["com.docker.compose.service"];
  };
  const makers = await Promise.all(ids.filter((id, at) => ids.indexOf(id) < at).map(makerOf));
  return keys.toSorted((a, b) => Number(makers.includes(b)) - Number(makers.includes(a)));
}

/** Pulls for an admin, and returns the services that need a build. */
async function pullOrBuild(
  context: CliContext,
  resolved: ResolvedProject,
  cluster: ClusterFacts,
  options: ImageOptions,
): Promise<readonly string[]> {
  const { project } = resolved;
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
      // Compose would follow the file's policy in place of the flag's.
      const override =
        options.pull && JSON.stringify({ services: { [name]: { pull_policy: "always" } } });
      await resolved.compose(pull, { shown: true, usesEngine: true }, override);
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
  return names;
}

export async function nameImages(
  context: CliContext,
  { project }: ResolvedProject,
  wanted: readonly ServiceSpec[],
  cluster: ClusterFacts,
  options: ImageOptions,
  builds: Builds,
): Promise<NamedImages> {
  const services: ServiceSpec[] = [];
  const logins: Record<string, string> = {};
  const wishes = new Map<string, PullWish>();
  for (const spec of wanted) {
    const { Name: name = "" } = spec;
    const login = options.withRegistryAuth
      ? await loginFor(spec.Labels?.[IMAGE_LABEL] ?? "", process.env, context.signal)
      : undefined;
    if (login !== undefined) logins[name] = login;
    const named = await nameImage(context, spec, { project, cluster, options, builds });
    services.push(named.spec);
    wishes.set(name, named.wish);
  }
  return { services, logins, wishes };
}

export interface Naming {
  readonly project: Project;
  readonly cluster: ClusterFacts;
  readonly options: ImageOptions;
  readonly builds: Builds;
}

async function nameImage(
  context: CliContext,
  spec: ServiceSpec,
  { project, cluster, options, builds: { built, uploads, images, pins } }: Naming,
): Promise<{ readonly spec: ServiceSpec; readonly wish: PullWish }> {
  const key = spec.Name?.slice(project.name.length + 1) ?? "";
  const service = project.services?.[key] ?? {};
  const image = spec.Labels?.[IMAGE_LABEL] ?? "";
  const stored = storedIn(cluster, project, key);
  const same = stored.Labels?.[IMAGE_LABEL] === image ? stored : undefined;
  const imageIn = (one: string): string =>
    taggedImage(imageOf(project, one, project.services?.[one] ?? {}));
  // A service may name the image that another one builds.
  const builder = built.includes(key) ? key : built.find((one) => imageIn(one) === imageIn(key));
  const upload = uploads?.get(builder ?? "");
  const shared = upload ? pinFor(upload) : pins?.get(builder ?? "");
  const policy = built.includes(key) ? "build" : policyOf(service);
  const hasId = service.build !== undefined && !cluster.isLimited && !uploads?.has(key);
  const isRebuilt = hasId && policy === "missing" && (await wasRebuilt(context, image, stored));
  const staysPromoted = isPromoted(stored) && !images?.has(key);
  const choice = chooseImage({
    build: shared ? "shared" : built.includes(key) || isRebuilt ? "named" : "none",
    stored: same ? (staysPromoted ? "promoted" : "same name") : "other",
    policy,
    resolve: options.resolveImage,
  });
  const pin = choice.image === "stored" ? pinOf(stored) : shared;
  // The id changes only with the image, because a changed or lost label replaces the tasks.
  const keepsImage = pin?.image.includes("@") && pin.image === pinOf(stored).image;
  const mayDiffer = hasId && (policy === "build" || isRebuilt || same === undefined);
  const keptId = keepsImage || uploads?.has(key) ? idOf(stored) : undefined;
  const takesId = mayDiffer && !(keepsImage && choice.image === "stored");
  const id = takesId
    ? (keptId ?? images?.get(key)?.Id ?? (await builtId(context, image, same)))
    : (keptId ?? idOf(same));
  const named = withImage(spec, pin ?? { image: taggedImage(image), platforms: [] }, id);
  return { spec: named, wish: choice.wish };
}

/** Services with one image name change it together, and a step has the wish of its service. */
export function pullFields({
  services,
  wishes,
}: NamedImages): Pick<StackDeploy, "GuardedTags" | "PullPolicies"> {
  const nameIn = (spec: ServiceSpec): string => taggedImage(spec.Labels?.[IMAGE_LABEL] ?? "");
  const guarded = services.flatMap((spec) => {
    const group = services.filter((one) => nameIn(one) === nameIn(spec));
    const owner = group.find(({ Name }) => Name === ownerOfStep(spec)) ?? spec;
    const wish = wishes.get(owner.Name ?? "") ?? "newest";
    const isAsked = group.some(({ Name = "" }) => wishes.get(Name) === "newest");
    if (wish === "newest" || (wish === "default" && isAsked)) return [];
    return { name: spec.Name ?? "", wish };
  });
  const policies = guarded.flatMap(({ name, wish }) => (wish === "default" ? [] : [[name, wish]]));
  return {
    GuardedTags: guarded.map(({ name }) => name),
    PullPolicies: Object.fromEntries(policies),
  };
}

/** Another deploy may upload the same name meanwhile, so the digest says which build is meant. */
function pinFor(upload: Upload): Pin {
  const { OS, Architecture } = upload;
  return {
    image: pinOfUpload(upload),
    platforms: [{ ...(Architecture !== "arm" && { Architecture }), OS }],
  };
}

function storedIn({ running }: ClusterFacts, project: Project, key: string): ServiceSpec {
  return running.find(({ Name }) => Name === `${project.name}_${key}`) ?? {};
}

export function pinOf({ TaskTemplate: task }: ServiceSpec): Pin {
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

export function idOf(stored: ServiceSpec | undefined): string | undefined {
  return stored?.TaskTemplate?.ContainerSpec?.Labels?.[IMAGE_ID_LABEL];
}

export function withImage(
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
