/** Recognizes how severe a line of a log is, by the ways in which common loggers write it. */

export const LEVELS = ["debug", "info", "warning", "error"] as const;
export type Level = (typeof LEVELS)[number];

const WORDS: Readonly<Record<string, Level>> = {
  trace: "debug",
  debug: "debug",
  dbg: "debug",
  verbose: "debug",
  info: "info",
  inf: "info",
  information: "info",
  notice: "info",
  warn: "warning",
  wrn: "warning",
  warning: "warning",
  err: "error",
  error: "error",
  severe: "error",
  fatal: "error",
  ftl: "error",
  crit: "error",
  critical: "error",
  alert: "error",
  emerg: "error",
  emergency: "error",
  panic: "error",
};

/**
 * Only this many characters of a plain line are searched for a level. Further on, "error" is more
 * often a word of the message.
 */
const BEGINNING = 160;

/** Matches fields: `"level":"warn"`, `"severity":"ERROR"`, pino's `"level":30`, `level=info`. */
const FIELD = /(?:^|[\s{,"])(?:log\.)?(?:level|severity|lvl)"?\s*[=:]\s*"?([A-Za-z]+|\d+)/i;
/** Matches the prefix that Kubernetes' programs write: `I1224 03:12:00.000000`. */
const KLOG = /^([IWEF])\d{4} \d\d:/;
/** Matches syslog's priority prefix, such as `<3>`. */
const SYSLOG = /^<(\d{1,3})>/;
const names = Object.keys(WORDS);
const capitals = names.map((name) => name.toUpperCase()).join("|");
const anyCase = names
  .map(([first = "", ...rest]) => `[${first.toUpperCase()}${first}]${rest.join("")}`)
  .join("|");
/**
 * Matches `ERROR`, `[error]` and `Error:`, also after a time. It does not match "error" in a
 * sentence, where the word says nothing about the line's level.
 */
const WORD = new RegExp(
  `(?:^|[\\s[(|<])(?:(${capitals})(?=[\\]):|>\\s]|$)|(${anyCase})(?=[\\]):|>]))`,
);

export function levelOf(line: string): Level | undefined {
  const text = line.slice(0, BEGINNING);
  const field = FIELD.exec(line.startsWith("{") ? line : text)?.[1];
  if (field !== undefined) return /\d/.test(field) ? numbered(Number(field)) : named(field);
  const klog = KLOG.exec(text)?.[1];
  if (klog !== undefined) return klog === "I" ? "info" : klog === "W" ? "warning" : "error";
  const syslog = SYSLOG.exec(text)?.[1];
  if (syslog !== undefined) return severity(Number(syslog) % 8);
  const [, capital, word = capital] = WORD.exec(text) ?? [];
  return word === undefined ? undefined : named(word);
}

/**
 * Returns an expression, to be matched in any case, that finds every line of this level or above.
 * It finds other lines too, so `levelOf` has the last word.
 */
export function levelPattern(least: Level): string {
  const isWanted = (level: Level): boolean => LEVELS.indexOf(level) >= LEVELS.indexOf(least);
  const words = Object.entries(WORDS).flatMap(([word, level]) => (isWanted(level) ? word : []));
  const tens = { debug: "", info: "[3-9]", warning: "[4-9]", error: "[5-9]" }[least];
  const field = `(?:level|severity|lvl)"?\\s*[=:]\\s*"?(?:${tens}\\d|\\d{3})`;
  return [...words, field, "^[IWEF]\\d{4} ", "^<\\d+>"].join("|");
}

function named(word: string): Level | undefined {
  const key = word.toLowerCase();
  return Object.hasOwn(WORDS, key) ? WORDS[key] : undefined;
}

/** Converts the numeric levels of pino and bunyan, which go from 10 (trace) to 60 (fatal). */
function numbered(level: number): Level {
  if (level >= 50) return "error";
  if (level >= 40) return "warning";
  return level >= 30 ? "info" : "debug";
}

function severity(number: number): Level {
  if (number <= 3) return "error";
  if (number === 4) return "warning";
  return number <= 6 ? "info" : "debug";
}
