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
