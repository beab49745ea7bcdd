/** What the checks of one client's write share. */

import { STACK_LABEL } from "../../../../shared/domain/labels/service-labels.ts";
import type { Service } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { grantOption } from "../../../../shared/features/access/grants.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { show } from "../../../../shared/util/document.ts";
import { isPreview } from "../../../store/previews.ts";
import type { WriteTx } from "../../../store/types.ts";
import { labelField } from "../needs/labels.ts";
import { deny } from "../needs/lacking.ts";
import { isNameOfStack } from "../needs/names.ts";
import type { Rights } from "../rights.ts";

export interface Guard {
  /** Checks nothing. */
  readonly tx: WriteTx;
  readonly rights: Rights;
  /** Who asks. Undefined for an admin, who has a guard only in a preview. */
  readonly login: string | undefined;
  /** True for an image that skepd has found the caller may run. */
  readonly mayRun: (image: string) => boolean;
  /** A deploy's check stores nothing, and its images have no digests yet. */
  readonly isCheck: boolean;
  /** The services as they were before this write, which may store one several times. By id. */
  readonly originals: ReadonlyMap<string, Service>;
  /** The volumes that had no record before this write. */
  readonly claimed: Set<string>;
}

/** Returns the owner of the caller's stack of that name. */
export function requireStack({ name, stacks, owners }: Rights, stack: string, field = ""): string {
  const [owner] = [...owners].find(([, its]) => its === stack) ?? [];
  if (owner !== undefined) return owner;
  const command = stacks.includes(stack)
    ? sh`skep access hand-over ${stack}`
    : `${sh`skep access update ${name}`} ${grantOption(`stack=${stack}`)}`;
  const why = `${field}${show(stack)} is no stack of ${name}`;
  return deny(`${why}. An admin gives it with: ${command}`);
}

/** Returns the owner of an object that a limited caller creates. */
export function ownerOfNew({ tx, rights }: Guard, name: string, label: string | undefined): string {
  // Only its label puts an object into a preview, because previews.ts goes by that.
  const ordinary = rights.stacks.filter((one) => !isPreview(tx.get("ownedStack", one)));
  const stacks = label === undefined ? ordinary : [label];
  if (label !== undefined) requireStack(rights, label, `${labelField(STACK_LABEL)}: `);
  const stack = stacks.find((one) => isNameOfStack(tx, one, name));
  if (stack !== undefined) return requireStack(rights, stack);
  const prefixes = stacks.map((one) => `${one}_`).join(" or ");
  return deny(
    `Name: ${show(name)}: expected a name that begins with ${prefixes}, and not with the name of another stack`,
  );
}

/** An object with another stack's label would show up in that stack's lists. */
export function checkRelabelling(
  { rights }: Guard,
  before: { readonly spec: ServiceSpec; readonly owner?: string },
  after: ServiceSpec,
): void {
  const [had, label] = [before.spec, after].map(({ Labels }) => Labels?.[STACK_LABEL]);
  const stack = rights.owners.get(before.owner ?? "");
  if (label === undefined || label === had || label === stack) return;
  deny(`${labelField(STACK_LABEL)}: ${show(label)}: expected ${stack}, whose object this is`);
}
