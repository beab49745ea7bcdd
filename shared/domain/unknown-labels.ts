/** Tells a mistyped `skep.*` label from one that a user or a later version has made up. */
import { lettersOf, nearestTo } from "../spelling.ts";
import { LABEL_PREFIX, SERVICE_LABELS } from "./service-labels.ts";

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

const nameOf = (label: string): string => lettersOf(label).replace(PREFIX, "");

const KNOWN = Object.keys(SERVICE_LABELS).map((label) => ({ label, name: nameOf(label) }));

export function isUnknownLabel(label: string): boolean {
  return label.startsWith(LABEL_PREFIX) && !Object.hasOwn(SERVICE_LABELS, label);
}

/** Returns the known label that `label` misspells, as `skep.corn` and `SKEP_CRON` do. */
export function nearMissOf(label: string, value = ""): string | undefined {
  if (Object.hasOwn(SERVICE_LABELS, label) || !PREFIX.test(lettersOf(label))) return undefined;
  const given = nameOf(label);
  const candidates = KNOWN.filter(
    ({ label: known, name }) =>
      name === given || name.length >= ONE_SLIP_FROM || SERVICE_LABELS[known]?.accepts(value),
  );
  return nearestTo(given, candidates)?.label;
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
