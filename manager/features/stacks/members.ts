/** Finds the objects of a stack. A stack is no object: its members carry its name as a label. */

import type { StackObjectKind } from "../../../shared/domain/api/stack.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { Labels } from "../../../shared/domain/spec.ts";
import { refuse, show } from "../../../shared/util/document.ts";
import type { ReadTx, Tables } from "../../store/types.ts";

export const MEMBER_KINDS: readonly StackObjectKind[] = ["service", "network", "secret", "config"];

interface Labelled {
  readonly spec: { readonly Name?: string; readonly Labels?: Labels };
}

export function stackOf({ spec }: Labelled): string | undefined {
  return spec.Labels?.[STACK_LABEL];
}

export function nameOf({ spec }: Labelled): string {
  return spec.Name ?? "";
}

/**
 * Returns the members in the order of their names. Old versions of files are among them.
 * @param withLeaving also the removed services that stay until a step has ended
 */
export function membersOf<Kind extends StackObjectKind>(
  tx: ReadTx,
  kind: Kind,
  stack: string,
  withLeaving = false,
): readonly Tables[Kind][] {
  const members: Tables[Kind][] = [];
  // A label that was changed later moves nothing into a team's stack, or out of one.
  const owner = tx.get("ownedStack", stack)?.owner;
  tx.each(kind, (object) => {
    if (!withLeaving && "hold" in object && object.hold?.isLeaving) return;
    if (stackOf(object) === stack && object.owner === owner) members.push(object);
  });
  return members.sort((a, b) => (`${nameOf(a)} ${a.id}` < `${nameOf(b)} ${b.id}` ? -1 : 1));
}

export function hasMembers(tx: ReadTx, stack: string): boolean {
  return MEMBER_KINDS.some((kind) => membersOf(tx, kind, stack, true).length > 0);
}

/** Returns the stack's object of that name. Refuses the name if another object has it. */
export function ownObject<Kind extends "service" | "network">(
  tx: ReadTx,
  kind: Kind,
  stack: string,
  name: string,
): Tables[Kind] | undefined {
  const [found] = tx.by(kind, "name", name);
  if (found === undefined || stackOf(found) === stack) return found;
  const named = tx.get("ownedStack", stack) ? "another stack" : `the stack ${show(stackOf(found))}`;
  const owner = stackOf(found) === undefined ? "no stack" : named;
  const otherwise = kind === "network" ? ", or declare it as external" : "";
  const message = `already exists and belongs to ${owner}: remove it or choose another name`;
  return refuse("", `${message}${otherwise}`, "ALREADY_EXISTS");
}
