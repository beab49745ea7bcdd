/** Parses the configuration of an uploaded image, and writes the image's manifest. */
import { parseDigest } from "../../../shared/domain/images/image-manifest.ts";
import { parseJson, refuse, show } from "../../../shared/util/document.ts";
import type { Digest } from "../../../shared/util/ids.ts";

export interface ImageConfig {
  readonly os: string;
  readonly architecture: string;
  /** The digests of the uncompressed layers, the lowest first. */
  readonly layers: readonly Digest[];
}

export interface Blob {
  readonly digest: Digest;
  readonly size: number;
}

export const MANIFEST_TYPE = "application/vnd.docker.distribution.manifest.v2+json";
const CONFIG_TYPE = "application/vnd.docker.container.image.v1+json";
const LAYER_TYPE = "application/vnd.docker.image.rootfs.diff.tar.gzip";
/** Engines run no image with more than about 125. */
const MAX_LAYERS = 256;

/** @throws INVALID_ARGUMENT */
export function parseImageConfig(bytes: Uint8Array): ImageConfig {
  const document = parseJson(bytes);
  // Nodes fetch content by digest alone, and would take such a document for an image of its own.
  if (
    fieldOf(document, "manifests") !== undefined ||
    fieldOf(fieldOf(document, "config"), "digest") !== undefined
  ) {
    refuse("Config", "a manifest: expected an image's configuration");
  }
  const layers = fieldOf(fieldOf(document, "rootfs"), "diff_ids");
  if (!Array.isArray(layers) || layers.length > MAX_LAYERS) {
    refuse("Config.rootfs.diff_ids", `expected a list of at most ${MAX_LAYERS} digests`);
  }
  return {
    os: wordIn(document, "os"),
    architecture: wordIn(document, "architecture"),
    layers: layers.map(
      (layer: unknown, at) =>
        (typeof layer === "string" ? parseDigest(layer) : undefined) ??
        refuse(`Config.rootfs.diff_ids[${at}]`, `${show(layer)}: expected a SHA-256 digest`),
    ),
  };
}

/** Engines match fields in any case, so a second spelling could show them other layers. */
function fieldOf(value: unknown, name: string): unknown {
  const fields: Readonly<Record<string, unknown>> = Object(value);
  const other = Object.keys(fields).find(
    (key) => key !== name && key.toUpperCase() === name.toUpperCase(),
  );
  return other === undefined ? fields[name] : refuse("Config", `${show(other)}: expected ${name}`);
}

function wordIn(document: unknown, name: string): string {
  const value = fieldOf(document, name);
  if (typeof value === "string" && /^\w{1,32}$/.test(value)) return value;
  return refuse(`Config.${name}`, `${show(value)}: expected a word like linux or amd64`);
}

/** Uses Docker's types, because Podman ignores the health check of an OCI image. */
export function formatManifest(config: Blob, layers: readonly Blob[]): string {
  return JSON.stringify({
    schemaVersion: 2,
    mediaType: MANIFEST_TYPE,
    config: { mediaType: CONFIG_TYPE, size: config.size, digest: config.digest },
    layers: layers.map(({ size, digest }) => ({ mediaType: LAYER_TYPE, size, digest })),
  });
}
