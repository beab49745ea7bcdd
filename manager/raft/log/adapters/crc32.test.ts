import { expect, test } from "vitest";
import { crc32 } from "./crc32.ts";

test("matches the CRC-32 check value, also in chunks", () => {
  const bytes = new TextEncoder().encode("123456789");
  expect(crc32(bytes)).toBe(0xcbf43926);
  expect(crc32(bytes.subarray(4), crc32(bytes.subarray(0, 4)))).toBe(0xcbf43926);
});

test("empty input leaves the checksum unchanged", () => {
  expect(crc32(new Uint8Array(0), 5)).toBe(5);
});
