/** Image manifests, of Docker and of OCI: which content an image consists of. */
import { parseJson, refuse } from "../../util/document.ts";
import type { Digest } from "../../util/ids.ts";

export const MAX_MANIFEST_BYTES: number = 4 << 20;

export function parseDigest(text: string): Digest | undefined {
  return /^sha256:[0-9a-f]{64}$/.test(text) ? (text as Digest) : undefined;
}

export interface ImagePlatform {
  readonly architecture: string;
  readonly os: string;
  readonly variant?: string;
}

interface Child {
  readonly digest: Digest;
  /** Absent for attestations, which are no image. */
  readonly platform?: ImagePlatform;
}

export interface Manifest {
  readonly mediaType: string;
  /** Of an index: one manifest for each platform. */
  readonly manifests: readonly Child[];
  /** Describes the image of a single platform. */
  readonly config?: Digest;
  readonly layers: readonly Digest[];
  /** What the manifest claims of each layer, in bytes. Only for showing progress. */
  readonly layerSizes: readonly number[];
}

const OCI = "application/vnd.oci.image";

/** @throws INVALID_ARGUMENT */
export function parseManifest(bytes: Uint8Array): Manifest {
  const document = Object(parseJson(bytes)) as Record<string, unknown>;
  const { mediaType, config } = document;
  const isIndex = Array.isArray(document["manifests"]);
  const configDigest = isIndex ? undefined : digestOf(config, "config");
  return {
    mediaType: typeof mediaType === "string" ? mediaType : `${OCI}.${kindOf(isIndex)}.v1+json`,
    manifests: itemsOf(document, "manifests").map((item, i) => {
      const platform = platformOf((item as { readonly platform?: unknown }).platform);
      return { digest: digestOf(item, `manifests[${i}]`), ...(platform && { platform }) };
    }),
    ...(configDigest && { config: configDigest }),
    layers: itemsOf(document, "layers").map((item, i) => digestOf(item, `layers[${i}]`)),
    layerSizes: itemsOf(document, "layers").map((item) => Number(Object(item).size) || 0),
  };
}

/** Reads a manifest's `platform`, or an image's configuration. */
export function platformOf(value: unknown): ImagePlatform | undefined {
  const { architecture, os, variant } = Object(value) as Record<string, unknown>;
  if (typeof architecture !== "string" || typeof os !== "string" || os === "unknown")
    return undefined;
  return { architecture, os, ...(typeof variant === "string" && { variant }) };
}

function kindOf(isIndex: boolean): string {
  return isIndex ? "index" : "manifest";
}

function itemsOf(document: Record<string, unknown>, field: string): readonly unknown[] {
  const items = document[field] ?? [];
  return Array.isArray(items) ? items : refuse(`manifest.${field}`, "expected a list");
}

function digestOf(descriptor: unknown, field: string): Digest {
  const { digest } = Object(descriptor) as { readonly digest?: unknown };
  const parsed = typeof digest === "string" ? parseDigest(digest) : undefined;
  return parsed ?? refuse(`manifest.${field}.digest`, "expected a SHA-256 digest");
}
