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

export const CORRECTIONS: readonly Correction[] = [
  {
    command: "PASSWORD=one DATA=data2 skep up",
    results: ["exit 0", "exit 1"],
    reason: "a script is refused a deploy that leaves a service's data behind",
  },
  {
    command: "CI=true skep up",
    results: ["exit 0", "exit 1"],
    reason: "a script is refused a deploy that empties a running password",
  },
  {
    command: 'skep service restart "$NAME"',
    results: ["exit 0", "exit 1"],
    reason: "a script is refused a restart that loses the anonymous volumes of several replicas",
  },
  ...["skep down --volumes --yes", "PASSWORD=one skep down --volumes --yes"].map(
    (command): Correction => ({
      command,
      results: ["exit 0", "exit 1"],
      onlyWith: "old-cli",
      reason: "the release's CLI can't confirm the deletion of an only copy",
    }),
  ),
];
