/** A Docker Swarm moves to Skep, back, and again: a short run of test/features/migration. */
import { describe, expect, test } from "vitest";
import { runMigration } from "../features/migration/whole/run.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { unavailable } from "../lib/machine.ts";

describe.skipIf(unavailable(...HOSTS_NEED, "registry", "htpasswd"))("a Swarm", () => {
  test("moves with its rows, volumes and secrets", { timeout: 900_000 }, async () => {
    const notes: string[] = [];
    const note = (what: string): void => void notes.push(what);
    const engines = ["docker-28", "docker-20"] as const;
    const rows = await runMigration({ engines, isWhole: false, note }).catch((cause: unknown) => {
      throw new Error(`${cause}\n${notes.join("\n")}`, { cause });
    });
    // Fewer rows would prove little.
    expect(rows).toBeGreaterThan(20);
  });
});
