/** A database and a server that warms up are updated, drained and scaled, while leaders die. */
import { expect } from "vitest";
import { updateRequest } from "../../manager/api/requests.ts";
import { Verdicts } from "../../manager/features/problems/verdicts/verdicts.ts";
import type { Change, ChangeBatch } from "../../manager/store/types.ts";
import { jsonBytes } from "../../shared/domain/api/json-bytes.ts";
import type { Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { askLeader } from "./scenario.ts";
import { testSeeds } from "./seeds.ts";
import { play, type Stage, scaled } from "./verdict-stage.ts";

const WARM_UP_MS = 6_000;

const specOf = (Name: string, serve: string): ServiceSpec => ({
  Name,
  Labels: { "skep.lb.check": "cmd:ok", "skep.lb.serve": serve },
  Mode: { Replicated: { Replicas: 3 } },
  UpdateConfig: { Parallelism: 2 },
  TaskTemplate: { ContainerSpec: { Image: "fake/slow-stop" } },
});

/** The programs in the tasks, as the store's changes show them. */
class Programs {
  readonly running = new Map<string, Task>();
  readonly wrong: string[] = [];
  readonly #firstAskedMs = new Map<string, number>();
  primary: string | undefined;
  elects = true;
  switchovers = 0;
  isWatched = true;

  of(name: string): readonly Task[] {
    return [...this.running.values()].filter(({ serviceName }) => serviceName === name);
  }

  passes(id: string, now: number): boolean {
    if (this.running.get(id)?.serviceName === "db") {
      // The oldest member is the worst choice, because an update has yet to stop it.
      if (this.elects) this.primary ??= this.of("db").find(isWanted)?.id;
      return id === this.primary;
    }
    if (!this.#firstAskedMs.has(id)) this.#firstAskedMs.set(id, now);
    return now - (this.#firstAskedMs.get(id) ?? now) >= WARM_UP_MS;
  }

  note({ table, before, after }: Change): void {
    if (table !== "task") return;
    const { id, serviceName } = after ?? before;
    if (after?.status.state === "running") this.running.set(id, after);
    else if (this.running.delete(id) && id === this.primary) {
      this.primary = undefined;
      this.switchovers += 1;
    }
    const isStop =
      before?.status.state === "running" && isWanted(before) && !isWanted(after ?? before);
    if (!isStop || !this.isWatched) return;
    const all = this.of(serviceName);
    const left = all.filter(isWanted);
    const isScaled = after?.desiredState === "remove";
    if (serviceName === "db" && (all.length - left.length > 1 || (!isScaled && left.length < 2)))
      this.wrong.push(`${id} stops beside another member`);
    if (serviceName === "web" && left.filter(({ status }) => status.check?.passes).length < 3)
      this.wrong.push(`${id} stops before its successor passes`);
  }
}

async function story(stage: Stage, programs: Programs, seen: string[]): Promise<void> {
  const { world, simulation } = stage;
  for (const worker of stage.workers) {
    const { engineFor } = worker;
    worker.engineFor = (runtime, clock) => ({
      ...engineFor(runtime, clock),
      exec: async (id) => ({ exitCode: programs.passes(id, world.now()) ? 0 : 1, output: "" }),
    });
    worker.crash(100);
  }
  const setNode = (id: string, Availability: string) =>
    askLeader(simulation, async ({ writes }, signal, store) => {
      const node = store.view((tx) => tx.get("node", id as never));
      const specJson = jsonBytes({ ...node?.spec, Availability });
      const { versionIndex = 0 } = node?.meta ?? {};
      await writes.update(updateRequest({ kind: "node", id, versionIndex, specJson }), signal);
    });
  const look = (name: string) =>
    askLeader(simulation, async (_control, _signal, store) => {
      const problems = simulation.managers.leader?.process?.duties?.problems.list().problems ?? [];
      store.view((tx) => {
        const states = [...tx.all("service")].map((service) => {
          const { state } = new Verdicts().of(tx, service, problems);
          return `${service.spec.Name} ${state}`;
        });
        seen.push(`${name}: ${states.toSorted().join(", ")}, ${programs.switchovers} switchovers`);
      });
    });
  const step = async (name: string, change: () => unknown): Promise<void> => {
    await change();
    await stage.rest(1, 8);
    simulation.managers.leader?.kill(world.between(0, 2_000));
    await stage.rest(60, 60);
    await look(name);
  };
  await stage.rest(10, 10);
  for (const { name } of stage.managerAgents) await setNode(name, "pause");
  const [db, web] = [specOf("db", "one"), specOf("web", "all")];
  await step("start", () => Promise.all([db, web].map((spec) => stage.deploy(spec))));
  const renewed = [db, web].map((spec) => stage.renewed(spec));
  await step("update", () => Promise.all(renewed.map((spec) => stage.deploy(spec))));
  await step("drain", () =>
    setNode(programs.running.get(programs.primary ?? "")?.nodeId ?? "", "drain"),
  );
  await step("no primary", () => Object.assign(programs, { elects: false, primary: undefined }));
  await step("election", () => Object.assign(programs, { elects: true }));
  await step("scale", () => stage.deploy(scaled(renewed[0] ?? db, 1)));
  programs.isWatched = false;
}

testSeeds("stops the serving tasks last, seed %i", { early: [4], later: [1, 8] }, async (seed) => {
  const programs = new Programs();
  const seen: string[] = [];
  let applied = 0;
  const onChanges = ({ index, changes }: ChangeBatch): void => {
    // Each manager applies each entry.
    if (index <= applied) return;
    applied = index;
    for (const change of changes) programs.note(change);
  };
  const { violation } = await play({ seed, faults: [], onChanges }, (stage) => [
    story(stage, programs, seen),
  ]);
  expect([violation?.message, ...programs.wrong].filter(Boolean)).toEqual([]);
  expect(seen).toEqual([
    "start: db well, web well, 0 switchovers",
    "update: db well, web well, 1 switchovers",
    "drain: db well, web well, 2 switchovers",
    "no primary: db down, web well, 2 switchovers",
    "election: db well, web well, 2 switchovers",
    "scale: db well, web well, 2 switchovers",
  ]);
});
