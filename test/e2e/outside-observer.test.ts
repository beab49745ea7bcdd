/** `skep status` agrees with an outside observer: a short run of test/features/problems/evidence. */
import { describe, expect, onTestFinished, test } from "vitest";
import { runDraws } from "../features/problems/evidence/run.ts";
import { THREE_HOSTS } from "../features/problems/evidence/world.ts";
import { HOSTS_NEED, startHosts } from "../lib/hosts.ts";
import { unavailable } from "../lib/machine.ts";

describe.skipIf(unavailable(...HOSTS_NEED))("the status", () => {
  test("is green under load, and names a host that loses large packets", {
    timeout: 900_000,
  }, async () => {
    const hosts = await startHosts(THREE_HOSTS);
    onTestFinished(() => hosts.stop());
    const notes: string[] = [];
    const violations: string[] = [];
    await runDraws(hosts, {
      draws: [
        { kind: "request-bursts", role: "leader" },
        { kind: "lost-large-vxlan", role: "database" },
      ],
      faultMs: 0,
      loadMs: 5_000,
      keepGoing: false,
      note: (line) => notes.push(line),
      onViolation: (reason) => violations.push(reason),
    });
    expect(violations, notes.join("\n")).toEqual([]);
    expect(notes.join("\n")).toMatch(/lost-large-vxlan .* requests failed until .* named after/);
  });
});
