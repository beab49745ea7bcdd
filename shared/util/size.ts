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
