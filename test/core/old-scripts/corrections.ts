/**
 * Lists the steps that end differently than in the last release, on purpose. The changelog must
 * tell of each. An entry that no run meets fails the scenario, so a release empties this list.
 */

export interface Correction {
  readonly command: string;
  /** The release's result, and today's. */
  readonly results: readonly [before: string, now: string];
  /** The difference is a fault with any other CLI. */
  readonly onlyWith?: "old-cli";
  readonly reason: string;
}

export const CORRECTIONS: readonly Correction[] = [];
