/** Decides which names a stack may take, and whose objects the names in a spec mean. */

import { stackOrRunsStack } from "../../../../shared/domain/labels/run-label.ts";
import { fullNamesOf } from "../../../../shared/domain/labels/service-labels.ts";
import { networksOf } from "../../../../shared/domain/specs/spec-parts.ts";
import { show } from "../../../../shared/util/document.ts";
import type { NetworkId } from "../../../../shared/util/ids.ts";
import { nameKey } from "../../../store/schema.ts";
import type { ReadTx, Tables } from "../../../store/types.ts";
import { MEMBER_KINDS } from "../../stacks/members.ts";
import { allow, type Finding, type Scene } from "./rules.ts";

/** True if any object has the stack's label, whoever owns it. */
export function isStackInUse(tx: ReadTx, stack: string): boolean {
  return MEMBER_KINDS.some((kind) =>
    [...tx.all(kind)].some(({ spec }) => stackOrRunsStack(spec) === stack),
  );
}

/**
 * `shop_x_db` is a name of the stack `shop` only while there is no stack `shop_x`. The store and
 * DNS ignore case, so the same holds for `shop_X_db`.
 */
export function isNameOfStack(tx: ReadTx, stack: string, name: string): boolean {
  if (stack === "" || !name.startsWith(`${stack}_`)) return false;
  if (!name.includes("_", stack.length + 1)) return true;
  const hasName = (other = ""): boolean =>
    other.length > stack.length && nameKey(name).startsWith(`${nameKey(other)}_`);
  const stacks = new Set(Array.from(tx.all("ownedStack"), ({ id }): string | undefined => id));
  for (const kind of MEMBER_KINDS) tx.each(kind, ({ spec }) => stacks.add(stackOrRunsStack(spec)));
  return ![...stacks].some(hasName);
}

/** True for a service of the stack, also for one that a deploy has yet to create. */
export function isOwnService({ tx, stack, isOwn }: Scene, name: string): boolean {
  const [service] = tx.by("service", "name", name);
  return service === undefined ? isNameOfStack(tx, stack, name) : isOwn(service.owner);
}

/** Returns the secret that a label's value means. */
export function secretOfLabel(
  { tx, spec }: Pick<Scene, "tx" | "spec">,
  name: string,
): Tables["secret"] | undefined {
  return fullNamesOf(spec, name).flatMap((one) => tx.by("secret", "name", one))[0];
}

/**
 * A missing object counts as another's, because somebody else may create it later.
 * @param kind the kind of grant
 */
export function ifForeign(
  { isOwn }: Scene,
  kind: string,
  object: Tables["secret" | "config" | "network"] | undefined,
  typed: string,
): readonly Finding[] {
  if (object !== undefined && isOwn(object.owner)) return [];
  const name = object?.spec.Name ?? typed;
  return [{ grant: `${kind}=${name}`, value: show(name) }];
}

export function isSharedNetwork({ tx, isOwn }: Scene, target = ""): boolean {
  const network = tx.get("network", target as NetworkId);
  return network !== undefined && !isOwn(network.owner);
}

export function sharesNetwork(scene: Scene): boolean {
  return networksOf(scene.spec).some((target) => isSharedNetwork(scene, target));
}

/**
 * Judges a DNS name on a network that other stacks use, where it could draw their connections. The
 * service's short name must pass, because every deploy of a stack adds it.
 */
export function sharedName(scene: Scene, given: string): readonly Finding[] {
  const { tx, spec, stack, isOwn } = scene;
  const name = given.replace("{{.Task.Slot}}", "1");
  const isShort = `${stack}_${name}` === spec.Name;
  const isOfStack = isShort || isNameOfStack(tx, stack, name) || name.startsWith(`${stack}-`);
  const isTaken = tx.by("service", "name", name).some(({ owner }) => !isOwn(owner));
  const isHarmless = /^[\w-]+$/.test(name) && isOfStack && !isTaken;
  return isHarmless ? [] : [{ ...allow("shared-names"), value: show(given) }];
}
