/**
 * Keeps the rebuild of an unchanged project from replacing tasks that have data. Such a service has
 * a record of its build, which the next build is compared with:
 *
 * | the new build has | the service |
 * |---|---|
 * | the same content, apart from Compose's labels | keeps its image |
 * | other content from the same sources | gets the new image, unless its `pull_policy` keeps the old one |
 * | other sources, or unknown ones | gets the new image |
 */
import { taggedImage } from "../../../../../shared/domain/images/image-name.ts";
import { BUILD_RECORD_LABEL } from "../../../../../shared/domain/labels/service-labels.ts";
import type { ServiceSpec } from "../../../../../shared/domain/spec.ts";
import { imageOf } from "../../../../../shared/domain/specs/spec-parts.ts";
import { mountsOf } from "../../../../../shared/domain/volumes/kept-mounts.ts";
import { type CliContext, warn } from "../../../../context/context.ts";
import type { BuiltImage, EngineImage } from "../../../../project/build-driver.ts";
import { digestOfSources, readDockerfile } from "../../../../project/build-sources-driver.ts";
import { imagesReadBy } from "../../../../project/dockerfile.ts";
import { rebuildPolicyOf } from "../../../../project/pull-policy.ts";
import type { Service } from "../../../../project/read/model.ts";
import { findOwnEngine, orNothing } from "../../../access/images/own-engine.ts";
import { inspectImage } from "../../../access/images/upload-driver.ts";
import { digestOf, UNKNOWN, withArguments, withRecord } from "./build-record.ts";
import {
  buildableImages,
  idOf,
  type NamedImages,
  type Naming,
  pinOf,
  withImage,
  yieldNames,
} from "./images-driver.ts";

interface BuildFacts {
  readonly sources: string | undefined;
  readonly content: unknown;
}

interface Rebuild {
  readonly verdict: "take" | "keep" | "same";
  readonly record: string | undefined;
}

export async function settleRebuilds(
  context: CliContext,
  named: NamedImages,
  rebuilds: Naming,
): Promise<NamedImages> {
  const { project, cluster, builds } = rebuilds;
  const storedOf = ({ Name }: ServiceSpec): ServiceSpec =>
    cluster.running.find((one) => one.Name === Name) ?? {};
  const changeOf = (spec: ServiceSpec): string => `${imageOf(storedOf(spec))} ${imageOf(spec)}`;
  const judged = await Promise.all(
    named.services.map(async (spec) => ({
      spec,
      ...(await judge(context, spec, storedOf(spec), rebuilds)),
    })),
  );
  const having = (...verdicts: readonly Rebuild["verdict"][]): readonly ServiceSpec[] =>
    judged.filter(({ verdict }) => verdicts.includes(verdict)).map(({ spec }) => spec);
  // Services that share an image stay together, so a dump's client still fits its database.
  const dropped = new Set(having("keep", "same").map(changeOf));
  const kept = named.services.filter((spec) => dropped.has(changeOf(spec)));
  const built = builds.built.filter((key) =>
    kept.some(({ Name }) => Name === `${project.name}_${key}`),
  );
  await yieldNames(context, project, cluster, { ...builds, built });
  for (const { Name } of having("keep")) {
    warn(
      context,
      `${Name} keeps its image, because it has data and its sources are unchanged. --pull always takes the new build`,
    );
  }
  const services = judged.map(({ spec, record }) => {
    const stored = storedOf(spec);
    const pinned = kept.includes(spec) ? withImage(spec, pinOf(stored), idOf(stored)) : spec;
    const key = builds.built.find((one) => spec.Name === `${project.name}_${one}`) ?? "";
    // A plan builds nothing.
    const build = builds.images?.has(key) ? project.services?.[key]?.build : undefined;
    const recorded = withRecord(pinned, record);
    return build ? withArguments(recorded, build) : recorded;
  });
  return { ...named, services };
}

