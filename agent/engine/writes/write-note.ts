/** Describes a call that makes the engine write files which the engine does not sync. */
import type { Instant } from "../../../shared/util/clock.ts";

export interface NotedVolume {
  readonly name: string;
  readonly options: Readonly<Record<string, string>>;
}

/** A torn image that can't be removed while this container exists. */
export interface DamagedImage {
  readonly kind: "damaged";
  readonly imageId: string;
  readonly name: string;
  readonly containerId: string;
}

export type EngineWrite =
  | DamagedImage
  /** The creation of a task's container, at which Docker copies the image's files into these empty volumes. */
  | { readonly kind: "fill"; readonly names: readonly string[] }
  /** A pull for a task. */
  | { readonly kind: "pull"; readonly image: string }
  /** A client's build, or any other call of a client that brings an image. */
  | { readonly kind: "build" | "load" }
  | { readonly kind: "volumes"; readonly volumes: readonly NotedVolume[] };

/** Stays on skepd's disk from before the call until the engine's files are on theirs. */
export interface WriteNote {
  readonly write: EngineWrite;
  /** Names the boot in which the call was made. */
  readonly boot: string;
  readonly sinceMs: Instant;
  /** The engine's data root, as skepd reaches it. */
  readonly root: string;
  /** The ids of the engine's images before the call. Absent if the call makes no image, or the engine gave no list. */
  readonly earlierImages?: readonly string[];
}

/** @param path without the API's version */
export function writeOfCall(method: string | undefined, path: string): EngineWrite | undefined {
  if (method !== "POST") return undefined;
  if (/^\/(?:build|grpc)\/?$/.test(path)) return { kind: "build" };
  return /^\/(?:images\/create|images\/load|commit)\/?$/.test(path) ? { kind: "load" } : undefined;
}

/** @param document the body of a client's call that creates a volume */
export function writeOfVolume(document: unknown): EngineWrite | undefined {
  const { Name: name, Driver, DriverOpts } = Object(document) as Record<string, unknown>;
  const entries = Object.entries(DriverOpts ?? {}).map(([key, value]) => [key, String(value)]);
  const isLocal = (Driver || "local") === "local";
  if (!isLocal || typeof name !== "string" || entries.length === 0) return undefined;
  return { kind: "volumes", volumes: [{ name, options: Object.fromEntries(entries) }] };
}

/** True if the image has appeared since one of these calls began, or is known to be damaged. */
export function isSuspect(imageId: string, notes: readonly WriteNote[]): boolean {
  return notes.some(({ write, earlierImages }) =>
    write.kind === "damaged"
      ? write.imageId === imageId
      : earlierImages?.includes(imageId) === false,
  );
}

export function makesImages({ kind }: EngineWrite): boolean {
  return kind !== "volumes" && kind !== "fill";
}

export function filledBy({ write }: WriteNote): readonly string[] {
  return write.kind === "fill" ? write.names : [];
}

export function volumeFolder({ root }: WriteNote, name: string): string {
  return `${root}/volumes/${encodeURIComponent(name)}/_data`;
}

export function damageText({ name, containerId }: DamagedImage): string {
  return `a power cut has damaged the image ${name}. Remove its container with \`docker rm -f ${containerId.slice(0, 12)}\`, then pull, build or load the image again`;
}

/** Returns the `opts.json` that Docker's local driver writes for each volume of the call. */
export function optionFilesOf({
  write,
  root,
}: WriteNote): readonly { readonly path: string; readonly text: string }[] {
  if (write.kind !== "volumes") return [];
  return write.volumes.map(({ name, options: { type = "", o = "", device = "" } }) => ({
    path: `${root}/volumes/${encodeURIComponent(name)}/opts.json`,
    text: JSON.stringify({ MountType: type, MountOpts: o, MountDevice: device }),
  }));
}
