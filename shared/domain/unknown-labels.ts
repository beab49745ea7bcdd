/** Tells a mistyped `skep.*` label from one that a user or a later version has made up. */
import { LABEL_PREFIX, SERVICE_LABELS } from "./service-labels.ts";

/** Shorter names allow one slip. With two, `skep.core` would count as `skep.cron`. */
const TWO_SLIPS_FROM = 8;
/** Shorter names allow a slip only beside a value of the known label: `skep.app` is no typo. */
const ONE_SLIP_FROM = 4;
/** Only swapped letters: `step.cron` and `keep.volume` are other people's labels. */
const PREFIX = /^(?:skep|ksep|sekp|skpe)/;
/** What people type for a label whose name they do not remember. */
const OTHER_WORDS: ReadonlyMap<string, string> = new Map([
  ["schedule", "skep.cron"],
  ["crontab", "skep.cron"],
  ["crontz", "skep.cron.timezone"],
  ["dependson", "skep.after"],
]);

/** Without case, quotes, spaces and separators. */
const lettersOf = (text: string): string => text.toLowerCase().replace(/[^\p{L}\p{N}]/gu, "");
const nameOf = (label: string): string => lettersOf(label).replace(PREFIX, "");

const KNOWN = Object.keys(SERVICE_LABELS).map((label) => ({ label, name: nameOf(label) }));

export function isUnknownLabel(label: string): boolean {
  return label.startsWith(LABEL_PREFIX) && !Object.hasOwn(SERVICE_LABELS, label);
}

/** Returns the known label that `label` misspells, as `skep.corn` and `SKEP_CRON` do. */
export function nearMissOf(label: string, value = ""): string | undefined {
  if (Object.hasOwn(SERVICE_LABELS, label) || !PREFIX.test(lettersOf(label))) return undefined;
  const given = nameOf(label);
  const near = KNOWN.flatMap(({ label: known, name }) => {
    const isTooShort = name.length < ONE_SLIP_FROM && !SERVICE_LABELS[known]?.accepts(value);
    const most = isTooShort ? 0 : name.length < TWO_SLIPS_FROM ? 1 : 2;
    if (Math.abs(name.length - given.length) > most) return [];
    const slips = slipsBetween(given, name);
    return slips > most ? [] : [{ known, slips }];
  });
  return near.sort((a, b) => a.slips - b.slips)[0]?.known;
}

export function unknownLabelWarning(label: string): string {
  const given = nameOf(label);
  // `skep.timezone` lacks only the middle of `skep.cron.timezone`.
  const longer = KNOWN.find(
    ({ label: known }) => lettersOf(known.split(".").pop() ?? "") === given,
  );
  const meant = nearMissOf(label) ?? OTHER_WORDS.get(given) ?? longer?.label;
  const hint = meant === undefined ? "" : `. Did you mean ${meant}?`;
  return `Skep does not know this label, so it has no effect${hint}`;
}

/** Counts added, missing, changed and swapped letters: the optimal string alignment distance. */
function slipsBetween(a: string, b: string): number {
  const rows: number[][] = [];
  const at = (i: number, j: number): number => rows[i]?.[j] ?? Number.POSITIVE_INFINITY;
  for (let i = 0; i <= a.length; i++) {
    const row = [i];
    rows.push(row);
    for (let j = 1; j <= b.length; j++) {
      const isSwap = a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      const changed = at(i - 1, j - 1) + (a[i - 1] === b[j - 1] ? 0 : 1);
      const swapped = isSwap ? at(i - 2, j - 2) + 1 : changed;
      row.push(Math.min(at(i - 1, j) + 1, at(i, j - 1) + 1, changed, swapped));
    }
  }
  return at(a.length, b.length);
}
