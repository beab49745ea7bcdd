/** Splits `key=value`; a key alone has an empty value. */
export function splitKeyValue(pair: string): [string, string] {
  const equals = pair.indexOf("=");
  return equals < 0 ? [pair, ""] : [pair.slice(0, equals), pair.slice(equals + 1)];
}
