/**
 * Builds services' images, and finds each by a tag that no other build has. The project's own name
 * for an image may mean another command's build by the time that Compose ends.
 */

import { randomBytes } from "node:crypto";
import { taggedImage } from "../../shared/domain/images/image-name.ts";
import { holdOf } from "../../shared/domain/images/own-builds.ts";
import { isBecause } from "../../shared/util/error-reason.ts";
import { messageOf } from "../../shared/util/errors.ts";
import { isSame } from "../../shared/util/is-same.ts";
import { CliError, EXIT } from "../base/exit.ts";
import { type CliContext, warn } from "../context/context.ts";
import { readDockerfile } from "./build-sources-driver.ts";
import { imageOf } from "./convert/scope.ts";
import { type Run, runDocker } from "./docker-driver.ts";
import { needsNewerSyntax } from "./dockerfile.ts";
import { buildArgumentNames } from "./quoted-input.ts";
import type { ResolvedProject } from "./read/project-driver.ts";

export interface EngineImage {
  readonly Id: string;
  readonly Architecture?: string;
  readonly Metadata?: { readonly LastTagTime?: string };
  readonly RepoDigests?: readonly string[] | null;
  readonly RootFS?: { readonly Layers?: readonly string[] };
  readonly Config?: {
    readonly Labels?: Readonly<Record<string, string>> | null;
    readonly OnBuild?: readonly string[] | null;
    readonly Volumes?: object | null;
  };
}

export interface BuiltImage extends EngineImage {
  /** The project's name for it, with its tag. */
  readonly name: string;
}

export interface BuildEngine {
  readonly run: Run;
  /** Returns those of a service's `build.platforms` that the engine builds for this cluster. */
  readonly choosePlatforms: (listed: readonly string[]) => Promise<readonly string[]>;
  readonly find: (name: string) => Promise<EngineImage | undefined>;
  /** Set if the engine keeps marks: see own-builds.ts. */
  readonly mark?: (image: BuiltImage) => Promise<unknown>;
  /** Set if skepd watches the engine's builds. */
  readonly ranOutOfMemory?: (withinMs: number) => Promise<boolean>;
  /** Also works after Ctrl-C. */
  readonly untag: (name: string) => Promise<unknown>;
}

export interface Build {
  readonly resolved: ResolvedProject;
  /** For `docker compose build`. */
  readonly flags: readonly string[];
  readonly holds: Holds;
  /** Without it, every image is built. */
  readonly compare?: ((recipe: Recipe) => Promise<Comparison | undefined>) | undefined;
}

export interface Recipe {
  /** The service's name in the file. */
  readonly key: string;
  readonly name: string;
  /** Those that the engine has chosen from several. */
  readonly platforms: readonly string[];
  /** The image that has the name before the build. */
  readonly present: Promise<EngineImage | undefined>;
}

export interface Comparison {
  /** True if the present image was built from the very same inputs. */
  readonly isUnchanged: boolean;
  /** Notes that the build which follows the comparison has made this image. */
  readonly remember: (image: EngineImage) => Promise<void>;
}

/** Each function ends one hold, or does other work that the deploy need not wait for. */
export type Holds = (() => Promise<unknown>)[];

const VARIABLES = {
  // With the containerd image store, attestations give each build another id, and every deploy would
  // replace the tasks.
  BUILDX_NO_DEFAULT_ATTESTATIONS: "1",
  // buildx would fetch the build's provenance, in four round trips, for a file that Compose deletes.
  BUILDX_METADATA_PROVENANCE: "disabled",
};

const OUT_OF_MEMORY =
  "the manager ran out of memory during the build, and its kernel kills a build before any task. " +
  "Give the machine more memory or swap, or build elsewhere and use a registry";

/** Ends the holds of a deploy's builds, however the deploy ends. */
export async function withHolds<Result>(
  context: CliContext,
  deploy: (holds: Holds) => Promise<Result>,
): Promise<Result> {
  const holds: Holds = [];
  const report = (error: unknown): void =>
    warn(context, `a build keeps its temporary tag in skep-build: ${messageOf(error)}`);
  try {
    return await deploy(holds);
  } finally {
    await Promise.all(holds.map((end) => end().catch(report)));
  }
}

