/** Rewrites the fields of a cron expression for cron-times.ts, or names the field that is wrong. */
import { show } from "../../../shared/util/document.ts";
import type { Unclear } from "../../../shared/util/typed-text.ts";
import { parseCron } from "./cron-times.ts";

interface Field {
  readonly name: string;
  readonly first: number;
  readonly last: number;
  /** The names of the values, from `first` on. */
  readonly words?: readonly string[];
  /** Continues "takes …". */
  readonly takes?: string;
}

const MONTHS =
  "january february march april may june july august september october november december";
const DAYS = "sunday monday tuesday wednesday thursday friday saturday";

const DAY: Field = { name: "day of the month", first: 1, last: 31 };
const WEEKDAY: Field = {
  name: "day of the week",
  first: 0,
  last: 6,
  words: DAYS.split(" "),
  takes: "0 to 7 or SUN to SAT",
};
const YEAR: Field = { name: "year", first: 1, last: 9999 };
const FIELDS: readonly Field[] = [
  { name: "second", first: 0, last: 59 },
  { name: "minute", first: 0, last: 59 },
  { name: "hour", first: 0, last: 23 },
  DAY,
  { name: "month", first: 1, last: 12, words: MONTHS.split(" "), takes: "1 to 12 or JAN to DEC" },
  WEEKDAY,
  YEAR,
];

const FIVE_FIELDS = "minute, hour, day of the month, month and day of the week";

/** Returns the parts unchanged where the parser reads them as they are meant. */
export function respellFields(parts: readonly string[]): readonly string[] | Unclear {
  const problem = problemOfShape(parts);
  if (problem !== undefined) return { problem };
  const fields = parts.length === 5 ? FIELDS.slice(1) : FIELDS;
  const spelled: string[] = [];
  for (const [at, field] of fields.entries()) {
    const part = parts[at];
    if (part === undefined) break;
    const clean = isValid(part, field) ? part : respellField(part, field);
    if (!isValid(clean, field)) return { problem: problemOfField(part, field, parts.length) };
    spelled.push(clean);
  }
  return spelled;
}

function problemOfShape(parts: readonly string[]): string | undefined {
  const five = parts.slice(0, 5).join(" ");
  const sixth = parts[5] ?? "";
  const isCommand = /^[a-z_/.~$]/i.test(sixth) && !isValid(respellField(sixth, WEEKDAY), WEEKDAY);
  if (isCommand && parseCron(five) !== undefined) {
    return `${show(sixth)} is no day of the week: write ${five}, without a user or a command`;
  }
  if (parts.length < 5 || parts.length > 7) {
    const count = parts.length === 1 ? "1 field" : `${parts.length} fields`;
    return `this has ${count}: write five, for ${FIVE_FIELDS}`;
  }
  // Amazon's schedules end with a year, and have a `?` in one of their two day fields.
  const endsWithYear = /^\d{4}/.test(sixth) || parts[2] === "?" || parts[4] === "?";
  const isQuartz = parts[3] === "?" || sixth === "?";
  if (parts.length !== 6 || !endsWithYear || isQuartz) return undefined;
  const meant = sixth === "*" ? five : `0 ${five} ${sixth}`;
  const days = /\d/.test(parts[4] ?? "") ? ", where Sunday is 0 and Monday is 1" : "";
  return `six fields begin with the second, and have no year: write ${meant}${days}`;
}

function isValid(part: string, field: Field): boolean {
  return parseCron(FIELDS.map((one) => (one === field ? part : "*")).join(" ")) !== undefined;
}

function respellField(part: string, field: Field): string {
  const short = part.replace(/[a-z]{4,}/gi, (word) => {
    const isName = field.words?.some((name) => name.startsWith(word.toLowerCase()));
    return isName ? word.slice(0, 3) : word;
  });
  return short
    .split(",")
    .map((item) => (isValid(item, field) ? item : respellItem(item, field)))
    .join(",");
}

/** Rewrites a step without an end, like `5/15`, and a range that wraps, like `FRI-MON`. */
function respellItem(item: string, field: Field): string {
  const { first, last } = field;
  const [match, from, to, step] = /^(\w*)(?:-(\w+))?(?:\/(\d+))?$/.exec(item) ?? [];
  const start = from === "" && to === undefined ? first : numberOf(from, field);
  const end = to === undefined ? last : numberOf(to, field);
  if (match === undefined || start === undefined || end === undefined) return item;
  if (to === undefined) {
    if (step === undefined) return item;
    // A `*` in a day field would raise the question of how both day fields combine.
    const isAll = start === first && field !== DAY && field !== WEEKDAY;
    return isAll ? `*/${step}` : `${start}-${last}/${step}`;
  }
  if (field === YEAR || Number(step) === 0) return item;
  if (start <= end) return `${start}-${end}${step === undefined ? "" : `/${step}`}`;
  if (step === undefined) return `${rangeOf(start, last)},${rangeOf(first, end)}`;
  // Months differ in length, so the days after a month's end are unknown.
  if (field === DAY) return item;
  const size = last - first + 1;
  const count = Math.floor((end + size - start) / Number(step)) + 1;
  const values = Array.from({ length: count }, (_, i) => start + i * Number(step));
  return values.map((value) => (value > last ? value - size : value)).join(",");
}

const rangeOf = (from: number, to: number): string => (from === to ? `${from}` : `${from}-${to}`);

function numberOf(text: string | undefined, field: Field): number | undefined {
  if (text === undefined) return undefined;
  if (field === WEEKDAY && text === "7") return 0;
  const named = field.words?.findIndex((name) => name.slice(0, 3) === text.toLowerCase()) ?? -1;
  const value = /^\d+$/.test(text) ? Number(text) : field.first + named;
  return value >= field.first && value <= field.last ? value : undefined;
}

function problemOfField(part: string, field: Field, count: number): string {
  const { name, first, last, takes = `${first} to ${last}` } = field;
  const wrong = `${show(part)} is no ${name}`;
  if (/^H\b/.test(part)) return `${wrong}: H is Jenkins' hash, so choose one of ${takes} yourself`;
  const step = Number(/\/(\d+)$/.exec(part)?.[1] ?? 1);
  const size = last - first + 1;
  if (step === 0 || step > size) {
    return `${wrong}: a step counts within its field, so it takes 1 to ${size}`;
  }
  const order = count > 5 ? `, and ${count} fields begin with the second` : "";
  return `${wrong}: that field takes ${takes}${order}`;
}
