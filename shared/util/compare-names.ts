/**
 * `localeCompare` with options takes ten times as long, which shows with many tasks. Made at its
 * first use, because it would cost each program's start 10 ms.
 */
let collator: Intl.Collator | undefined;

/** Sorts `web.2` before `web.10`. */
export function compareNames(a: string, b: string): number {
  collator ??= new Intl.Collator("en", { numeric: true });
  return collator.compare(a, b);
}
