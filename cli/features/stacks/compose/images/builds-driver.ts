/** Builds on the manager's engine, and has the managers keep those very images. */

import { ONLY_ASKS_HEADER } from "../../../../../shared/domain/api/docker-api.ts";
import { markOf } from "../../../../../shared/domain/images/own-builds.ts";
import {
  BUILDS_PATH,
  type BuildRequest,
  type SharedBuild,
} from "../../../../../shared/domain/images/shared-build.ts";
import { NEW_IMAGE_TIMEOUT_MS } from "../../../../api/stack-api.ts";
import { withoutRoute } from "../../../../connection/api-client.ts";
import { type CliContext, warn } from "../../../../context/context.ts";
import type { BuildEngine, BuiltImage } from "../../../../project/build-driver.ts";
import type { ClusterFacts } from "../../../../project/convert/scope.ts";
import {
  architectureFor,
  imageArchitectureOf,
  orNothing,
  platformsOfNodes,
} from "../../../access/images/own-engine.ts";
import { architecturesOf } from "../../../access/images/project-images.ts";

export interface Pin {
  readonly image: string;
  readonly platforms: SharedBuild["Platforms"];
}

interface Distribution {
  readonly Descriptor?: { readonly digest?: string };
  /** The host that has built the image, if it is not the registry's. */
  readonly Source?: string;
}

/** After this, a build from the cache is the quicker way. */
const REGISTRY_TIMEOUT_MS = 3_000;

export function managersEngine(context: CliContext, cluster: ClusterFacts): BuildEngine {
  const api = context.api();
  const mark = ({ name, Id }: BuiltImage): Promise<unknown> => {
    const [repo, tag] = markOf(name, Id).split(":");
    return api.call(`/images/${Id}/tag`, { method: "POST", query: { repo, tag } });
  };
  return {
    run: { usesEngine: true, env: process.env },
    choosePlatforms: async (listed) => {
      const { Architecture = "", DriverStatus } = await api.call("/info");
      const nodes = architecturesOf(cluster);
      const preferred = architectureFor(imageArchitectureOf(Architecture), nodes);
      // Only the containerd image store holds an image for several platforms.
      const holdsSeveral = DriverStatus?.flat().includes("io.containerd.snapshotter.v1");
      return platformsOfNodes(listed, preferred, nodes).slice(0, holdsSeveral ? undefined : 1);
    },
    find: async (name) => {
      await api.pin();
      return api.find(`/images/${name}/json`);
    },
    mark,
    ranOutOfMemory: (withinMs) =>
      api.call(BUILDS_PATH).then(
        ({ OutOfMemoryAgoMs = Number.POSITIVE_INFINITY }) => OutOfMemoryAgoMs <= withinMs,
        // The build's own error stands.
        () => false,
      ),
    untag: (name) => api.call(`/images/${name}`, { method: "DELETE", query: { noprune: true } }),
  };
}

/** Returns undefined unless the registry answers soon, and the name means its image in the cluster. */
export async function registryDigestOf(
  context: CliContext,
  image: string,
): Promise<string | undefined> {
  const headers = { [ONLY_ASKS_HEADER]: "1" };
  const options = { headers, signal: context.signal, timeoutMs: REGISTRY_TIMEOUT_MS };
  const answer = await context
    .api()
    .call<Distribution>(`/distribution/${image}/json`, options)
    .catch(orNothing(context));
  return answer?.Source === undefined ? answer?.Descriptor?.digest : undefined;
}

export async function yieldBuild(
  context: CliContext,
  { name, Id }: BuiltImage,
  digest: string,
): Promise<void> {
  const body = { Name: name, ID: Id, YieldsTo: digest } satisfies BuildRequest;
  await context.api().call(BUILDS_PATH, { method: "POST", body });
}

/**
 * Returns undefined where skepd can't take a build by its id, so that the deploy names it as usual.
 * @param stored what the service runs
 */
export async function shareBuild(
  context: CliContext,
  { name, Id, RepoDigests }: BuiltImage,
  stored: Pin,
): Promise<Pin | undefined> {
  const [storedName, digest] = stored.image.split("@");
  // The service has this build from a registry. The classic store may give a copy another digest.
  const isPushed = digest !== Id && RepoDigests?.includes(name.replace(/:[^:]+$/, `@${digest}`));
  if (isPushed && storedName === name) return stored;
  const asked = context.api().call(BUILDS_PATH, {
    method: "POST",
    body: { Name: name, ID: Id } satisfies BuildRequest,
    signal: context.signal,
    timeoutMs: NEW_IMAGE_TIMEOUT_MS,
  });
  const shared = await asked.catch(withoutRoute);
  if (shared?.Image === undefined) return undefined;
  for (const warning of shared.Warnings) warn(context, warning);
  return { image: shared.Image, platforms: shared.Platforms };
}
