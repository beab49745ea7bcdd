/** The two decisions about data that a service has left or leaves. `left.ts` finds their facts. */

export interface LeavingFacts {
  /** The service only drops the mount, and another one writes the storage as before. */
  readonly isKeptByOther: boolean;
  /** The nodes have looked, and found no data. */
  readonly isEmpty: boolean;
  /** A label, `skep up -V` or `skep volume leave` gives the data up, or the service returns to earlier ones. */
  readonly isGivenUp: boolean;
  /** `--yes`, or `--accept left-data`. */
  readonly isAccepted: boolean;
}

/**
 * |   | the data that a change leaves      | what follows                                       |
 * |---|------------------------------------|----------------------------------------------------|
 * | A | stay with another writer           | `nothing`                                          |
 * | B | are none, and given up or accepted | `nothing`                                          |
 * | C | are none so far                    | a `second-look`, since the old task may yet write  |
 * | D | are given up                       | a `warning` that says where they stay              |
 * | E | are anything else                  | a `guard`                                          |
 */
export function decideLeaving(
  facts: LeavingFacts,
): "nothing" | "second-look" | "warning" | "guard" {
  const { isKeptByOther, isEmpty, isGivenUp, isAccepted } = facts;
  if (isKeptByOther) return "nothing";
  if (isEmpty) return isGivenUp || isAccepted ? "nothing" : "second-look";
  return isGivenUp ? "warning" : "guard";
}

export interface LeftFacts {
  /** A label gives the data up, or this change leaves them again and has its own verdict. */
  readonly isSettled: boolean;
  readonly isReached: boolean;
  /** The service exists, and its previous spec did not reach the data. */
  readonly wasMissed: boolean;
  /** They were written in the place of earlier data, to which the service returns. */
  readonly isSuperseded: boolean;
}

/**
 * |   | a record that was `left` before this change | it    |
 * |---|---------------------------------------------|-------|
 * | A | is settled                                  | ends  |
 * | B | is reached again by this update             | stays |
 * | C | was reached already, or by a new service    | ends  |
 * | D | is superseded                               | ends  |
 * | E | is anything else                            | stays |
 *
 * In B the update may fail, and its automatic rollback leaves the data again without a check.
 */
export function staysLeft({ isSettled, isReached, wasMissed, isSuperseded }: LeftFacts): boolean {
  if (isSettled) return false;
  return isReached ? wasMissed : !isSuperseded;
}
