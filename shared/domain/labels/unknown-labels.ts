/** Tells a mistyped `skep.*` label from one that a user or a later version has made up. */
import { lettersOf, nearestTo } from "../../util/spelling.ts";
import { LABEL_PREFIX, type Label } from "./service-labels.ts";

/** The CLI knows the names of the labels, but not their values. */
export type KnownLabel = Pick<Label, "name" | "otherWords"> & Partial<Pick<Label, "parse">>;

/** Shorter names allow a slip only beside a value of the known label: `skep.app` is no typo. */
const ONE_SLIP_FROM = 4;
/** Only swapped letters: `step.cron` and `keep.volume` are other people's labels. */
const PREFIX = /^(?:skep|ksep|sekp|skpe)/;
/**
 * If Skep ignored a guess at a label of these families, it would expose something or lose data.
 * Each has the words that may follow `skep.` in such a guess.
 */
const VITAL_FAMILIES: readonly (readonly [family: string, words: readonly string[]])[] = [
  ["skep.http", ["http", "https"]],
  ["skep.publish", ["publish"]],
  ["skep.backup", ["backup", "backups"]],
];

const nameOf = (label: string): string => lettersOf(label).replace(PREFIX, "");

/** Returns a label's name in lower case, and without spaces, quotes and invisible characters. */
export function bareLabelName(label: string): string {
  return label.replace(/[\s\p{Cf}\p{Pi}\p{Pf}"'`„‚]/gu, "").toLowerCase();
}

function isKnown(label: string, known: readonly KnownLabel[]): boolean {
  return known.some(({ name }) => name === label);
}

export function isUnknownLabel(label: string, known: readonly KnownLabel[]): boolean {
  return label.startsWith(LABEL_PREFIX) && !isKnown(bareLabelName(label), known);
}

/** Returns the known label that `label` misspells, as `skep.corn` and `SKEP_CRON` do. */
export function nearMissOf(
  label: string,
  known: readonly KnownLabel[],
  value = "",
): string | undefined {
  if (isKnown(label, known) || !PREFIX.test(lettersOf(label))) return undefined;
  const given = nameOf(label);
  const candidates = known
    .map((one) => ({ label: one, name: nameOf(one.name) }))
    .filter(
      ({ label: { parse }, name }) =>
        name === given || name.length >= ONE_SLIP_FROM || parse?.(value) !== undefined,
    );
  return nearestTo(given, candidates)?.label.name;
}

function byOtherWord(label: string, known: readonly KnownLabel[]): string | undefined {
  const given = nameOf(label);
  return known.find(({ otherWords }) => otherWords?.includes(given))?.name;
}

/**
 * Says what is wrong with an unknown label that must not be ignored, such as `skep.http.basicauth`.
 * Its author would take an open site for protected, or data for backed up, or a job for scheduled.
 */
export function harmfulGuessProblem(
  label: string,
  known: readonly KnownLabel[],
): string | undefined {
  const bare = bareLabelName(label);
  if (isKnown(bare, known) || !PREFIX.test(lettersOf(label))) return undefined;
  const [prefix = "", word = "", ...rest] = bare.split(/[._]/);
  const isBelowWord = nameOf(prefix) === "" && rest.length > 0;
  const [family] = VITAL_FAMILIES.find(([, words]) => isBelowWord && words.includes(word)) ?? [];
  const guessed = [label, ...(isBelowWord && !family ? [`skep.${word}`] : [])];
  const meant = guessed.map((one) => byOtherWord(one, known)).find(isVital);
  if (meant !== undefined) return `unknown label: did you mean ${meant}?`;
  if (family === undefined) return undefined;
  const names = known.map(({ name }) => name).filter((name) => name.startsWith(family));
  return `unknown label: expected one of ${names.join(", ")}`;
}

/** The other words for `skep.http` itself, as in `skep.url`, are likely to be someone's notes. */
function isVital(name = ""): boolean {
  if (name === "skep.cron") return true;
  return name !== "skep.http" && VITAL_FAMILIES.some(([family]) => name.startsWith(family));
}

export function unknownLabelWarning(label: string, known: readonly KnownLabel[]): string {
  const given = nameOf(label);
  // `skep.timezone` lacks only the middle of `skep.cron.timezone`.
  const byEnd = known.find(({ name }) => lettersOf(name.split(".").pop() ?? "") === given);
  const meant = nearMissOf(label, known) ?? byOtherWord(label, known) ?? byEnd?.name;
  const hint = meant === undefined ? "" : `. Did you mean ${meant}?`;
  return `Skep does not know this label, so it has no effect${hint}`;
}
