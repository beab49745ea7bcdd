/** PostgreSQL and an `mmap` writer through moves with kills: a short run of test/features/volume-moves. */
import { describe, expect, test } from "vitest";
import { type Kill, runMoves } from "../features/volume-moves/moves.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { unavailable } from "../lib/machine.ts";

const KILLS: readonly Kill[] = [
  { victim: "target", step: "copying", afterMs: 100 },
  { victim: "source", step: "finishing", afterMs: 0 },
  { victim: "leader", step: "adopting", afterMs: 0 },
];

describe.skipIf(unavailable(...HOSTS_NEED))("a database that moves", () => {
  test("keeps its rows and its one server, whoever is killed", { timeout: 900_000 }, async () => {
    const notes: string[] = [];
    const note = (what: string): void => void notes.push(what);
    const { faults, kills, rows } = await runMoves({ managers: 1, kills: KILLS, note });
    expect(faults, [...faults, ...notes].join("\n")).toEqual([]);
    expect(kills).toBe(KILLS.length);
    // Fewer rows would prove little.
    expect(rows).toBeGreaterThan(50);
  });
});
