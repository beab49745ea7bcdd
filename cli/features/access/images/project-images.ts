/** Builds a project's images for a team's stack, and uploads them. */
import { taggedImage } from "../../../../shared/domain/images/image-name.ts";
import type { Upload } from "../../../../shared/features/access/uploads.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import type { CliContext } from "../../../context/context.ts";
import { type ClusterFacts, imageOf } from "../../../project/convert/scope.ts";
import { sourceOf } from "../../../project/pull-policy.ts";
import type { ResolvedProject } from "../../../project/read/project-driver.ts";
import { architectureFor, findOwnEngine, type OwnEngine } from "./own-engine.ts";
import { readUploads, uploadImage } from "./upload-driver.ts";

/** By the service's name in the file. */
export type ServiceUploads = ReadonlyMap<string, Upload>;

interface Build {
  readonly resolved: ResolvedProject;
  readonly cluster: ClusterFacts;
  /** `--build` or `--no-build`. */
  readonly flag: boolean | undefined;
  /** For Compose, beside the user's. */
  readonly variables: NodeJS.ProcessEnv;
  /** True if the cluster finds an image under the name. */
  readonly isFound: (image: string) => Promise<boolean>;
}

/** For a limited login, which reaches no engine of the cluster. */
export async function buildAndUpload(context: CliContext, build: Build): Promise<ServiceUploads> {
  const { resolved, cluster, variables } = build;
  const names = await servicesToBuild(context, build);
  if (names.length === 0) return new Map();
  const { run, architecture } = await findOwnEngine(context);
  const wanted = architectureFor(architecture, architecturesOf(cluster));
  const platform = wanted !== architecture && { DOCKER_DEFAULT_PLATFORM: `linux/${wanted}` };
  const env = { ...variables, ...platform, ...run.env };
  await resolved.compose(["build", ...names], { ...run, env, shown: true });
  return uploadAll(context, run, resolved, cluster, names);
}

/** Follows `pull_policy`: a service that need not be built is built only if nobody has its image. */
async function servicesToBuild(
  context: CliContext,
  { resolved: { project }, cluster, flag, isFound }: Build,
): Promise<readonly string[]> {
  const names: string[] = [];
  for (const [name, service] of Object.entries(project.services ?? {})) {
    const source = sourceOf(service, flag);
    if (source === undefined) continue;
    const image = taggedImage(imageOf(project, name, service));
    const isThere = async (): Promise<boolean> =>
      cluster.running.some((spec) =>
        spec.TaskTemplate?.ContainerSpec?.Image?.startsWith(`${image}@`),
      ) ||
      (source === "never" && flag !== false
        ? (await uploadedNames(context, project.name)).includes(image)
        : await isFound(image));
    if (source !== "build" && (await isThere())) continue;
    if (flag === false) {
      const remedy = `Deploy without --no-build, or run skep image push ${image} --stack ${project.name}`;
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
  { built, uploaded }: { readonly built: readonly string[]; readonly uploaded: readonly string[] },
): Promise<ServiceUploads> {
  const names = built.filter((name) => uploaded.includes(imageIn(resolved, name)));
  if (names.length === 0) return new Map();
  const engine = { flags: await context.dockerFlags(), env: process.env };
  return uploadAll(context, engine, resolved, cluster, names);
}

async function uploadAll(
  context: CliContext,
  engine: OwnEngine["run"],
  resolved: ResolvedProject,
  cluster: ClusterFacts,
  names: readonly string[],
): Promise<ServiceUploads> {
  const to = { stack: resolved.project.name, architectures: architecturesOf(cluster) };
  const uploads = new Map<string, Upload>();
  for (const name of names) {
    uploads.set(name, await uploadImage(context, engine, imageIn(resolved, name), to));
  }
  return uploads;
}

function imageIn({ project }: ResolvedProject, name: string): string {
  return taggedImage(imageOf(project, name, project.services?.[name] ?? {}));
}

function architecturesOf({ nodes = [] }: ClusterFacts): readonly string[] {
  return nodes.map(({ architecture }) => architecture);
}
