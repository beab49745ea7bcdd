import type { IncomingMessage } from "node:http";

const HEADER = 8;

/** The log of a task with a terminal has no frames. */
export function isMultiplexed({ headers }: IncomingMessage): boolean {
  return (headers["content-type"] ?? "").includes("multiplexed");
}

/** Splits Docker's multiplexed stream: frames with a header of 8 bytes (stream, length). */
export async function* framesOf(
  stream: AsyncIterable<unknown>,
  multiplexed: boolean,
): AsyncGenerator<{ readonly error: boolean; readonly data: Buffer }> {
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of stream) {
    if (!multiplexed) yield { error: false, data: chunk as Buffer };
    else rest = Buffer.concat([rest, chunk as Buffer]);
    while (rest.length >= HEADER && rest.length >= HEADER + rest.readUInt32BE(4)) {
      const end = HEADER + rest.readUInt32BE(4);
      yield { error: rest[0] === 2, data: rest.subarray(HEADER, end) };
      rest = rest.subarray(end);
    }
  }
}
