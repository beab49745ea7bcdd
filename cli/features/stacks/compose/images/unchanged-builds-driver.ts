/**
 * Tells whether a build would read the very same inputs as the one that made the running image.
 * This machine remembers the inputs of each service's last build. They are read before the build,
 * so an edit during the build makes the next deploy build again.
 */

import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { taggedImage } from "../../../../../shared/domain/images/image-name.ts";
import { readOrEmpty } from "../../../../../shared/node/optional-files.ts";
import { configFolder } from "../../../../connection/docker-context.ts";
import type { Comparison, EngineImage, Recipe } from "../../../../project/build-driver.ts";
import { ifUnreadable, readDockerfile } from "../../../../project/build-sources-driver.ts";
import { digestOfStamps, mayHaveChanged } from "../../../../project/build-stamps-driver.ts";
import { allImagesReadBy } from "../../../../project/dockerfile.ts";
import type { ResolvedProject } from "../../../../project/read/project-driver.ts";
import { cacheFolder } from "../../../setup/packages/cache-driver.ts";
import { digestOf } from "./build-record.ts";

export interface Surroundings {
  readonly resolved: Pick<ResolvedProject, "project" | "readPaths">;
  /** The project was read after this time. */
  readonly readSinceMs: number;
  /** The address of the cluster. */
  readonly cluster: string;
  /** The names of the project's own builds. */
  readonly ownImages: readonly string[];
  /** Only these images may replace a build. A skipped build has no hold, so a service must keep it. */
  readonly runningIds: readonly string[];
  readonly find: (image: string) => Promise<EngineImage | undefined>;
  readonly askRegistry: (image: string) => Promise<string | undefined>;
  readonly env: NodeJS.ProcessEnv;
}

interface Base {
  readonly name: string;
  readonly found: EngineImage | undefined;
}

interface Inputs {
  /** Covers all but the registries' images. */
  readonly digest: string;
  readonly bases: readonly Base[];
  readonly namesPlatform: boolean;
}

/** Any other field of `build` brings inputs that can't be compared, or asks for more than the image. */
const PLAIN_FIELDS = [
  ...["context", "dockerfile", "dockerfile_inline", "args", "target", "labels", "platforms"],
  ...["network", "extra_hosts", "shm_size", "ulimits"],
];
const BUILDER_VARIABLE =
  /^(BUILDX_|BUILDKIT_|COMPOSE_|DOCKER_(BUILDKIT|DEFAULT)|SOURCE_DATE_EPOCH)/;

export function comparerOf(
  surroundings: Surroundings,
): (recipe: Recipe) => Promise<Comparison | undefined> {
  const { resolved, readSinceMs, cluster, runningIds, env } = surroundings;
  const answers = new Map<string, Promise<string | undefined>>();
  const ask = (image: string) => answers.getOrInsertComputed(image, surroundings.askRegistry);
  return async (recipe) => {
    const { readPaths, project } = resolved;
    const inputs = readPaths && (await readInputs(surroundings, recipe));
    if (readPaths === undefined || inputs === undefined) return undefined;
    const file = join(cacheFolder(env), "builds", digestOf(recipe.name, [cluster, project.name]));
    // A record that is missing or torn equals no inputs.
    const [ofFiles, ofAll] = readOrEmpty(file).split(" ");
    const present = await recipe.present;
    // A registry is slow and counts its requests, so it is asked only where all else is the same.
    const isSame = present !== undefined && ofFiles === digestOf(present.Id, inputs.digest);
    const digests = isSame ? await registryDigests(inputs, present, ask) : new Map();
    const recordOf = (image: EngineImage): readonly string[] => {
      const remote = remoteBases(inputs, image).map((name) => digests.get(name));
      const facts = remote.includes(undefined) ? [] : [[inputs.digest, remote]];
      return [inputs.digest, ...facts].map((fact) => digestOf(image.Id, fact));
    };
    const mayStay = isSame && ofAll !== undefined && runningIds.includes(present.Id);
    return {
      isUnchanged: mayStay && ofAll === recordOf(present)[1],
      remember: async (image) => {
        // Compose has read the project again for the build, and may have found other arguments.
        const isSure =
          !mayHaveChanged(readPaths, readSinceMs) &&
          (await haveStayed(surroundings, inputs, digests));
        writeRecord(file, isSure ? recordOf(image) : []);
      },
    };
  };
}