/** Returns the images by the service's name in the file. */
export async function buildOn(
  context: CliContext,
  engine: BuildEngine,
  wanted: Build,
  keys: readonly string[],
): Promise<ReadonlyMap<string, BuiltImage>> {
  const { resolved, holds, compare } = wanted;
  const { project } = resolved;
  const images = new Map<string, BuiltImage>();
  const recipeOf = (key: string) => {
    const service = project.services?.[key] ?? {};
    const name = taggedImage(imageOf(project, key, service));
    return { name, build: service.build, platform: service.platform };
  };
  // Compose's labels would give each of these another id, and the name to any one of them.
  const twinsOf = (key: string): readonly string[] =>
    keys.filter((one) => isSame(recipeOf(one), recipeOf(key)));
  const distinct = keys.filter((key) => twinsOf(key)[0] === key);
  const prepare = async (key: string) => {
    const { name, build, platform } = recipeOf(key);
    const platforms = await platformsFor(engine, build?.platforms, platform);
    const present = engine.mark ? engine.find(name) : Promise.resolve(undefined);
    const [found, compared] = await Promise.all([
      present,
      compare?.({ key, name, platforms, present }),
    ]);
    if (found !== undefined && compared?.isUnchanged) {
      for (const twin of twinsOf(key)) images.set(twin, { ...found, name });
      context.note(`${key} is not built again, because its inputs are unchanged.\n`);
      return [];
    }
    const before = found?.Id;
    const hold = holdOf(name, before, randomBytes(8).toString("hex"));
    holds.push(async () => {
      // A build that fails may have finished some images.
      const image = images.get(key) ?? (await engine.find(hold));
      if (image === undefined) return;
      if (image.Id !== before) await engine.mark?.({ ...image, name });
      await engine.untag(hold);
    });
    return [{ key, name, hold, fields: overrideOf(hold, platforms), compared }];
  };
  const builds = (await Promise.all(distinct.map(prepare))).flat();
  if (builds.length === 0) return images;
  await runBuilds(context, engine, wanted, builds);
  const read = async ({ key, name, hold, compared }: (typeof builds)[number]): Promise<void> => {
    const image = await engine.find(hold);
    const message = `${key}: the build left no image in the engine. Does the builder load its images?`;
    if (image === undefined) throw new CliError(EXIT.failed, message);
    for (const twin of twinsOf(key)) images.set(twin, { ...image, name });
    if (compared) holds.push(() => compared.remember(image));
  };
  await Promise.all(builds.map(read));
  return images;
}

async function runBuilds(
  context: CliContext,
  engine: BuildEngine,
  { resolved: { project, compose }, flags }: Build,
  builds: readonly { readonly key: string; readonly fields: string }[],
): Promise<void> {
  const keys = builds.map(({ key }) => key);
  const entries = builds.map(({ key, fields }) => `  ${JSON.stringify(key)}: ${fields}\n`);
  const env = { ...VARIABLES, ...engine.run.env };
  const run = { ...engine.run, env, shown: true, hidden: buildArgumentNames(project) };
  const beganMs = context.now();
  try {
    await compose(["build", ...flags, ...keys], run, `services:\n${entries.join("")}`);
  } catch (error) {
    if (!isBecause(error, "docker-failed")) throw error;
    if (await engine.ranOutOfMemory?.(context.now() - beganMs))
      throw new CliError(EXIT.failed, OUT_OF_MEMORY, { kind: "docker-failed" });
    const files = await Promise.all(
      keys.map((key) => readDockerfile(project.services?.[key]?.build ?? {})),
    );
    if (!files.some((text = "") => needsNewerSyntax(text))) throw error;
    throw (await oldEngineError(context, engine)) ?? error;
  }
}

/** `docker compose build` would build all of `build.platforms`. */
async function platformsFor(
  engine: BuildEngine,
  platforms: readonly string[] = [],
  platform?: string,
): Promise<readonly string[]> {
  if (platforms.length < 2) return [];
  const named = platform ?? process.env["DOCKER_DEFAULT_PLATFORM"];
  return named ? platforms.filter((one) => one === named) : engine.choosePlatforms(platforms);
}

function overrideOf(hold: string, platforms: readonly string[]): string {
  const tags = `tags: ["${hold}"]`;
  if (platforms.length === 0) return `{ build: { ${tags} } }`;
  const build = `build: { ${tags}, platforms: !override ${JSON.stringify(platforms)} }`;
  return `{ ${build}, platform: ${JSON.stringify(platforms[0])} }`;
}

/** Returns undefined unless the engine is older than Docker 23. */
async function oldEngineError(
  context: CliContext,
  { run }: BuildEngine,
): Promise<CliError | undefined> {
  const args = ["version", "--format", "{{.Server.Version}}"];
  // The build has said what is wrong with an engine that does not answer.
  const answer = await runDocker(context, args, { ...run, failure: "" }).catch(() => "");
  if (!answer.startsWith("20.")) return undefined;
  const message =
    "the build failed on Docker 20.10, which knows neither COPY --link nor here-documents. " +
    "A Dockerfile that uses them needs this first line: # syntax=docker/dockerfile:1";
  return new CliError(EXIT.failed, message, { kind: "docker-failed" });
}
