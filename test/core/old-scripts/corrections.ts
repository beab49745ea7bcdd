/**
 * Lists the steps that end differently than in the last release, on purpose. The changelog must
 * tell of each. An entry that no run meets fails the scenario, so a release empties this list.
 */

export interface Correction {
  readonly command: string;
  /** The release's result, and today's. */
  readonly results: readonly [before: string, now: string];
  readonly reason: string;
}

export const CORRECTIONS: readonly Correction[] = [
  {
    command: "PASSWORD=one CACHE=cache2 skep up --careful",
    results: ["exit 1", "exit 0"],
    reason: "A change of mounts is not guarded if the storage holds no data.",
  },
  {
    command: "PASSWORD=one DATA_PATH=/srv skep up --careful",
    results: ["exit 0", "exit 1"],
    reason: "The release let a mount move to a path that the program can't know, without a word.",
  },
  {
    command: 'skep service restart "$NAME"',
    results: ["exit 0", "asks, exit 0"],
    reason: "The release dropped the data in the replicas' anonymous volumes without a question.",
  },
  {
    command: "CI=true skep up",
    results: ["asks, exit 0", "exit 0"],
    reason: "If CI is set, nobody can answer a guard's question, so skep warns and continues.",
  },
];
