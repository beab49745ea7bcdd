/** Parses image names: `[registry/]path[:tag][@digest]`. */

export interface ImageReference {
  readonly name: string;
  readonly tag: string | null;
  readonly digest: string | null;
}

export function parseImageReference(image: string): ImageReference {
  const [beforeDigest = "", digest = null] = image.split("@", 2);
  const colon = beforeDigest.lastIndexOf(":");
  // An earlier colon belongs to the registry's port.
  const hasTag = colon > beforeDigest.lastIndexOf("/");
  return {
    name: hasTag ? beforeDigest.slice(0, colon) : beforeDigest,
    tag: hasTag ? beforeDigest.slice(colon + 1) : null,
    digest,
  };
}

export function isImageId(image: string): boolean {
  return /^sha256:[0-9a-f]{64}$/.test(image);
}

/** Returns the query of a pull. It asks for the digest if there is one, and else for the tag. */
export function pullQuery(reference: ImageReference): { fromImage: string; tag: string } {
  return { fromImage: reference.name, tag: reference.digest ?? reference.tag ?? "latest" };
}

/** Returns the name by which an engine that has the image finds it. */
export function localName(image: string): string {
  const { name, tag, digest } = parseImageReference(image);
  if (digest !== null) return `${name}@${digest}`;
  return tag === null && !isImageId(image) ? `${name}:latest` : image;
}

/** Encodes a name for the engine's routes, which accept slashes. */
export function encodeImageName(name: string): string {
  return name.split("/").map(encodeURIComponent).join("/");
}

export function imagePath(image: string): string {
  return `/images/${encodeImageName(localName(image))}`;
}
