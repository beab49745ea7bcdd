/** Rewrites a schedule as crontabs, Kubernetes and people spell it into one for cron-times.ts. */
import { parseDuration, respellDuration } from "../../../shared/util/duration.ts";
import { bareText, type Unclear } from "../../../shared/util/typed-text.ts";
import { respellFields } from "./cron-fields.ts";
import { parseCron } from "./cron-times.ts";

/** `FRI#2` is a field, so a comment begins after a space, and not with a digit. */
const COMMENT = /\s#(?!\d).*$/s;
const ZONE = /^(?:CRON_)?TZ\s?=\s?(\S+)\s+/i;
const NICKNAMES = "@hourly, @daily, @weekly, @monthly or @yearly";
/** No valid expression comes near this length, and the limit bounds the leader's work. */
const MAX_CHARACTERS = 1_000;

/** Returns the time zone that `CRON_TZ=` or `TZ=` names before the expression. */
export function zoneIn(text: string): string | undefined {
  return ZONE.exec(withoutComment(text))?.[1];
}

const withoutComment = (text: string): string => bareText(text.replace(COMMENT, ""));

export function respellCron(text: string): string | Unclear {
  if (text === "" || text.length > MAX_CHARACTERS) return text;
  const expression = bareText(withoutComment(text).replace(ZONE, ""));
  const [, interval] = /^@?every\s+(.+)$/is.exec(expression) ?? [];
  if (interval !== undefined) return respellEvery(interval);
  if (/^@?[a-z]+$/i.test(expression)) return respellNickname(expression);
  const [, hour, minute] = /^([01]?\d|2[0-3]):([0-5]\d)$/.exec(expression)?.map(Number) ?? [];
  if (hour !== undefined)
    return { problem: `for each day at that time, write ${minute} ${hour} * * *` };
  if (/^(?:cron|rate)\(/.test(expression)) {
    return { problem: "this is Amazon's form: write five fields, or an interval like @every 5m" };
  }
  const given = expression.split(/\s+/);
  // No field ends with one of these signs, so a space beside one separates no fields.
  const joined = given
    .join(" ")
    .replace(/ ?[-–—−] ?/g, "-")
    .replace(/ ?, ?/g, ",");
  const parts = respellFields(joined.replace(/\/ (?=\d)|(?<=\*) \/(?=\d)/g, "/").split(" "));
  if ("problem" in parts) return parts;
  return parts.join(" ") === given.join(" ") ? expression : parts.join(" ");
}

function respellNickname(word: string): string | Unclear {
  const nickname = word.startsWith("@") ? word : `@${word.toLowerCase()}`;
  if (parseCron(nickname) !== undefined) return nickname;
  if (nickname.toLowerCase() !== "@reboot") return { problem: `the names are ${NICKNAMES}` };
  return {
    problem: "a cluster has no boot: a job without this label runs once when it is deployed",
  };
}

/** Each row has a unit in seconds, how many of them fill the next one, and the expression. */
const STEPS: readonly (readonly [seconds: number, of: number, spell: (step: string) => string])[] =
  [
    [604_800, 1, () => "0 0 * * 0"],
    [86_400, 1, () => "0 0 * * *"],
    [3_600, 24, (step) => `0 ${step} * * *`],
    [60, 60, (step) => `${step} * * * *`],
    [1, 60, (step) => `${step} * * * * *`],
  ];

/** Runs follow the clock, so only an interval that divides a minute, an hour or a day is exact. */
function respellEvery(interval: string): string | Unclear {
  const duration = respellDuration(/^[a-z]+$/i.test(interval) ? `1 ${interval}` : interval);
  if (typeof duration !== "string") return duration;
  const ms = parseDuration(duration);
  if (ms === undefined) return { problem: "@every takes a duration, like @every 5m" };
  for (const [seconds, of, spell] of STEPS) {
    const count = ms / 1_000 / seconds;
    if (Number.isInteger(count) && of % count === 0) return spell(count === 1 ? "*" : `*/${count}`);
  }
  return {
    problem:
      `runs follow the clock, so they cannot be exactly ${interval} apart: write seconds or ` +
      "minutes that divide 60, hours that divide 24, 1d or 1w, or list the times, like 0 6,15 * * *",
  };
}
