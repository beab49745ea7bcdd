/** Decides what the filters of a prune call select, as Docker does. Pure. */
import type { Instant } from "../util/clock.ts";
import { parseDuration } from "../util/duration.ts";
import { type Filters, refuse } from "./docker-query.ts";

export const NETWORK_PRUNE_FILTERS = ["label", "label!", "until"] as const;

type Labels = Readonly<Record<string, unknown>> | null | undefined;

/** @param wanted each is KEY or KEY=VALUE */
export function hasAllLabels(labels: Labels, wanted: readonly string[]): boolean {
  return wanted.every((one) => {
    const equals = one.indexOf("=");
    const key = equals < 0 ? one : one.slice(0, equals);
    if (!labels || !Object.hasOwn(labels, key)) return false;
    return equals < 0 || labels[key] === one.slice(equals + 1);
  });
}

/** Several `label!` spare only an object that has all of them. */
export function labelsAllowPrune(filters: Filters, labels: Labels): boolean {
  const sparing = filters.get("label!");
  if (sparing !== undefined && hasAllLabels(labels, sparing)) return false;
  return hasAllLabels(labels, filters.get("label") ?? []);
}

const SECONDS = /^\d{1,11}(?:\.\d{1,9})?$/;
const DATE = /^(\d{4}-\d\d-\d\d)(?:T(\d\d)(:\d\d(?::\d\d(?:\.\d{1,9})?)?)?)?(Z|[+-]\d\d:\d\d)?$/;

/**
 * Objects that were created after this time are spared. The filter is an age such as `1h30m`,
 * seconds since the epoch, or a date, which is in this machine's time zone unless it names one.
 */
export function untilOf(filters: Filters, now: Instant): Instant {
  const [text, ...others] = filters.get("until") ?? [];
  if (text === undefined) return Number.POSITIVE_INFINITY;
  if (others.length > 0) refuse("filters", "more than one until filter specified");
  const age = parseDuration(text);
  if (age !== undefined) return now - age;
  if (SECONDS.test(text)) return Number(text) * 1000;
  const [, day, hour = "00", rest = ":00", zone = ""] = DATE.exec(text) ?? [];
  const date = day === undefined ? Number.NaN : Date.parse(`${day}T${hour}${rest}${zone}`);
  if (!Number.isNaN(date)) return date;
  const given = JSON.stringify(text.slice(0, 40));
  return refuse("filters", `until: ${given}: expected an age, a date, or seconds since the epoch`);
}
