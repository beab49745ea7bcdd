import { expect, test } from "vitest";
import { on, ProblemCluster } from "../../../test/features/problems/problem-cluster.ts";

test("the end of a long log line is kept", async () => {
  const cluster = await ProblemCluster.withManagers();
  cluster.logOf = () => [`FATAL ${"nested exception; ".repeat(900)}Access denied`];
  cluster.crashEvery("d", 2_000);
  await cluster.create("web", on("d"));
  await cluster.run(20);
  expect(cluster.problems()[0].evidence.logLines).toEqual([
    expect.stringMatching(/^FATAL .{300,400}….{600,700}Access denied$/),
  ]);
});
