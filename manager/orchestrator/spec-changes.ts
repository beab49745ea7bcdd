/** Names what differs between two specs, in one line for a service's history. */

import { BUILD_RECORD_LABEL, IMAGE_ID_LABEL } from "../../shared/domain/labels/service-labels.ts";
import { DEFAULTS, type ServiceSpec } from "../../shared/domain/spec.ts";
import { keepUnchanged } from "../../shared/domain/specs/same-spec.ts";
import { type Change, changesBetween } from "../../shared/util/changes.ts";
import { deepEqual } from "./dirty.ts";

type Fields = Readonly<Record<string, unknown>>;

/** Without their values: the environment may have passwords. */
export function changedFields(before: ServiceSpec, after: ServiceSpec): readonly string[] {
  const [old, current] = [flat(before), flat(keepUnchanged(before, after))];
  return changesBetween(Object.entries(old), Object.entries(current), isSame).map(
    ({ name, from, to }) =>
      name === "Image" || name === "Replicas" ? `${name} ${from ?? "-"} → ${to ?? "-"}` : name,
  );
}

/** In an object, because some defaults have a field's name. */
function isSame({ name, from, to }: Change<unknown>): boolean {
  return deepEqual({ [name]: from }, { [name]: to });
}

/** Leaves out what Skep derives, and nobody has changed: a built image's labels and `SharesHome`. */
function flat({ TaskTemplate: template, Mode: mode, SharesHome, ...spec }: ServiceSpec): Fields {
  const { ContainerSpec: container, ...task } = template ?? {};
  const { Labels: containerLabels, Image: image, ...fields } = container ?? {};
  const { [IMAGE_ID_LABEL]: imageId, ...ContainerLabels } = containerLabels ?? {};
  const { [BUILD_RECORD_LABEL]: _, ...Labels } = spec.Labels ?? {};
  const Replicas = mode?.Replicated && (mode.Replicated.Replicas ?? DEFAULTS.replicated.Replicas);
  const Image = image?.replace(/@sha256:.*/, "");
  const content = image?.slice(Image?.length) || imageId;
  const all: Fields = { Image, Replicas, ...fields, ContainerLabels, ...task };
  return { ...all, ...spec, ...(spec.Labels && { Labels }), "image content": content };
}
