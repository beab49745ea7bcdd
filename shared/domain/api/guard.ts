/**
 * A change that works but is probably a mistake is *guarded*. The query parameter `guard` says
 * what the leader does with it. Without that, the leader goes on and warns.
 */

export const GUARD_PARAMETER = "guard";
export const GUARD_LEVEL = 5;
export const GUARDS = ["refuse", "accept"] as const;
export type Guard = (typeof GUARDS)[number];

const GUARD_REFUSAL = "nothing was changed, because of what would follow:";

export function guardRefusal(doubts: readonly string[]): string {
  return [GUARD_REFUSAL, ...doubts.map((doubt) => `  ${doubt}`)].join("\n");
}

/** Returns nothing for any other refusal. */
export function doubtsIn(message: string): readonly string[] {
  const [first, ...doubts] = message.split("\n  ");
  return first === GUARD_REFUSAL ? doubts : [];
}
