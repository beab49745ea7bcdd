import { expect, test } from "vitest";
import { portTexts } from "./port-ranges.ts";

const range = (protocol: string, published: number, target: number, length: number) =>
  Array.from({ length }, (_, at) => ({
    protocol,
    publishedPort: published && published + at,
    targetPort: target + at,
  }));

test("a few ports are shown one by one", () => {
  const ports = [...range("udp", 53, 53, 1), ...range("tcp", 80, 80, 2), ...range("tcp", 0, 9, 1)];
  expect(portTexts(ports)).toEqual(["*:53->53/udp", "*:80->80/tcp", "*:81->81/tcp", "9/tcp"]);
});

test("many ports are shown as ranges, in whatever order they come", () => {
  const ports = [
    ...range("udp", 100, 100, 50),
    ...range("udp", 150, 10, 2),
    ...range("tcp", 152, 12, 1),
    ...range("tcp", 0, 7, 3),
  ];
  expect(portTexts(ports.toReversed())).toEqual([
    "7-9/tcp",
    "*:152->12/tcp",
    "*:100-149->100-149/udp",
    "*:150-151->10-11/udp",
  ]);
});
