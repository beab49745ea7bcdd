/**
 * Decides whether a manager that runs this release for the first time may begin.
 *
 * The store can't tell a live node that is too old from one that was stopped and upgraded: both
 * show their old version until a leader hears them. So the manager listens first. A node that runs
 * calls every manager within seconds, and each call names its version. Silence counts as a stop,
 * because a node may never come back.
 */

export interface OldNode {
  readonly name: string;
  readonly version: string;
}

export interface FirstStartFacts {
  /** A node that has shown that it runs, and that it is too old. */
  readonly met: OldNode | undefined;
  /** The other nodes that are stored as too old, and have not called with a newer version. */
  readonly unheard: readonly OldNode[];
  /** Every node that runs has had the time to call. */
  readonly hasListened: boolean;
  /**
   * - `none`: there is no leader, or it does not answer. It may be listening itself.
   * - `current`: this manager leads, or one that the store shows with this release.
   * - `unsure`: the leader is stored with an earlier release, and may have just been upgraded.
   * - `earlier`: it has answered for so long that it would have stored a new version.
   */
  readonly leader: "none" | "current" | "unsure" | "earlier";
}

export type FirstStartStep =
  | { readonly kind: "begin" }
  | { readonly kind: "wait" }
  | { readonly kind: "refuse"; readonly node: OldNode };

/**
 * |   | met | unheard | listened | leader       | step                                    |
 * |---|-----|---------|----------|--------------|-----------------------------------------|
 * | a | yes | -       | -        | -            | refuse                                  |
 * | b | no  | none    | -        | -            | begin                                   |
 * | c | no  | some    | -        | earlier      | refuse: the cluster was not stopped     |
 * | d | no  | some    | yes      | current      | begin: the others are stopped, or gone  |
 * | e | no  | some    | else                    | wait                                    |
 */
export function decideFirstStart(facts: FirstStartFacts): FirstStartStep {
  const { met, unheard, hasListened, leader } = facts;
  const node = met ?? (leader === "earlier" ? unheard[0] : undefined);
  if (node !== undefined) return { kind: "refuse", node };
  const begins = unheard.length === 0 || (hasListened && leader === "current");
  return { kind: begins ? "begin" : "wait" };
}

/** An agent pauses for at most two seconds before it tries the next manager. */
export function listeningMs(managers: number): number {
  return 2_500 * (managers + 1);
}
