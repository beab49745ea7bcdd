import { expect, test } from "vitest";
import {
  formatBytes,
  formatBytesRoundedDown,
  formatMebibytes,
  formatShortBytes,
  formatTrimmedBytes,
  megabytesOf,
  parseSize,
} from "./size.ts";

const [MIB, GIB] = [2 ** 20, 2 ** 30];

test.each([
  ["100", 100],
  ["64m", 64 * MIB],
  ["512 MB", 512 * MIB],
  ["1.5GiB", 1.5 * GIB],
  ["-1", undefined],
  ["1x", undefined],
  ["1e999", undefined],
])("parses %j", (text, bytes) => {
  expect(parseSize(text)).toBe(bytes);
});

test.each([
  // The bytes; then with three digits, trimmed, short, rounded down and in mebibytes.
  [0, "0 B", "0 B", "0 B", "0 MiB", "0 MiB"],
  [1023, "1023 B", "1023 B", "1023 B", "0 MiB", "0 MiB"],
  [1024, "1.00 KiB", "1 KiB", "1 KiB", "0 MiB", "0 MiB"],
  [12.5 * MIB, "12.5 MiB", "12.5 MiB", "13 MiB", "12 MiB", "13 MiB"],
  [1000 * MIB, "1000 MiB", "1000 MiB", "1000 MiB", "1000 MiB", "1000 MiB"],
  [1.5 * GIB, "1.50 GiB", "1.5 GiB", "1.5 GiB", "1.5 GiB", "1536 MiB"],
  [2 * GIB - 1, "2.00 GiB", "2 GiB", "2 GiB", "1.9 GiB", "2048 MiB"],
  [64 * GIB, "64.0 GiB", "64 GiB", "64 GiB", "64 GiB", "65536 MiB"],
  [2 ** 50, "1024 TiB", "1024 TiB", "1 PiB", "1048576 GiB", "1073741824 MiB"],
])("prints %d bytes", (bytes, ...expected) => {
  const printers = [
    ...[formatBytes, formatTrimmedBytes, formatShortBytes],
    ...[formatBytesRoundedDown, formatMebibytes],
  ];
  expect(printers.map((print) => print(bytes))).toEqual(expected);
});

test("a size beyond the largest unit stays in that unit", () => {
  expect(formatShortBytes(2 ** 70)).toBe("1048576 PiB");
});

test("progress is complete only with the last byte", () => {
  expect(megabytesOf(2_100_000, 2_200_000)).toBe("2 of 3 MB");
  expect(megabytesOf(2_200_000, 2_200_000)).toBe("3 of 3 MB");
});
