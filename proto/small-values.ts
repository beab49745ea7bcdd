/**
 * Reads the most frequent values without the garbage that protobufjs makes for them: an
 * object for each 64-bit integer, a string for each eight characters, and a `delete` for each other
 * field of a oneof. All other values go to protobufjs' own code.
 */
import protobuf from "protobufjs/minimal.js";

/** Seven bytes of a varint hold 49 bits, which a number holds exactly. */
const VARINT_BYTES = 7;
/** From this length on, protobufjs uses a TextDecoder. */
const SHORT_TEXT = 64;

function readingNumbers<Long>(
  readAny: (this: protobuf.Reader) => Long,
): (this: protobuf.Reader) => Long {
  return function (this: protobuf.Reader): Long {
    const { buf, pos, len } = this;
    const end = Math.min(len, pos + VARINT_BYTES);
    let value = 0;
    for (let at = pos, scale = 1; at < end; at++, scale *= 128) {
      const byte = buf[at] ?? 0;
      value += (byte & 127) * scale;
      if (byte >= 128) continue;
      this.pos = at + 1;
      return value as Long;
    }
    return readAny.call(this);
  };
}

type ReadText = (bytes: Uint8Array, start: number, end: number) => string;

function readingAscii(readAny: ReadText): ReadText {
  const codesByLength = Array.from({ length: SHORT_TEXT }, (_, length) =>
    Array.from({ length }, () => 0),
  );
  return (bytes, start, end) => {
    const codes = codesByLength[end - start];
    if (codes === undefined) return readAny(bytes, start, end);
    for (let at = start; at < end; at++) {
      const byte = bytes[at] ?? 0;
      if (byte >= 128) return readAny(bytes, start, end);
      codes[at - start] = byte;
    }
    return String.fromCharCode.apply(null, codes);
  };
}

function oneOfSetter(fields: readonly string[]): protobuf.OneOfSetter {
  return function (this: Record<string, unknown>, present) {
    for (const key of Object.keys(this)) {
      if (key !== present && fields.includes(key)) delete this[key];
    }
  };
}

/** Call it after `protobuf.configure`, and before the generated code runs. */
export function spareGarbage(): void {
  const { Reader, util } = protobuf;
  Reader.prototype.uint64 = readingNumbers(Reader.prototype.uint64);
  Reader.prototype.int64 = readingNumbers(Reader.prototype.int64);
  util.utf8.readStrict = readingAscii(util.utf8.readStrict);
  util.oneOfSetter = oneOfSetter;
}
