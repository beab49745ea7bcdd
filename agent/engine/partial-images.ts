/**
 * Recognizes an image whose packed layers the containerd store lacks. A pull skips a layer that
 * another image has unpacked, also if that one was compressed differently (moby/moby#49784). Such
 * an image runs, but `docker save` leaves the layer out.
 */

export interface InspectedImage {
  readonly Os?: string;
  readonly Architecture?: string;
  /** Only with the query `manifests`, from API 1.48 on. */
  readonly Manifests?: readonly { readonly Kind?: string; readonly Available?: boolean }[] | null;
}

/** Before Docker 29.1.2, the whole configuration of such an image is empty (moby/moby#51629). */
export function lacksConfig({ Os }: InspectedImage): boolean {
  return Os === "";
}

export function lacksLayers(image: InspectedImage): boolean {
  const platforms = (image.Manifests ?? []).filter(({ Kind }) => Kind === "image");
  return lacksConfig(image) || (platforms.length > 0 && !platforms.some((one) => one.Available));
}
