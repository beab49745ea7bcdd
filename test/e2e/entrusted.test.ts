/** PostgreSQL through an upgrade and through faults: a short run of test/features/volumes/entrusted. */
import { describe, expect, test } from "vitest";
import { runEntrusted } from "../features/volumes/entrusted/run.ts";
import type { Step } from "../features/volumes/entrusted/steps.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { unavailable } from "../lib/machine.ts";
import { LAST_RELEASE, releaseUnavailable } from "../lib/release.ts";

const STEPS: readonly Step[] = [
  { kind: "update", service: "db", order: "start-first" },
  { kind: "reboot", target: "database" },
  { kind: "drain", target: "database" },
  { kind: "cut", target: "leader", seconds: 5 },
  { kind: "cut", target: "database", seconds: 12 },
];

describe.skipIf(unavailable(...HOSTS_NEED) || releaseUnavailable(LAST_RELEASE))(
  "a database",
  () => {
    test("keeps its rows, its one server and its containers", { timeout: 900_000 }, async () => {
      const notes: string[] = [];
      const note = (what: string): void => void notes.push(what);
      const { faults, steps, rows } = await runEntrusted({
        release: LAST_RELEASE,
        managers: 3,
        steps: STEPS,
        note,
      });
      expect(faults, notes.join("\n")).toEqual([]);
      expect(steps).toBe(STEPS.length);
      // Fewer rows would prove little.
      expect(rows).toBeGreaterThan(50);
    });
  },
);
