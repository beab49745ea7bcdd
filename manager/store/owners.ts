/** Finds the team that has an object, as the `owner` of its OwnedStack. Undefined means none. */
import { stackOrRunsStack } from "../../shared/domain/labels/run-label.ts";
import type { Access } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { parseFolderName } from "../../shared/domain/volumes/folders.ts";
import { placesOf } from "../../shared/features/sites/labels.ts";
import { sitesIn } from "./sites.ts";
import type { Change, ReadTx } from "./types.ts";
import { recordOfVolume } from "./volume-patterns.ts";

/** Returns the owner of what an admin creates with this spec's label. */
export function ownerByLabel(tx: Pick<ReadTx, "get">, spec: ServiceSpec): string | undefined {
  return tx.get("ownedStack", stackOrRunsStack(spec) ?? "")?.owner;
}

/** @param name a volume's name, or the name of a folder's home */
export function ownerOfVolume(tx: Pick<ReadTx, "get" | "by">, name: string): string | undefined {
  const folder = parseFolderName(name);
  if (folder === undefined) return recordOfVolume(tx, name)?.owner;
  return tx.by("service", "name", folder.service)[0]?.owner;
}

/** Returns the grants that a login shares with its stacks, by their names, or undefined for none. */
export function stackGrantsOf(
  tx: Pick<ReadTx, "get">,
  { role, stacks }: Access,
): Readonly<Record<string, readonly string[]>> | undefined {
  const owned = role === "deploy" ? stacks.flatMap((name) => tx.get("ownedStack", name) ?? []) : [];
  const shared = owned.flatMap(({ id, grants }) => (grants ? [[id, grants] as const] : []));
  return shared.length > 0 ? Object.fromEntries(shared) : undefined;
}

export function stackOfOwner(
  tx: Pick<ReadTx, "by">,
  owner: string | undefined,
): string | undefined {
  return tx.by("ownedStack", "owner", owner ?? "")[0]?.id;
}

/** A host whose paths belong to several owners has none. */
export function ownerOfHost(tx: Pick<ReadTx, "by">, host: string): string | undefined {
  const isOfHost = (place: string): boolean => place === host || place.startsWith(`${host}/`);
  const sites = sitesIn(tx).filter(({ spec }) => placesOf(spec).some(isOfHost));
  return commonOwner(sites.map(({ owner }) => owner));
}

/** Returns undefined unless all are the same. */
export function commonOwner(owners: readonly (string | undefined)[]): string | undefined {
  return owners.every((owner) => owner === owners[0]) ? owners[0] : undefined;
}

/** For the kinds whose changes are events. */
export function ownerOfChange(tx: ReadTx, change: Change): string | undefined {
  switch (change.table) {
    case "service":
    case "network":
    case "secret":
    case "config":
      return (change.after ?? change.before).owner;
    case "volumeHome":
    case "volumeBackup":
      return ownerOfVolume(tx, (change.after ?? change.before).id);
    case "volumeMove": {
      const { volumes } = change.after ?? change.before;
      return commonOwner(volumes.map(({ name }) => ownerOfVolume(tx, name)));
    }
    case "hostCertificate":
      return ownerOfHost(tx, (change.after ?? change.before).id);
    default:
      return undefined;
  }
}
