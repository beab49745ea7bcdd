/** Reads and prints sizes. Programs rely on each printed form, so none of them may change. */

const PREFIXES = "bkmgtp";
const SIZE = /^(\d+(?:\.\d*)?|\.\d+)(e[+-]?\d+)?\s?(?:([kmgtp])i?|b)?b?$/i;

/**
 * Parses Docker's `64m`, `512 MB` or `1.5GiB` into bytes. As in Docker, all units are powers of
 * 1024. Returns undefined for anything else.
 */
export function parseSize(text: string): number | undefined {
  const [, number, exponent = "", prefix = "b"] = SIZE.exec(text) ?? [];
  if (number === undefined) return undefined;
  const unit = 1024 ** PREFIXES.indexOf(prefix.toLowerCase());
  const bytes = Math.trunc(Number(number + exponent) * unit);
  return Number.isFinite(bytes) ? bytes : undefined;
}

const SIZES = ["B", "KiB", "MiB", "GiB", "TiB"];
const MIB = 2 ** 20;
const MB = 1e6;

/** Shows three digits: "512 MiB", "1.50 GiB". */
export function formatBytes(bytes: number): string {
  let value = bytes;
  let unit = 0;
  while (value >= 1024 && unit < SIZES.length - 1) {
    value /= 1024;
    unit++;
  }
  // From 999.5 on, three digits would need an exponent.
  const digits = value >= 999.5 ? value.toFixed(0) : value.toPrecision(3);
  return `${unit === 0 ? value : digits} ${SIZES[unit]}`;
}

/** Works like `formatBytes`, but without zeros at the end: "1.5 GiB", "2 GiB". */
export function formatTrimmedBytes(bytes: number): string {
  return formatBytes(bytes).replace(/\.0+ |(\.\d*[1-9])0+ /, "$1 ");
}

/** Shows one decimal at most, and none from 10 on: "1.5 GiB", "12 GiB". */
export function formatShortBytes(bytes: number): string {
  const names = [...SIZES, "PiB"];
  const power = bytes < 1024 ? 0 : Math.floor(Math.log2(bytes) / 10);
  const index = Math.min(power, names.length - 1);
  const value = bytes / 1024 ** index;
  return `${value < 10 ? Number(value.toFixed(1)) : Math.round(value)} ${names[index]}`;
}

/** Never shows more than there is: "1023 MiB", "1.9 GiB". */
export function formatBytesRoundedDown(bytes: number): string {
  const mib = Math.max(0, Math.floor(bytes / MIB));
  return mib < 1024 ? `${mib} MiB` : `${Math.floor((10 * mib) / 1024) / 10} GiB`;
}

/** Keeps one unit, for sizes that are compared: "4144 MiB". */
export function formatMebibytes(bytes: number): string {
  return `${Math.round(bytes / MIB)} MiB`;
}

/** Shows an image's progress in Docker's decimal unit: "12 of 340 MB". */
export function megabytesOf(bytes: number, size: number): string {
  const all = Math.ceil(size / MB);
  return `${bytes >= size ? all : Math.round(bytes / MB)} of ${all} MB`;
}
