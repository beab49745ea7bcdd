/**
 * Has a function for each kind of reason. `rest` is the free text that a reason does not hold:
 * advice, remarks, or an engine's own words.
 */
export type WordsTable<Reason extends { readonly kind: string }> = {
  readonly [Kind in Reason["kind"]]: (
    reason: Reason & { readonly kind: Kind },
    rest: string,
  ) => string;
};

/** Leaves out the separator if there is no rest. */
export function followedBy(text: string, separator: string, rest: string | undefined): string {
  return rest ? `${text}${separator}${rest}` : text;
}

export function waitsForEndOf(what: string): string {
  return `waits for the end of ${what}`;
}

/** @param id absent if the caller may not see the task */
export function taskTitle(id: string | undefined): string {
  return id === undefined ? "a task of another stack" : `task ${id.slice(0, 12)}`;
}
