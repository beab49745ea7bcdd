/** Builds a project's images, and names each service's image so that skepd can pin it. */

import { BASE_LEVEL } from "../../../../../shared/domain/feature-level.ts";
import { taggedImage } from "../../../../../shared/domain/image-name.ts";
import type { ServiceSpec } from "../../../../../shared/domain/spec.ts";
import type { CliContext } from "../../../../context.ts";
import { CliError, EXIT } from "../../../../exit.ts";
import { NEW_IMAGE_TIMEOUT_MS } from "../../stack-api.ts";
import { IMAGE_LABEL } from "../convert/convert.ts";
import type { ClusterFacts } from "../convert/scope.ts";
import type { Service } from "../project/model.ts";
import type { ResolvedProject } from "../project/project-driver.ts";
import { loginFor } from "./logins-driver.ts";

export const RESOLVE_CHOICES = ["always", "changed", "never"] as const;

export interface ImageOptions {
  /** When to ask for a name's digest. The default follows each service's `pull_policy`. */
  readonly resolveImage?: (typeof RESOLVE_CHOICES)[number];
  readonly withRegistryAuth?: boolean;
}

export interface NamedImages {
  readonly services: readonly ServiceSpec[];
  /** By the service's name. */
  readonly logins: Readonly<Record<string, string>>;
}

interface Pin {
  readonly image: string;
  readonly platforms: readonly Platform[];
}

interface Platform {
  readonly Architecture?: string;
  readonly OS?: string;
}

interface Distribution {
  readonly Descriptor: { readonly digest: string };
  readonly Platforms?: readonly { readonly architecture: string; readonly os: string }[] | null;
}

/** A container label, so that a new image of the same name replaces the tasks. */
const IMAGE_ID_LABEL = "skep.image-id";
const KEEPING_POLICIES = ["missing", "if_not_present", "never"];

export function builtServices({ project }: ResolvedProject): readonly string[] {
  return Object.entries(project.services ?? {}).flatMap(([name, { build }]) =>
    build ? [name] : [],
  );
}

export async function buildImages(resolved: ResolvedProject): Promise<void> {
  const names = builtServices(resolved);
  if (names.length === 0) return;
  // With the containerd image store, attestations give each build another id, and every deploy
  // would replace the tasks.
  const env = { BUILDX_NO_DEFAULT_ATTESTATIONS: "1", ...process.env };
  await resolved.compose(["build", ...names], { shown: true, usesEngine: true, env });
}

export async function nameImages(
  context: CliContext,
  { project }: ResolvedProject,
  wanted: readonly ServiceSpec[],
  cluster: ClusterFacts,
  options: ImageOptions,
): Promise<NamedImages> {
  const services: ServiceSpec[] = [];
  const logins: Record<string, string> = {};
  for (const spec of wanted) {
    const { Name: name = "" } = spec;
    const service = project.services?.[name.slice(project.name.length + 1)] ?? {};
    const stored = cluster.running.find(({ Name }) => Name === name);
    const image = spec.Labels?.[IMAGE_LABEL] ?? "";
    const login = options.withRegistryAuth
      ? await loginFor(image, process.env, context.signal)
      : undefined;
    if (login !== undefined) logins[name] = login;
    const when = options.resolveImage ?? whenFor(service);
    const kept =
      when !== "always" && stored?.Labels?.[IMAGE_LABEL] === image ? pinOf(stored) : undefined;
    const asks = when !== "never" && cluster.level <= BASE_LEVEL;
    const pin = kept ?? (asks ? await askForPin(context, image, login) : undefined);
    const id = service.build && (await builtId(context, image, stored));
    services.push(withImage(spec, pin ?? { image: taggedImage(image), platforms: [] }, id));
  }
  return { services, logins };
}

function whenFor({ build, pull_policy: policy = "" }: Service): ImageOptions["resolveImage"] {
  return build === undefined && KEEPING_POLICIES.includes(policy) ? "changed" : "always";
}

function pinOf({ TaskTemplate: task }: ServiceSpec): Pin {
  return { image: task?.ContainerSpec?.Image ?? "", platforms: task?.Placement?.Platforms ?? [] };
}

/** A skepd of 0.2.0 leaves this to its client. Without an answer, each node pulls the tag. */
async function askForPin(
  context: CliContext,
  image: string,
  login: string | undefined,
): Promise<Pin | undefined> {
  const name = taggedImage(image);
  try {
    const { Descriptor, Platforms } = await context
      .api()
      .call<Distribution>(`/distribution/${name}/json`, {
        headers: login === undefined ? {} : { "X-Registry-Auth": login },
        signal: context.signal,
        timeoutMs: NEW_IMAGE_TIMEOUT_MS,
      });
    return {
      image: name.includes("@") ? name : `${name}@${Descriptor.digest}`,
      // Nodes report `armv7l` and the like, so Docker's CLI leaves `arm` out too.
      platforms: (Platforms ?? []).map(({ architecture, os }) => ({
        ...(architecture !== "arm" && { Architecture: architecture }),
        OS: os,
      })),
    };
  } catch (error) {
    if (error instanceof CliError && error.exitCode !== EXIT.interrupted) return undefined;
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
  return built?.Id ?? stored?.TaskTemplate?.ContainerSpec?.Labels?.[IMAGE_ID_LABEL];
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
