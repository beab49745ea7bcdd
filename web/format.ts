/** Formats times and amounts in the same way for every view. */
import type { Instant } from "../shared/util/clock.ts";

const CLOCK = { hour: "2-digit", minute: "2-digit", second: "2-digit" } as const;
const MINUTE = new Intl.DateTimeFormat("en-GB", { hour: "2-digit", minute: "2-digit" });
const DAY = new Intl.DateTimeFormat("en-GB", { weekday: "short", day: "numeric" });
const DATE = new Intl.DateTimeFormat("en-GB", {
  day: "numeric",
  month: "short",
  hour: "2-digit",
  minute: "2-digit",
});
const MOMENT = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short", ...CLOCK });

/** Formats a number of cores, with fewer decimals for larger numbers: "0.25", "3.5", "12". */
export function formatCores(cores: number): string {
  if (cores > 0 && cores < 1) return String(Number(cores.toFixed(2)));
  return String(cores < 10 ? Number(cores.toFixed(1)) : Math.round(cores));
}

/** Formats a count with its noun: "1 task", "3 tasks". */
export function formatCount(count: number, one: string, many: string = `${one}s`): string {
  return `${count.toLocaleString("en")} ${count === 1 ? one : many}`;
}

/** Formats a time like "24 Dec, 03:12:07", in the browser's time zone. */
export function formatMoment(at: Instant): string {
  return MOMENT.format(at);
}

/** Formats a label for a time axis: "Thu 24" if `byDay` is true, otherwise "03:12". */
export function formatTick(at: Instant, byDay: boolean): string {
  return (byDay ? DAY : MINUTE).format(at);
}

/** Formats a time like "03:12" if it is less than a day before `now`, else like "24 Dec, 03:12". */
export function formatWhen(at: Instant, now: Instant): string {
  return (now - at < 86_400_000 ? MINUTE : DATE).format(at);
}

/** Cuts every digest in a text to 12 digits, as Docker does: "nginx:1.27@sha256:0123456789ab". */
export function shortDigests(text: string): string {
  return text.replace(/(sha256:[0-9a-f]{12})[0-9a-f]{52}/g, "$1");
}

/** Formats a part of a whole like "37%". The part is undefined if it was not measured. */
export function formatShare(part: number | undefined, whole: number): string {
  return part === undefined || whole === 0 ? "–" : `${Math.round((100 * part) / whole)}%`;
}
