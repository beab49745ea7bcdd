/** Finds the images that a team's stack has uploaded, and those that it uses. */
import type { Service, UploadedImage } from "../../../../shared/domain/objects.ts";
import { imageOf } from "../../../../shared/domain/specs/spec-parts.ts";
import type { ReadTx } from "../../../store/types.ts";

/** Returns the newest first. */
export function uploadsOf(tx: ReadTx, owner: string): readonly UploadedImage[] {
  return tx.by("uploadedImage", "owner", owner).toSorted((a, b) => b.number - a.number);
}

export function servicesOf(tx: ReadTx, owner: string): readonly Service[] {
  return [...tx.all("service")].filter((service) => service.owner === owner);
}

/** Includes the images of the stored versions of the stack and of its services. */
export function imagesUsedBy(tx: ReadTx, stack: string, owner: string): readonly string[] {
  const versions = [
    ...servicesOf(tx, owner).flatMap((one) => [one, ...tx.by("specRevision", "service", one.id)]),
    ...tx.by("stackVersion", "stack", stack).flatMap(({ services }) => services),
  ];
  return [...new Set(versions.map(({ spec }) => imageOf(spec)))].sort();
}
