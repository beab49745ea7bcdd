import { randomBytes } from "node:crypto";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { taskStreamsService } from "../../../proto/gen/services.ts";
import { DataChunks } from "./data-chunks.ts";
import { LinkSpeed } from "./link-speed.ts";

const { requestSerialize, requestDeserialize } = taskStreamsService.open;
const KIB = 1 << 10;

test("messages have the bytes that protobufjs would write, and at most 256 KB", async () => {
  const source = randomBytes(600_000);
  const edges = fc.constantFrom(0, 1, 127, 128, 16_383, 16_384, 262_143, 262_144, 262_145);
  const lengths = fc.array(fc.oneof(edges, fc.nat(source.length)), { maxLength: 4 });
  const chunks = new DataChunks(new LinkSpeed(() => 0));
  const property = fc.property(lengths, (sizes) => {
    const pieces = sizes.map((size) => source.subarray(source.length - size));
    const datas = [...chunks.cut(pieces)].map(({ parts }) => {
      const message = Buffer.concat(parts);
      const data = requestDeserialize(message).data ?? Buffer.alloc(0);
      expect(requestSerialize({ data }).equals(message)).toBe(true);
      expect(data.length).toBeLessThanOrEqual(256 * KIB);
      return data;
    });
    expect(Buffer.concat(datas).equals(Buffer.concat(pieces))).toBe(true);
  });
  await fc.assert(property);
});

test("messages are large while the link is fast, and small while it is slow", () => {
  let nowMs = 0;
  const chunks = new DataChunks(new LinkSpeed(() => nowMs));
  const kibAt = (mbit: number): number[] =>
    Array.from(chunks.cut([Buffer.alloc(4_000_000)]), ({ length }) => {
      nowMs += (8 * length) / (1_000 * mbit);
      return Math.floor(length / KIB);
    });
  const fast = kibAt(1_000);
  expect([fast[0], fast.at(-2)]).toEqual([16, 256]);
  expect(kibAt(0.5).at(-2)).toBe(16);
});
