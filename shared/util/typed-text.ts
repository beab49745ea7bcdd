/** Removes what editors, shells and YAML leave around a value that somebody typed. */

/** Says why a text has no single meaning, and what to write instead. */
export interface Unclear {
  readonly problem: string;
}

const INVISIBLE = /[\u200b-\u200d\u2060\ufeff]/g;
/** Word processors replace quotes with curly ones, and each language has its own pair. */
const QUOTED = [/^["“”„«»]([^"“”„«»]*)["“”„«»]$/, /^['‘’‚]([^'‘’‚]*)['‘’‚]$/, /^`([^`]*)`$/];

/** Returns the text without invisible characters, and without the spaces and quotes around it. */
export function bareText(typed: string): string {
  const text = typed.replace(INVISIBLE, "").trim();
  const inner = QUOTED.map((quoted) => quoted.exec(text)?.[1]).find((one) => one !== undefined);
  return inner === undefined ? text : bareText(inner);
}

const ON = ["on", "true", "yes", "1", "enable", "enabled"];
const OFF = ["off", "false", "no", "0", "disable", "disabled"];

/** Reads `on`, `True`, `"yes"`, `0` and the like. Returns undefined for any other text. */
export function parseSwitch(typed: string): boolean | undefined {
  const word = bareText(typed).toLowerCase();
  if (ON.includes(word)) return true;
  return OFF.includes(word) ? false : undefined;
}

/** Rewrites `[a, "b"]`, `a; b,` and a list with an item on each line to `a,b`. */
export function respellList(text: string): string {
  return text
    .replace(/^\[([^[\]]*)\]$/, "$1")
    .replace(/\s+/g, " ")
    .replace(/ ?([:=]) ?/g, "$1")
    .split(/[,; ]/)
    .map(bareText)
    .filter((item) => item !== "")
    .join(",");
}
