import { expect, test } from "vitest";
import { type Life, lostRows, type Period, secondServers, unaskedEnds } from "./checks.ts";

function life(service: string, id: string, startedMs: number, endedMs?: number): Life {
  return { id, service, host: "h", startedMs, ...(endedMs && { endedMs }), rows: new Map() };
}

const PERIODS: readonly Period[] = [
  { what: "a cut", fromMs: 1_000, mayEnd: () => false },
  { what: "an update of db", fromMs: 5_000, mayEnd: ({ service }) => service === "db" },
];

test.each([
  ["a container that runs on", life("db", "a", 0), []],
  ["an end in a cut", life("db", "a", 0, 4_000), ["db a on h ended 3.0 s after: a cut"]],
  ["a client's replacement", life("client", "a", 2_000, 4_000), []],
  ["an end that was asked for", life("db", "a", 0, 6_000), []],
  [
    "another service's end",
    life("client", "a", 2_000, 6_000),
    ["client a on h ended 1.0 s after: an update of db"],
  ],
])("judges %s", (_, one, faults) => {
  expect(unaskedEnds([one], PERIODS)).toEqual(faults);
});

test("finds a server that starts before an earlier one has ended", () => {
  const lives = [life("db", "c", 29), life("db", "a", 0, 10), life("db", "b", 10, 30)];
  expect(secondServers([...lives, life("client", "d", 0)])).toEqual([
    "db c on h started while db b on h ran",
  ]);
});

test("finds an acknowledged row that the database lacks", () => {
  const client = life("client", "a", 0);
  client.rows.set("a-1", 1).set("a-2", 2);
  expect(lostRows([client], new Set(["a-1", "a-2", "a-3"]))).toEqual([]);
  expect(lostRows([client], new Set(["a-1"]))).toEqual(["1 rows of client a on h are lost: a-2…"]);
});
