/** Draws the kinds and their victims from a seed. */
import { seededRng } from "../../../../shared/util/rng.ts";

/** A bystander neither leads nor has the database. */
export const ROLES = ["leader", "database", "bystander"] as const;
export type Role = (typeof ROLES)[number];

export interface Draw {
  readonly kind: string;
  readonly role: Role;
}

/** Each kind comes once before any comes again. More draws only add to the end. */
export function drawKinds(
  seed: number,
  count: number,
  kinds: readonly string[],
  roles: readonly Role[],
): readonly Draw[] {
  const rng = seededRng(seed);
  const deck: string[] = [];
  return Array.from({ length: count }, () => {
    if (deck.length === 0) deck.push(...kinds);
    const [kind] = deck.splice(rng.below(deck.length), 1);
    return { kind, role: roles[rng.below(roles.length)] };
  });
}
