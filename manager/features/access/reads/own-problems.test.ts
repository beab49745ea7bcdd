/** The real checks' problems, as a team gets them. */
import { expect, test } from "vitest";
import { on, ProblemCluster } from "../../../../test/features/problems/problem-cluster.ts";
import { problemsFor } from "./own-problems.ts";

const RIGHTS = { owners: new Map([["team", "shop"]]), seesAll: false };

test("services of two owners that crash alike have a problem each", async () => {
  const cluster = await ProblemCluster.withManagers();
  cluster.logOf = () => ["no database"];
  cluster.crashEvery("d", 2_000);
  for (const name of ["web", "other", "third"]) await cluster.create(name, on("d"));
  await cluster.store.update((tx) =>
    tx.update("service", { ...tx.by("service", "name", "web")[0], owner: "team" }),
  );
  await cluster.run(40);
  expect(cluster.problems()).toHaveLength(2);
  const shown = problemsFor(RIGHTS, cluster.problems());
  expect(shown).toMatchObject([
    { title: "web keeps crashing", evidence: { logLines: ["no database"] } },
  ]);
  expect(JSON.stringify(shown)).not.toMatch(/other|third/);
});
