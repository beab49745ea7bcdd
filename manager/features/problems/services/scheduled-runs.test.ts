/** The problems of a scheduled job's long runs, with the real orchestrator on virtual time. */
import { expect, test } from "vitest";
import { on, ProblemCluster } from "../../../../test/features/problems/problem-cluster.ts";
import { startedJob } from "../../cron/schedule.ts";

const BLOCKS = "sweep has a run that blocks the next ones";
const HANGS_MS = 86_400_000;

/** The job is due every ten seconds, and each run takes `runMs`. */
async function scheduled(runMs: number, labels: Record<string, string> = {}) {
  const cluster = await ProblemCluster.withManagers();
  cluster.crashEvery("d", runMs, 0);
  const Labels = { "skep.cron": "*/10 * * * * *", ...labels };
  await cluster.create("sweep", on("d", { Mode: { ReplicatedJob: {} }, Labels }));
  return cluster;
}

test.each(["skip", "queue"])(
  "a first run that blocks three is a problem, with %s",
  async (overlap) => {
    const cluster = await scheduled(60_000, { "skep.cron.overlap": overlap });
    await cluster.run(28);
    expect(cluster.news).toEqual([]);
    await cluster.run(20);
    expect(cluster.problems()).toMatchObject([{ kind: "failed-job", title: BLOCKS }]);
    // Later runs take as long as the first, which makes that usual.
    await cluster.run(200);
    expect(cluster.news).toEqual([`+ ${BLOCKS}`, `- ${BLOCKS}`]);
  },
);

test("a run is a problem once it lasts much longer than the earlier ones", async () => {
  const cluster = await scheduled(25_000);
  await cluster.run(60);
  cluster.crashEvery("d", HANGS_MS, 0);
  await cluster.run(60);
  expect(cluster.news).toEqual([]);
  // By now, skipped runs fill the whole history.
  await cluster.run(240);
  expect(cluster.problems()).toMatchObject([
    { title: BLOCKS, cause: expect.stringMatching(/took up to 2\d s/) },
  ]);
});

test.each([{ "skep.cron": "0 0 1 1 *" }, { "skep.cron.overlap": "replace" }])(
  "a long run that blocks none is no problem, with %j",
  async (labels) => {
    const cluster = await scheduled(HANGS_MS, labels);
    await cluster.store.update((tx) => {
      const [job] = tx.by("service", "name", "sweep");
      tx.update("service", startedJob(job, job.schedule, job.meta.createdMs));
    });
    await cluster.run(100);
    expect(cluster.news).toEqual([]);
  },
);

test("a run that has timed out is a problem until one succeeds", async () => {
  const cluster = await scheduled(HANGS_MS, { "skep.cron.timeout": "15s" });
  await cluster.run(60);
  expect(cluster.problems()).toMatchObject([{ title: "sweep has timed out in its last run" }]);
  cluster.crashEvery("d", 1_000, 0);
  await cluster.run(40);
  expect(cluster.news.map(([sign]) => sign)).toEqual(["+", "-"]);
});
