/** Finds what a caller may do, from its record in the cluster's state. */

import type { ApiCaller } from "../../../shared/domain/api/api-caller.ts";
import type { AccessRole } from "../../../shared/domain/objects.ts";
import { hasRole, waitsText } from "../../../shared/features/access/api.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { stackGrantsOf } from "../../store/owners.ts";
import { type PreviewStack, previewsIn } from "../../store/previews.ts";
import type { ReadTx } from "../../store/types.ts";

/** Among the stacks of the role `read`, it stands for all objects, also those of no team. */
export const ALL_STACKS = "*";

/** The rights of a limited caller, which is any but an admin. */
export interface Rights {
  readonly name: string;
  readonly role: Exclude<AccessRole, "admin">;
  /** The stacks that its record names. An admin may not have handed over all of them yet. */
  readonly stacks: readonly string[];
  /** The names of the stacks that it has, by the `owner` of their objects. */
  readonly owners: ReadonlyMap<string, string>;
  readonly seesAll: boolean;
  /** The networks as the present request names them. */
  readonly typedNetworks?: readonly string[];
  /** Its own grants, which hold in all its stacks. `grantsFor` adds those of a stack. */
  readonly grants: readonly string[];
  /** The grants of its stacks, by their names. */
  readonly stackGrants: ReadonlyMap<string, readonly string[]>;
  /** Set if these are the rights of a preview, and not of its caller. */
  readonly preview?: PreviewStack;
}

/** Returns the caller's grants for an object with this owner. */
export function grantsFor(rights: Rights, owner: string | undefined): readonly string[] {
  const { grants, stackGrants, owners } = rights;
  return [...grants, ...(stackGrants.get(owners.get(owner ?? "") ?? "") ?? [])];
}

/** The caller may see what it may use in any of its stacks. */
export function allGrants({ grants, stackGrants }: Rights): readonly string[] {
  return [grants, ...stackGrants.values()].flat();
}

/**
 * Returns undefined for an admin, and for Skep itself.
 * @throws UNAUTHENTICATED if the caller has no record, or it has expired or waits
 */
export function rightsOf(
  tx: Pick<ReadTx, "get" | "all">,
  caller: ApiCaller,
  now: Instant,
): Rights | undefined {
  if (caller.kind === "skep" || caller.kind === "admin") return undefined;
  if (caller.kind === "reader") return readerOfAll(caller.name);
  if (caller.kind !== "login") throw new ClusterError("UNAUTHENTICATED", "this needs a login");
  const access = tx.get("access", caller.accessId);
  if (access === undefined || access.expiresMs <= now) {
    const why = access === undefined ? "was removed" : "has expired";
    throw new ClusterError("UNAUTHENTICATED", `the login ${caller.name} ${why}`);
  }
  if (access.waits) throw new ClusterError("UNAUTHENTICATED", waitsText(access.name));
  const { name, role, stacks, grants } = access;
  if (role === "admin") return undefined;
  const owned = stacks.flatMap((stack) => tx.get("ownedStack", stack) ?? []);
  const owners = new Map(owned.map(({ id, owner }) => [owner, id]));
  const seesAll = role === "read" && stacks.includes(ALL_STACKS);
  const stackGrants = new Map(Object.entries(stackGrantsOf(tx, access) ?? {}));
  const rights = { name, role, stacks, owners, seesAll, grants, stackGrants };
  for (const { id, owner, preview } of previewsIn(tx)) {
    if (hasPreviewsOf(rights, preview.parent)) owners.set(owner, id);
  }
  return rights;
}

/** Whoever has a stack has its previews. */
export function hasPreviewsOf(rights: Rights, stack: string): boolean {
  return (
    [...rights.owners.values()].includes(stack) || allGrants(rights).includes(`previews=${stack}`)
  );
}

/** A preview has only what an admin has given to all previews of its parent, whoever deploys it. */
export function rightsOfPreview(tx: Pick<ReadTx, "get">, stack: PreviewStack): Rights {
  const { id, owner, preview } = stack;
  const settings = tx.get("previewSettings", preview.parent);
  const ofSites = settings && [
    `host=*.${settings.domain}`,
    ...(settings.tlsSecret === undefined ? [] : [`certificate=${settings.tlsSecret}`]),
  ];
  return {
    name: `the preview ${id}`,
    role: "deploy",
    stacks: [id],
    owners: new Map([[owner, id]]),
    seesAll: false,
    grants: [...(ofSites ?? []), ...(settings?.grants ?? [])],
    stackGrants: new Map(),
    preview: stack,
  };
}

function readerOfAll(name: string): Rights {
  const nothing = { owners: new Map(), grants: [], stackGrants: new Map() };
  return { name, role: "read", stacks: [ALL_STACKS], seesAll: true, ...nothing };
}

/** Variables' values, commands and configs' data are for those who may deploy. */
export function seesValues({ role }: Rights): boolean {
  return hasRole(role, "deploy");
}

/** @throws PERMISSION_DENIED */
export function requireRole({ name, role }: Rights, least: AccessRole, what: string): void {
  if (hasRole(role, least)) return;
  throw new ClusterError(
    "PERMISSION_DENIED",
    `${what}: ${name} has the role ${role}, expected ${least}`,
  );
}

/** True if the caller may see what has this owner. */
export function sees({ seesAll, owners }: Rights, owner: string | undefined): boolean {
  return seesAll || (owner !== undefined && owners.has(owner));
}
