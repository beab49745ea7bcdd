/** Reads and writes the part of DER (ITU-T X.690) that certificates use. */

export const TAG = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  oid: 0x06,
  utf8String: 0x0c,
  printableString: 0x13,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
} as const;

/** The tag `[number]` of a primitive value, and of a value that holds other elements. */
export const implicit = (number: number): number => 0x80 | number;
export const explicit = (number: number): number => 0xa0 | number;

const LONG_LENGTH = 0x80;
const MAX_LENGTH_BYTES = 3;

export function element(tag: number, ...contents: readonly Uint8Array[]): Buffer {
  const length = contents.reduce((sum, content) => sum + content.length, 0);
  const digits = digitsOf(length, 0x100);
  const head = length < LONG_LENGTH ? [tag, length] : [tag, LONG_LENGTH | digits.length, ...digits];
  return Buffer.concat([Buffer.from(head), ...contents]);
}

export const sequence = (...items: readonly Uint8Array[]): Buffer =>
  element(TAG.sequence, ...items);

/** @param value 0 to 127 */
export const smallInteger = (value: number): Buffer => element(TAG.integer, Buffer.of(value));

export const bitString = (bytes: Uint8Array, unusedBits = 0): Buffer =>
  element(TAG.bitString, Buffer.of(unusedBits), bytes);

/** @param dotted like "2.5.4.3" */
export function oid(dotted: string): Buffer {
  const [first = 0, second = 0, ...rest] = dotted.split(".").map(Number);
  const bytes = [40 * first + second, ...rest].flatMap((arc) =>
    digitsOf(arc, 0x80).map((digit, at, all) => (at < all.length - 1 ? digit | 0x80 : digit)),
  );
  return element(TAG.oid, Buffer.from(bytes));
}

/** Most significant first. */
function digitsOf(value: number, base: number): readonly number[] {
  return value < base ? [value] : [...digitsOf(Math.floor(value / base), base), value % base];
}

export interface DerElement {
  readonly tag: number;
  readonly content: Buffer;
  /** With its tag and length. */
  readonly bytes: Buffer;
}

/** Reads one level of consecutive elements. Throws a RangeError unless they fill `bytes`. */
export function readElements(bytes: Buffer): readonly DerElement[] {
  const elements: DerElement[] = [];
  for (let at = 0; at < bytes.length; ) {
    const first = bytes[at + 1] ?? LONG_LENGTH;
    const lengthBytes = first < LONG_LENGTH ? 0 : first - LONG_LENGTH;
    const start = at + 2 + lengthBytes;
    if (first === LONG_LENGTH || lengthBytes > MAX_LENGTH_BYTES || start > bytes.length) {
      throw new RangeError("an element has no valid length");
    }
    const end = start + (lengthBytes === 0 ? first : bytes.readUIntBE(at + 2, lengthBytes));
    if (end > bytes.length) throw new RangeError("an element is cut off");
    const content = bytes.subarray(start, end);
    elements.push({ tag: bytes.readUInt8(at), content, bytes: bytes.subarray(at, end) });
    at = end;
  }
  return elements;
}

/** Reads the items of the one SEQUENCE that `bytes` hold. Throws a RangeError for other input. */
export function readSequence(bytes: Buffer): readonly DerElement[] {
  const [only, ...others] = readElements(bytes);
  if (only?.tag !== TAG.sequence || others.length > 0) throw new RangeError("expected a sequence");
  return readElements(only.content);
}
