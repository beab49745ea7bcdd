/** Tells whether a service still has the spec that the waiting command gave it. */

import type { StackChange, StackResult } from "../../shared/domain/api/stack.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { rangeOf } from "../../shared/domain/specs/replica-range.ts";
import { isSameSpec } from "../../shared/domain/specs/same-spec.ts";
import {
  withFileIds,
  withForceUpdateOf,
  withReplicasOf,
} from "../../shared/domain/specs/spec-parts.ts";
import { covers, firstNameOf, isEngineName } from "../../shared/domain/volumes/image-volumes.ts";
import { mountsOf, targetOf, withMounts } from "../../shared/domain/volumes/kept-mounts.ts";

/**
 * As in a stack's history, these are no other version: a restart, the count of a service that
 * follows its load, an adopted volume, and new data in a secret or a config from outside the stack.
 * A further label undoes nothing either, unless the command has removed that label.
 *
 * @param before the spec that the command has replaced, if that is known
 */
export function isReplaced(
  { Specs, Changes }: Pick<StackResult, "Specs" | "Changes">,
  { ID }: StackChange,
  present: ServiceSpec,
  before: ServiceSpec = {},
): boolean {
  const own = Specs?.[ID];
  if (own === undefined) return false;
  const plain = (spec: ServiceSpec): ServiceSpec =>
    withFileIds(withForceUpdateOf({}, spec), ({ kind, name, id }) =>
      Changes.some(({ Kind, Name }) => Kind === kind && Name === name) ? id : "",
    );
  const known = { ...before.Labels, ...own.Labels };
  const labels = Object.entries(present.Labels ?? {}).filter(([key]) => Object.hasOwn(known, key));
  const labelled = { ...present, Labels: Object.fromEntries(labels) };
  const counted = rangeOf(own) === undefined ? labelled : withReplicasOf(own, labelled);
  const mounts = mountsOf(counted).filter(
    (mount) => !isEngineName(firstNameOf(mount)) || covers(own, targetOf(mount)),
  );
  const unadopted =
    mounts.length < mountsOf(counted).length ? withMounts(counted, mounts) : counted;
  return !isSameSpec(plain(own), plain(unadopted));
}