async function judge(
  context: CliContext,
  spec: ServiceSpec,
  stored: ServiceSpec,
  rebuilds: Naming,
): Promise<Rebuild> {
  const { project, options, builds } = rebuilds;
  const record = stored.Labels?.[BUILD_RECORD_LABEL];
  const [image, oldImage] = [imageOf(spec), imageOf(stored)];
  const makers = [...(builds.images ?? [])].filter(([, { name }]) => image.startsWith(`${name}@`));
  const [key = "", built] =
    makers.find(([one]) => spec.Name === `${project.name}_${one}`) ?? makers[0] ?? [];
  if (built === undefined || !hasData(spec, built)) return { verdict: "take", record };
  const service = project.services?.[key] ?? {};
  const facts = await factsOf(service, spec, built);
  const asNew = recordOf(image, facts).join(" ");
  if (options.cache === false || image === oldImage || !oldImage.startsWith(`${built.name}@`))
    return { verdict: "take", record: asNew };
  const asOld = recordOf(oldImage, facts);
  const [hasSameSources, hasSameContent] = asOld.map(
    (part, at) => part !== UNKNOWN && part === record?.split(" ")[at],
  );
  if (hasSameContent) return { verdict: "same", record: asOld.join(" ") };
  const isUnchanged = hasSameSources && !(await readsThroughImage(context, service, rebuilds));
  const verdict = isUnchanged ? rebuildPolicyOf(service, options.pull) : "take";
  return { verdict, record: verdict === "keep" ? record : asNew };
}

/** True if the project's files may reach the build through another of its builds, or by ONBUILD. */
async function readsThroughImage(
  context: CliContext,
  { build = {} }: Service,
  { project, cluster }: Naming,
): Promise<boolean> {
  const bases = imagesReadBy((await readDockerfile(build)) ?? "", build.args).map(taggedImage);
  const own = buildableImages(project);
  // The engine does not show a base that only BuildKit has pulled, so its name must tell.
  if (bases.some((base) => own.includes(base) || base.includes("onbuild"))) return true;
  const engine = cluster.isLimited ? await findOwnEngine(context) : undefined;
  const find = (base: string): Promise<EngineImage | undefined> =>
    engine
      ? inspectImage(context, engine.run, base)
      : context.api().find<EngineImage>(`/images/${base}/json`).catch(orNothing(context));
  return (await Promise.all(bases.map(find))).some((image) => image?.Config?.OnBuild?.length);
}

function hasData(spec: ServiceSpec, { Config }: BuiltImage): boolean {
  if (spec.Mode?.ReplicatedJob || spec.Mode?.GlobalJob) return false;
  const writes = mountsOf(spec).some(({ Type, ReadOnly }) => Type !== "tmpfs" && !ReadOnly);
  return writes || Object.keys(Config?.Volumes ?? {}).length > 0;
}

async function factsOf(
  { build = {} }: Service,
  spec: ServiceSpec,
  { RootFS, Config }: BuiltImage,
): Promise<BuildFacts> {
  const { platforms } = pinOf(spec);
  const digest = await digestOfSources(build);
  const labels = Object.entries(Config?.Labels ?? {}).filter(
    ([name]) => !name.startsWith("com.docker.compose."),
  );
  // Engines differ in the empty fields that they show. The legacy builder notes the parent in `Image`.
  const config = Object.entries({ ...Config, Labels: labels, Image: "" }).filter(
    ([, value]) => value,
  );
  const architectures = platforms.map(({ Architecture }) => Architecture);
  // An engine shows only one of several platforms, so the sources must vouch for the others.
  const isWhole = RootFS?.Layers !== undefined && (platforms.length <= 1 || digest !== undefined);
  return {
    sources: digest && `${digest} ${architectures}`,
    content: isWhole
      ? [RootFS.Layers, config.sort(), architectures, platforms.length > 1 && digest]
      : undefined,
  };
}

function recordOf(image: string, { sources, content }: BuildFacts): readonly string[] {
  return [sources, content].map((fact) => (fact === undefined ? UNKNOWN : digestOf(image, fact)));
}
