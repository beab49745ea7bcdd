/** Builds a project's images for a team's stack, and uploads them. */
import { taggedImage } from "../../../../shared/domain/images/image-name.ts";
import type { Upload } from "../../../../shared/features/access/uploads.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import type { CliContext } from "../../../context/context.ts";
import {
  type Build,
  type BuildEngine,
  type BuiltImage,
  buildOn,
} from "../../../project/build-driver.ts";
import { IMAGE_LABEL } from "../../../project/convert/convert.ts";
import { type ClusterFacts, imageOf } from "../../../project/convert/scope.ts";
import { runDocker } from "../../../project/docker-driver.ts";
import { sourceOf } from "../../../project/pull-policy.ts";
import type { ResolvedProject } from "../../../project/read/project-driver.ts";
import { architectureFor, findOwnEngine, type OwnEngine, platformsOfNodes } from "./own-engine.ts";
import { inspectImage, readUploads, uploadImage } from "./upload-driver.ts";

/** By the service's name in the file. */
export type ServiceUploads = ReadonlyMap<string, Upload>;

interface LimitedBuild extends Build {
  readonly cluster: ClusterFacts;
  /** `--build` or `--no-build`. */
  readonly flag: boolean | undefined;
  /** True if the cluster finds an image under the name. */
  readonly isFound: (image: string) => Promise<boolean>;
}

const UNTAG_TIMEOUT_MS = 10_000;

/** For a limited login, which reaches no engine of the cluster. */
export async function buildAndUpload(
  context: CliContext,
  build: LimitedBuild,
): Promise<{ readonly uploads: ServiceUploads; readonly images: ReadonlyMap<string, BuiltImage> }> {
  const { resolved, cluster } = build;
  const names = await servicesToBuild(context, build);
  if (names.length === 0) return { uploads: new Map(), images: new Map() };
  const { run, architecture } = await findOwnEngine(context);
  const nodes = architecturesOf(cluster);
  const wanted = architectureFor(architecture, nodes);
  const platform = wanted !== architecture && { DOCKER_DEFAULT_PLATFORM: `linux/${wanted}` };
  const engine: BuildEngine = {
    run: { ...run, env: { ...platform, ...run.env } },
    choosePlatforms: async (listed) => platformsOfNodes(listed, wanted, nodes).slice(0, 1),
    find: (name) => inspectImage(context, run, name),
    untag: (name) => {
      const lasting = { ...context, signal: AbortSignal.timeout(UNTAG_TIMEOUT_MS) };
      return runDocker(lasting, ["image", "rm", "--no-prune", name], run);
    },
  };
  const images = await buildOn(context, engine, build, names);
  return { uploads: await uploadAll(context, run, resolved, cluster, [...images]), images };
}

/** Follows `pull_policy`: a service that need not be built is built only if nobody has its image. */
async function servicesToBuild(
  context: CliContext,
  { resolved: { project }, cluster, flag, isFound }: LimitedBuild,
): Promise<readonly string[]> {
  const names: string[] = [];
  for (const [name, service] of Object.entries(project.services ?? {})) {
    const source = sourceOf(service, flag);
    if (source === undefined) continue;
    const image = taggedImage(imageOf(project, name, service));
    const isThere = async (): Promise<boolean> =>
      cluster.running.some(({ Labels, TaskTemplate }) => {
        // After a promotion, the image has the name that another stack's build has given it.
        const [own, digest] = TaskTemplate?.ContainerSpec?.Image?.split("@") ?? [];
        return digest && [own, taggedImage(Labels?.[IMAGE_LABEL] ?? "")].includes(image);
      }) ||
      (source === "never" && flag !== false
        ? (await uploadedNames(context, project.name)).includes(image)
        : await isFound(image));
    if (source !== "build" && (await isThere())) continue;
    if (flag === false) {
      const push = sh`skep image push ${image} --stack ${project.name}`;
      const remedy = `Deploy without --no-build, or run \`${push}\``;
      throw new CliError(EXIT.failed, `${name}: found no image ${image}. ${remedy}`);
    }
    names.push(name);
  }
  return names;
}

export async function uploadedNames(
  context: CliContext,
  stack: string,
): Promise<readonly string[]> {
  return (await readUploads(context, stack))?.Uploads.map(({ Name }) => Name) ?? [];
}

/**
 * For an admin, who has built on the cluster's engine. A name that the team has uploaded means its
 * newest upload, so the build must become one.
 */
export async function replaceUploads(
  context: CliContext,
  resolved: ResolvedProject,
  cluster: ClusterFacts,
  images: ReadonlyMap<string, BuiltImage>,
  uploaded: readonly string[],
): Promise<ServiceUploads> {
  const replacing = [...images].filter(([, { name }]) => uploaded.includes(name));
  if (replacing.length === 0) return new Map();
  const engine = { flags: await context.dockerFlags(), env: process.env };
  return uploadAll(context, engine, resolved, cluster, replacing);
}

async function uploadAll(
  context: CliContext,
  engine: OwnEngine["run"],
  resolved: ResolvedProject,
  cluster: ClusterFacts,
  images: readonly (readonly [string, BuiltImage])[],
): Promise<ServiceUploads> {
  const to = { stack: resolved.project.name, architectures: architecturesOf(cluster) };
  const uploads = new Map<string, Upload>();
  for (const [key, { name, Id }] of images) {
    uploads.set(key, await uploadImage(context, engine, name, to, Id));
  }
  return uploads;
}

export function architecturesOf({ nodes = [] }: ClusterFacts): readonly string[] {
  return nodes.map(({ architecture }) => architecture);
}
