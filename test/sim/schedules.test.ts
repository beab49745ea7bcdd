/** A scheduled job runs once a tick, however often the lead changes. */
import { expect } from "vitest";
import { newService } from "../../manager/orchestrator/next-spec.ts";
import type { ServiceId } from "../../shared/util/ids.ts";
import { TickWitness } from "./checkers/schedule.ts";
import type { Violation } from "./checkers/violation.ts";
import { testSeeds } from "./seeds.ts";
import { type Simulation, simulate } from "./simulation.ts";
import { EPOCH_MS } from "./world.ts";

const SEEDS = { early: [1], later: [2] };
const PERIOD_MS = 2_000;
const JOB = {
  Name: "job",
  Labels: { "skep.cron": "*/2 * * * * *", "skep.cron.overlap": "replace" },
  Mode: { ReplicatedJob: { MaxConcurrent: 2 } },
  TaskTemplate: { ContainerSpec: { Image: "fake/job" }, RestartPolicy: { Delay: 0 } },
};

function createJob({ managers }: Simulation): void {
  const { service, revision } = newService("job" as ServiceId, JOB, undefined, EPOCH_MS);
  void managers.leader?.process?.store.update((tx) => {
    tx.create("service", service);
    tx.create("specRevision", revision);
  });
}

testSeeds("each tick starts one run while leaders are killed, seed %i", SEEDS, async (seed) => {
  const witness = new TickWitness(PERIOD_MS);
  let wrong: Violation | undefined;
  const { violation, trace } = await simulate({
    seed,
    faults: ["kill-leader", "kill-leader", "transfer", "partition", "agent-restart"],
    faultsMs: 30_000,
    faultEveryMs: 2_000,
    managers: 3,
    workers: 3,
    plant: createJob,
    onChanges: ({ changes }) => {
      for (const change of changes) wrong ??= witness.check(change);
    },
  });
  expect(
    (wrong ?? violation) && [...trace, (wrong ?? violation)?.message].join("\n"),
  ).toBeUndefined();
  expect(witness.started).toBeGreaterThan(8);
});
