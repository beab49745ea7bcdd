/** An object before and after a plan's changes. */
export type Pair<T> = readonly [before: T | undefined, after: T | undefined];

export function actionOf([before, after]: Pair<unknown>): "create" | "update" | "remove" {
  return before === undefined ? "create" : after === undefined ? "remove" : "update";
}
