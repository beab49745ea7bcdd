/** Reads the fields of a protobuf message by their numbers, without a schema. */
import protobuf from "protobufjs/minimal.js";

const VARINT = 0;
const LENGTH_DELIMITED = 2;
const EMPTY = new Uint8Array(0);

/** The constructor throws on bytes that are no message. An absent field reads as 0 or as empty. */
export class Fields {
  readonly #numbers = new Map<number, number>();
  readonly #bytes = new Map<number, Uint8Array[]>();

  constructor(message: Uint8Array) {
    const reader = protobuf.Reader.create(message);
    while (reader.pos < reader.len) {
      const tag = reader.uint32();
      const [field, type] = [tag >>> 3, tag & 7];
      if (type === VARINT) {
        this.#numbers.set(field, protobuf.util.LongBits.from(reader.uint64()).toNumber(true));
      } else if (type === LENGTH_DELIMITED) {
        const list = this.#bytes.get(field) ?? [];
        list.push(reader.bytes());
        this.#bytes.set(field, list);
      } else reader.skipType(type);
    }
  }

  number(field: number): number {
    return this.#numbers.get(field) ?? 0;
  }

  bytes(field: number): Uint8Array {
    return this.#bytes.get(field)?.at(-1) ?? EMPTY;
  }

  text(field: number): string {
    return new TextDecoder().decode(this.bytes(field));
  }

  message(field: number): Fields {
    return new Fields(this.bytes(field));
  }

  messages(field: number): readonly Fields[] {
    return (this.#bytes.get(field) ?? []).map((bytes) => new Fields(bytes));
  }
}

/** Returns undefined if `read` meets bytes that are no message. */
export function unlessDamaged<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch {
    // The reader throws plain errors, and these may quote what it read.
    return undefined;
  }
}
