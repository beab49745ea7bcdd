/** Rewrites a time zone as people type it, and knows the names that mislead. */
import { lettersOf, nearestTo } from "../../../shared/util/spelling.ts";
import type { Unclear } from "../../../shared/util/typed-text.ts";
import { isTimezone } from "./cron-times.ts";

/** Several zones use each of these abbreviations. Node.js reads it as the first one. */
const AMBIGUOUS: ReadonlyMap<string, readonly string[]> = new Map([
  ["ACT", ["Australia/Darwin", "Australia/Sydney", "America/Rio_Branco"]],
  ["ART", ["Africa/Cairo", "America/Argentina/Buenos_Aires"]],
  ["AST", ["America/Anchorage", "America/Halifax", "Asia/Riyadh"]],
  ["BST", ["Asia/Dhaka", "Europe/London"]],
  ["CST", ["America/Chicago", "Asia/Shanghai", "America/Havana"]],
  ["ECT", ["Europe/Paris", "America/Guayaquil"]],
  ["IST", ["Asia/Kolkata", "Europe/Dublin", "Asia/Jerusalem"]],
  ["NST", ["Pacific/Auckland", "America/St_Johns"]],
  ["SST", ["Pacific/Guadalcanal", "Pacific/Pago_Pago", "Asia/Singapore"]],
]);

/** Each of these abbreviations names the offset of one season. The zone follows both seasons. */
const SEASONS: ReadonlyMap<string, string> = new Map([
  ["AEDT", "Australia/Sydney"],
  ["AEST", "Australia/Sydney"],
  ["CDT", "America/Chicago"],
  ["CEST", "Europe/Berlin"],
  ["EDT", "America/New_York"],
  ["EEST", "Europe/Athens"],
  ["EST", "America/New_York"],
  ["MDT", "America/Denver"],
  ["MST", "America/Denver"],
  ["NZDT", "Pacific/Auckland"],
  ["NZST", "Pacific/Auckland"],
  ["PDT", "America/Los_Angeles"],
  ["WEST", "Europe/Lisbon"],
]);

const AREAS = "Africa America Antarctica Asia Atlantic Australia Europe Indian Pacific".split(" ");
const OFFSET = /^(UTC|GMT)? ?([+-]) ?(\d\d?)(?::?(\d\d))?$/i;

export function respellZone(text: string): string | Unclear {
  const several = AMBIGUOUS.get(text.toUpperCase());
  if (several !== undefined) {
    return { problem: `several zones are called ${text}: write ${several.join(" or ")}` };
  }
  if (isTimezone(text)) return text;
  const offset = OFFSET.exec(text);
  if (offset !== null) return respellOffset(offset);
  const zone = SEASONS.get(text.toUpperCase());
  if (zone !== undefined) {
    return { problem: `${text} holds for a part of the year only: write a place, like ${zone}` };
  }
  if (/^local(?:time)?$/i.test(text)) {
    return { problem: "any manager may lead, and their local zones may differ: name the zone" };
  }
  if (text.toUpperCase() === "Z") return "UTC";
  const name = text
    .split(/[/\\]/)
    .map((part) => part.trim().replace(/\s+/g, "_"))
    .join("/");
  const found = [name, ...AREAS.map((area) => `${area}/${name}`)].filter(isTimezone);
  // `Istanbul` lies in two areas, and `West` or `North` in Australia is no city.
  const meant = new Set(found.map(canonicalZone));
  const isDirection = /^(?:north|south|west)$/i.test(name);
  if (meant.size === 1 && !isDirection) return found[0] ?? text;
  const zones = Intl.supportedValuesOf("timeZone").map((one) => ({ one, name: lettersOf(one) }));
  const near = nearestTo(lettersOf(text), zones);
  return near === undefined ? text : { problem: `did you mean ${near.one}?` };
}

function canonicalZone(timeZone: string): string {
  return new Intl.DateTimeFormat("en", { timeZone }).resolvedOptions().timeZone;
}

/** The zones below `Etc/` have POSIX's sign, which is the opposite of the usual one. */
function respellOffset([text, base, sign, hours, minutes = "0"]: RegExpExecArray):
  | string
  | Unclear {
  if (Number(minutes) !== 0) return { problem: "name a place with that offset, like Asia/Kolkata" };
  const count = Number(hours);
  if (count === 0) return "UTC";
  if (base === undefined) return `Etc/GMT${sign === "+" ? "-" : "+"}${count}`;
  return {
    problem:
      `${text} is ahead of UTC for some programs and behind it for others: name a place, or write ` +
      `Etc/GMT-${count} for ${count} h ahead of UTC, or Etc/GMT+${count} for ${count} h behind it`,
  };
}

/** Says how Skep reads a valid name, if people often mean something else by it. */
export function zoneWarning(name: string): string | undefined {
  const [read, ...others] = AMBIGUOUS.get(name.toUpperCase()) ?? [];
  if (read !== undefined) {
    return `${name} means ${read} here. Write that name, or another like ${others.join(" or ")}`;
  }
  const zone = SEASONS.get(name.toUpperCase());
  if (zone !== undefined) return `${name} has no summer time. ${zone} follows the local clock`;
  const [, sign, hours] = /^Etc\/GMT([+-])([1-9]\d?)$/i.exec(name) ?? [];
  if (hours === undefined) return undefined;
  const [side, other] = sign === "+" ? ["behind", "-"] : ["ahead of", "+"];
  return `${name} is ${hours} h ${side} UTC. For UTC${sign}${hours}, write Etc/GMT${other}${hours}`;
}
