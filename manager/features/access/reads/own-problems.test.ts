/** The real checks' problems, as a team gets them. */
import { expect, test } from "vitest";
import { on, ProblemCluster } from "../../../../test/features/problems/problem-cluster.ts";
import { META } from "../../../../test/lib/objects.ts";
import { mounting } from "../../../../test/lib/volume-cluster.ts";
import { problemListFor, problemsFor } from "./own-problems.ts";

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

test("a team gets the choice for its lost volume, unless that names another stack", async () => {
  const cluster = await ProblemCluster.withManagers();
  await cluster.add("db", on("d", mounting(["data"])));
  await cluster.scale("db", 0);
  await cluster.run(4);
  await cluster.store.update((tx) => {
    tx.update("service", { ...tx.by("service", "name", "db")[0], owner: "team" });
    tx.update("volumeHome", { ...tx.get("volumeHome", "data"), series: "s" });
    const last = { snapshot: "1a2b3c4d", series: "s", takenMs: 1, endedMs: 2, bytes: 1 };
    tx.create("volumeBackup", { id: "data", meta: META, schedule: "manual", sinceMs: 0, last });
  });
  cluster.machine("d").volumes.delete("data");
  await cluster.scale("db", 1);
  await cluster.run(6);
  const commands = () =>
    problemsFor(RIGHTS, cluster.problems())[0].next.alternatives.map(({ command }) => command);
  expect(commands()).toEqual([
    "skep volume restore data --snapshot 1a2b3c4d",
    "skep volume forget data",
  ]);
  // A restore on d would lift this service's constraint.
  await cluster.add("other", on("a", mounting(["data"])));
  expect(commands()).toEqual(["skep why db"]);
  expect(JSON.stringify(problemsFor(RIGHTS, cluster.problems()))).not.toContain("other");
  await cluster.setState("d", "down");
  await cluster.run(20);
  expect(JSON.stringify(problemsFor(RIGHTS, cluster.problems()))).not.toMatch(/other|skep volume/);
});

test("a team learns of two writers only if both are its own", () => {
  const twinWriters = ["team", "other", undefined].map((owner) => ({
    storage: `volume of ${owner}`,
    services: ["db", "pg"],
    owner,
  }));
  const list = problemListFor(RIGHTS, { cluster: "c", atMs: 0, problems: [], twinWriters });
  expect(list.twinWriters).toEqual([twinWriters[0]]);
});
