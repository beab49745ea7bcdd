/** Has the engine check an update's new container every 250 ms, without a change of the task's spec. */

import type { ContainerSpec, HealthConfig } from "../../../shared/domain/spec.ts";
import { targetOf } from "../../../shared/domain/volumes/kept-mounts.ts";
import { MISSING } from "../../../shared/domain/volumes/volume-identity.ts";
import { speaks } from "../../engine/address.ts";
import type { EngineClient } from "../../engine/client-driver.ts";
import { imagePath } from "../../engine/image-reference.ts";
import { type InspectedImage, lacksConfig } from "../../engine/partial-images.ts";
import { earlyProbes } from "../../health/health.ts";
import type { RunnableTask } from "../runtime.ts";
import type { EngineVolumes } from "./volumes-driver.ts";

interface Engine {
  readonly client: Pick<EngineClient, "call" | "version" | "isPodman">;
  readonly volumes: Pick<EngineVolumes, "identity">;
}

interface ImageConfig {
  readonly Healthcheck?: HealthConfig | null;
  readonly Volumes?: Readonly<Record<string, object>> | null;
}

const START_INTERVAL_SINCE = "1.44";

/** @param image the engine's name of the image */
export async function withEarlyCheck(
  runnable: RunnableTask,
  image: string,
  engine: Engine,
  signal: AbortSignal,
): Promise<RunnableTask> {
  const { spec, checksEarly } = runnable;
  const container = spec.TaskTemplate?.ContainerSpec ?? {};
  const ofImage = checksEarly && (await inspectImage(engine, image, signal));
  const early = ofImage && earlyProbes(container.Healthcheck, ofImage.Healthcheck ?? undefined);
  if (!early || (await getsNewVolume(engine, container, ofImage, signal))) return runnable;
  const ContainerSpec = { ...container, Healthcheck: { ...container.Healthcheck, ...early } };
  return { ...runnable, spec: { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec } } };
}

/** Returns undefined for an engine that has no start interval, and for an image that it can't describe. */
async function inspectImage(
  { client }: Engine,
  image: string,
  signal: AbortSignal,
): Promise<ImageConfig | undefined> {
  const hasStartInterval = speaks(await client.version(signal), START_INTERVAL_SINCE);
  if (!hasStartInterval || (await client.isPodman(signal))) return undefined;
  type Inspected = (InspectedImage & { readonly Config?: ImageConfig | null }) | undefined;
  const path = `${imagePath(image)}/json`;
  const found = await client.call<Inspected>("GET", path, { expected: [404] }, signal);
  return found === undefined || lacksConfig(found) ? undefined : (found.Config ?? {});
}

/** The managers compare only the specs' mounts, and don't know which volumes the engine will make. */
async function getsNewVolume(
  { volumes }: Engine,
  { Mounts = [] }: ContainerSpec,
  { Volumes }: ImageConfig,
  signal: AbortSignal,
): Promise<boolean> {
  const lasting = Mounts.filter(({ Source }) => Source).map((mount) => targetOf(mount));
  const declared = Object.keys(Volumes ?? {}).map((Target) => targetOf({ Target }));
  if (declared.some((path) => !lasting.includes(path))) return true;
  for (const { Type, Source, ReadOnly } of Mounts) {
    if (Type !== "volume" || ReadOnly) continue;
    if (!Source || (await volumes.identity(Source, signal)) === MISSING) return true;
  }
  return false;
}
