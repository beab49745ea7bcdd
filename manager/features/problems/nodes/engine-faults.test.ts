import { expect, onTestFinished, test } from "vitest";
import { ProblemCluster } from "../../../../test/features/problems/problem-cluster.ts";
import { ENGINE_FAULTS } from "./engine-faults.ts";
import { diagnose } from "./sickness.ts";

test.each([
  ["processes", { error: "no runc" }, "engine", /^journalctl/, /Don't restart/],
  [
    "rules",
    { repair: "restart" },
    "lost-rules",
    /^systemctl restart docker$/,
    /stops all containers/,
  ],
  [
    "rules",
    { repair: "live-restart" },
    "lost-rules",
    /^systemctl restart docker$/,
    /stops no container/,
  ],
  [
    "rules",
    { repair: "reload" },
    "lost-rules",
    /^podman network reload --all$/,
    /stops no container/,
  ],
])(
  "a fault of %s (%j) is a problem after 15 s, until it ends",
  async (key, fault, kind, command, text) => {
    const cluster = await ProblemCluster.withManagers();
    const life = new AbortController();
    onTestFinished(() => life.abort());
    const reports = new Map([["c", new Map([[key, fault]])]]);
    cluster.views.publish(ENGINE_FAULTS, reports, life.signal);
    await cluster.run(12);
    expect(cluster.problems()).toEqual([]);
    await cluster.run(8);
    const next = { command: expect.stringMatching(command), text: expect.stringMatching(text) };
    expect(cluster.problems()).toMatchObject([{ kind, nodes: [{ id: "c" }], next }]);
    reports.clear();
    await cluster.run(6);
    expect(cluster.problems()).toEqual([]);
  },
);

test("a node is sick once its engine has started no process for 15 s", () => {
  const node = { status: { state: "ready", message: "" } };
  const after = (ms: number) =>
    diagnose(node, { startsNothing: true, disks: [], failingDisks: [] }, () => ms);
  expect([after(14_000), after(15_000)]).toEqual([undefined, "processes"]);
});