/** Returns undefined if the build may have an input that is not known. */
async function readInputs(
  { resolved: { project }, ownImages, find, env }: Surroundings,
  { key, platforms }: Recipe,
): Promise<Inputs | undefined> {
  const { build = {}, platform } = project.services?.[key] ?? {};
  if (!Object.keys(build).every((field) => PLAIN_FIELDS.includes(field))) return undefined;
  if (mayUseOtherBuilder(env)) return undefined;
  // Docker's settings may give the build a proxy's address as an argument.
  const stamps = digestOfStamps(build, [join(configFolder(env), "config.json")]);
  const dockerfile = stamps && (await readDockerfile(build));
  const names = dockerfile ? allImagesReadBy(dockerfile, build.args)?.map(taggedImage) : undefined;
  if (names === undefined) return undefined;
  const bases = await Promise.all(names.map(async (name) => ({ name, found: await find(name) })));
  // The engine does not show a base that only BuildKit has pulled, so its name must tell of ONBUILD.
  const hidesInputs = ({ name, found }: Base): boolean =>
    ownImages.includes(name) || name.includes("onbuild") || Boolean(found?.Config?.OnBuild?.length);
  if (bases.some(hidesInputs)) return undefined;
  const variables = Object.entries(env).filter(([name]) => BUILDER_VARIABLE.test(name));
  const ofBases = bases.map(({ found }) => identityOf(found));
  const named = platform ?? build.platforms ?? env["DOCKER_DEFAULT_PLATFORM"];
  return {
    digest: digestOf(key, [stamps, build, platform, platforms, variables.sort(), ofBases]),
    bases,
    namesPlatform: named !== undefined || dockerfile?.includes("--platform") === true,
  };
}

function identityOf(image: EngineImage | undefined): string {
  return `${image?.Id} ${image?.Metadata?.LastTagTime}`;
}

/** Unlike a file's stamp, a tag that has moved during the build can move back later. */
async function haveStayed(
  { find, askRegistry }: Surroundings,
  { bases }: Inputs,
  digests: ReadonlyMap<string, string | undefined>,
): Promise<boolean> {
  const hasStayed = async ({ name, found }: Base): Promise<boolean> =>
    identityOf(await find(name)) === identityOf(found) &&
    (digests.get(name) === undefined || digests.get(name) === (await askRegistry(name)));
  // After Ctrl-C or the loss of the manager, nothing is known. The deploy itself reports those.
  const answers = await Promise.allSettled(bases.map(hasStayed));
  return answers.every((answer) => answer.status === "fulfilled" && answer.value);
}

/** Only the engine's own builder takes base images from the engine. */
function mayUseOtherBuilder(env: NodeJS.ProcessEnv): boolean {
  const builders = join(env["BUILDX_CONFIG"] || join(configFolder(env), "buildx"), "instances");
  if (env["BUILDX_BUILDER"]) return true;
  try {
    return existsSync(builders) && readdirSync(builders).length > 0;
  } catch (error) {
    return ifUnreadable(error as NodeJS.ErrnoException) ?? true;
  }
}

/** The builder asks the registry for each tag that the engine lacks, or has for another platform. */
function remoteBases({ bases, namesPlatform }: Inputs, built: EngineImage): readonly string[] {
  const isLocal = ({ found }: Base): boolean =>
    found !== undefined && !namesPlatform && found.Architecture === built.Architecture;
  return bases.flatMap((base) => (base.name.includes("@") || isLocal(base) ? [] : base.name));
}

async function registryDigests(
  inputs: Inputs,
  built: EngineImage,
  ask: Surroundings["askRegistry"],
): Promise<ReadonlyMap<string, string | undefined>> {
  const asked = remoteBases(inputs, built).map(async (name) => [name, await ask(name)] as const);
  return new Map(await Promise.all(asked));
}

/** A home folder may be read-only, as in a CI job. Each deploy then builds. */
function writeRecord(file: string, words: readonly string[]): void {
  try {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    writeFileSync(file, words.join(" "), { mode: 0o600 });
  } catch (error) {
    ifUnreadable(error as NodeJS.ErrnoException);
  }
}
