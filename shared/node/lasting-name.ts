/** Names the volume that takes the place of an anonymous one. */
import { createHash } from "node:crypto";

/** @param end the slot, or a template for it */
export function lastingName(service: string, target: string, end: string): string {
  const place = createHash("sha256").update(target).digest("hex").slice(0, 8);
  return `${service}_${place}_${end}`;
}
