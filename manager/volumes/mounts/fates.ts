/** The two decisions about data that a service has left or leaves. `left.ts` finds their facts. */

export interface LeavingFacts {
  /** The service only drops the mount, and another one writes the storage as before. */
  readonly isKeptByOther: boolean;
  /** The nodes have looked, and found no data. */
  readonly isEmpty: boolean;
  /** A label or `skep up -V` gives the data up, or the service returns to earlier ones. */
  readonly isGivenUp: boolean;
  /** `--yes`. */
  readonly isAccepted: boolean;
}

export interface LeavingVerdict {
  readonly weight?: "warning" | "guard";
  /** The state of the record to store. A `kept` one waits for the second look. */
  readonly stores?: "kept" | "left";
}

/**
 * |   | the data that a change leaves         | weight  | record |
 * |---|---------------------------------------|---------|--------|
 * | A | stay with another writer              |         |        |
 * | B | are none, and given up or accepted    |         |        |
 * | C | are none so far                       |         | `kept` |
 * | D | are given up                          | warning |        |
 * | E | are accepted                          | guard   |        |
 * | F | are anything else                     | guard   | `left` |
 */
export function decideLeaving(facts: LeavingFacts): LeavingVerdict {
  const { isKeptByOther, isEmpty, isGivenUp, isAccepted } = facts;
  if (isKeptByOther) return {};
  if (isEmpty) return isGivenUp || isAccepted ? {} : { stores: "kept" };
  if (isGivenUp) return { weight: "warning" };
  return isAccepted ? { weight: "guard" } : { weight: "guard", stores: "left" };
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
