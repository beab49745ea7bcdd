/**
 * Decides what a deploy does about the *open* paths of a service: those at which the engine
 * would make an anonymous volume, and which no adoption has named.
 *
 * |   | the service keeps its volumes | the deploy renews them | also                  | verdict   |
 * |---|-------------------------------|------------------------|-----------------------|-----------|
 * | A | yes                           | yes                    |                       | `name`    |
 * | B | yes                           | no                     | it gets a task anyway | `name`    |
 * | C | yes                           | no                     | its task stays        | `leave`   |
 * | D | no                            | yes                    | it exists already     | `restart` |
 * | E | no                            | otherwise              |                       | `leave`   |
 */

export interface OpenPathFacts {
  /** It has a single replica, and no label that discards the volumes. */
  readonly keeps: boolean;
  readonly renews: boolean;
  readonly exists: boolean;
  /** False if a new mount would be the only reason to replace a task, or to run a command again. */
  readonly getsNewTask: boolean;
}

/** `name` gives each path a lasting mount. `restart` lets the engines make new anonymous volumes. */
export function decideOpenPaths(facts: OpenPathFacts): "name" | "restart" | "leave" {
  const { keeps, renews, exists, getsNewTask } = facts;
  if (keeps) return renews || getsNewTask ? "name" : "leave";
  return renews && exists ? "restart" : "leave";
}
