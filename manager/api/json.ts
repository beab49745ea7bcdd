/** Formats times, bytes and addresses for the JSON of Docker's API. */

import type { Meta } from "../../shared/domain/objects.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { DAY_MS } from "../../shared/util/time-units.ts";

const NEVER = "0001-01-01T00:00:00Z";

/** Formatting a date is slow, and most times in a long list fall on few days. */
const DATES = Array.from({ length: 128 }, () => ({ day: -1, text: "" }));
const TWO_DIGITS = Array.from({ length: 60 }, (_, number) => String(number).padStart(2, "0"));
const ENDINGS = Array.from({ length: 1_000 }, (_, ms) => `${fractionOf(ms * 1e6)}Z`);

/** Formats a time like Go's RFC3339Nano. A missing time becomes Go's zero time. */
export function timestamp(ms: Instant | undefined, nanosBelowMs = 0): string {
  if (ms === undefined || ms <= 0) return NEVER;
  const day = Math.floor(ms / DAY_MS);
  const ofDay = Math.floor(ms - day * DAY_MS);
  const two = (unitMs: number): string | undefined => TWO_DIGITS[Math.floor(ofDay / unitMs) % 60];
  const ending =
    nanosBelowMs === 0
      ? ENDINGS[ofDay % 1_000]
      : `${fractionOf((ofDay % 1_000) * 1e6 + nanosBelowMs)}Z`;
  // V8 copies a short text at once. Each piece added to a longer one is a node of a tree.
  const time = `T${two(3_600_000)}:${two(60_000)}:${two(1_000)}`;
  return dateOf(day) + time + ending;
}

function dateOf(day: number): string {
  const at = day % DATES.length;
  const known = DATES[at];
  if (known?.day === day) return known.text;
  const [text = ""] = new Date(day * DAY_MS).toISOString().split("T");
  DATES[at] = { day, text };
  return text;
}

/** Formats a fraction of a second without trailing zeros, such as ".25". Returns "" for 0. */
function fractionOf(nanos: number): string {
  if (nanos === 0) return "";
  let [value, digits] = [nanos, 9];
  for (; value % 10 === 0; digits--) value /= 10;
  return `.${String(value).padStart(digits, "0")}`;
}

export interface RenderedMeta {
  readonly Version: { readonly Index: number };
  readonly CreatedAt: string;
  readonly UpdatedAt: string;
}

export function renderMeta(meta: Meta): RenderedMeta {
  return {
    Version: { Index: meta.versionIndex },
    CreatedAt: timestamp(meta.createdMs),
    UpdatedAt: timestamp(meta.updatedMs),
  };
}

/** Returns the host of `192.0.2.1:2377`, `[2001:db8::1]:2377` or an address without a port. */
export function bareAddress(addr: string): string {
  const bracketed = /^\[([^\]]*)\](?::\d+)?$/.exec(addr);
  if (bracketed !== null) return bracketed[1] ?? "";
  const parts = addr.split(":");
  return parts.length === 2 ? (parts[0] ?? "") : addr;
}
