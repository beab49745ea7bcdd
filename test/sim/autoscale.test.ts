/**
 * Replays curves of load through the real samplers, topics, autoscaler and orchestrator, while
 * leaders and agents die. The count must follow each curve, and must not flap.
 */
import { expect } from "vitest";
import { jsonBytes } from "../../shared/domain/api/json-bytes.ts";
import { wantedReplicas } from "../../shared/domain/specs/replica-range.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import { testSeeds } from "./seeds.ts";
import { type Simulation, simulate } from "./simulation.ts";

const SECONDS = 240;
const WINDOW_S = 30;
const TARGET = 0.5;
/** A new task uses two cores for this long, on top of its share. */
const BOOT_MS = 4_000;
const TICK_MS = 250;
const FAULTS_AT_S = { leader: [75, 150], agent: [100] };

interface Curve {
  /** The cores that all tasks together use. `random` is between -1 and 1. */
  readonly load: (second: number, random: number) => number;
  readonly labels?: Readonly<Record<string, string>>;
  /** How often the count may change its direction. */
  readonly turns: number;
  /** The counts that are right at some seconds. */
  readonly counts: Readonly<Record<number, readonly number[]>>;
}

const CURVES: Readonly<Record<string, Curve>> = {
  step: {
    load: (s) => (s >= 20 && s < 130 ? 3.9 : 0.2),
    turns: 1,
    counts: { 19: [2], 30: [8], 129: [8], 175: [8], 239: [2] },
  },
  blips: { load: (s) => (s % 20 >= 19.5 ? 3 : 0.2), turns: 0, counts: { 239: [2] } },
  spike: {
    load: (s) => (s >= 20 && s < 28 ? 20 : 0.2),
    turns: 1,
    counts: { 30: [10], 50: [10], 74: [2] },
  },
  wave: {
    // This day takes three minutes, so a busy new task must count sooner than by default.
    labels: { "skep.scale.warmup": "6s" },
    load: (s, random) =>
      (2 - 1.8 * Math.cos((2 * Math.PI * Math.min(s, 180)) / 180)) * (1 + random / 10),
    turns: 1,
    counts: { 90: [7, 8, 9], 239: [2] },
  },
  noise: {
    // Four replicas would be within the tolerance up to 2.2 cores.
    load: (s, random) => (s < 20 ? 0.2 : 2.35 * (1 + random / 4)),
    turns: 0,
    counts: { 60: [5, 6], 239: [5, 6] },
  },
};

class Replay {
  /** For each service, its count at each second. */
  readonly counts = new Map(Object.keys(CURVES).map((name) => [name, [] as number[]]));
  readonly stored = new Map<string, number>();
  readonly serviceOf = new Map<TaskId, string>();
  readonly #simulation: Simulation;
  readonly #used = new Map<TaskId, { sinceMs: number; cpuSeconds: number }>();

  #index = 0;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  async run(): Promise<void> {
    const { world, managers, services, clients } = this.#simulation;
    const agents = services?.agents ?? [];
    for (const agent of agents) agent.cpuSecondsOf = (id) => this.#used.get(id)?.cpuSeconds ?? 0;
    services?.operator.stop();
    await world.sleep(1_000);
    clients.stop();
    for (const name of Object.keys(CURVES)) this.#create(name);
    for (let second = 0; second < SECONDS; second += TICK_MS / 1_000) {
      await world.sleep(TICK_MS);
      this.#burn(second);
      if (!Number.isInteger(second)) continue;
      for (const [name, counts] of this.counts) counts.push(this.stored.get(name) ?? 2);
      if (FAULTS_AT_S.leader.includes(second)) managers.leader?.kill(world.between(500, 3_000));
      if (FAULTS_AT_S.agent.includes(second)) world.pick(agents)?.kill(world.between(500, 2_000));
    }
  }

  isNewest(index: number): boolean {
    this.#index = Math.max(this.#index, index);
    return index === this.#index;
  }

  #create(Name: string): void {
    const Labels = {
      "skep.scale": "2..10",
      "skep.scale.cpu": String(TARGET),
      "skep.scale.window": `${WINDOW_S}s`,
      ...CURVES[Name]?.labels,
    };
    const specJson = jsonBytes({
      Name,
      Labels,
      TaskTemplate: { ContainerSpec: { Image: "fake/web" } },
    });
    const request = { kind: "service", specJson, registryAuth: new Uint8Array() } as const;
    const leader = this.#simulation.managers.leader?.process;
    leader?.life.enter(
      () => void leader.duties?.control.writes.create(request, new AbortController().signal),
    );
  }

  /** Shares each curve's load among the containers that run. */
  #burn(second: number): void {
    const { world, services } = this.#simulation;
    const running = (services?.agents ?? []).flatMap(({ runtime }) => runtime.running());
    for (const [name, { load }] of Object.entries(CURVES)) {
      const own = running.filter((id) => this.serviceOf.get(id) === name);
      const share = load(second, world.between(-1, 1)) / own.length;
      for (const id of own) {
        const used = this.#used.get(id) ?? { sinceMs: world.now(), cpuSeconds: 0 };
        const boot = world.now() - used.sinceMs < BOOT_MS ? 2 : 0;
        used.cpuSeconds += ((share + boot) * TICK_MS) / 1_000;
        this.#used.set(id, used);
      }
    }
  }
}

function turnsOf(counts: readonly number[]): number {
  const directions = counts.map((count, s) => Math.sign(count - (counts[s - 1] ?? count)));
  const steps = directions.filter((direction) => direction !== 0);
  return steps.filter((direction, at) => direction !== (steps[at - 1] ?? direction)).length;
}

testSeeds("counts follow curves of load, seed %i", { early: [1], later: [] }, async (seed) => {
  let replay: Replay | undefined;
  const { violation, trace } = await simulate({
    seed,
    faults: [],
    faultsMs: (SECONDS + 2) * 1_000,
    managers: 3,
    workers: 3,
    plant: (simulation) => {
      replay = new Replay(simulation);
      void replay.run();
    },
    onChanges: ({ changes }) => {
      for (const { table, after } of changes) {
        if (table === "task" && after) replay?.serviceOf.set(after.id, after.serviceName);
        if (table !== "service" || after === undefined) continue;
        // A restarted manager applies old entries again.
        if (replay?.isNewest(after.meta.versionIndex))
          replay.stored.set(after.spec.Name ?? "", wantedReplicas(after));
      }
    },
  });
  expect(violation && [...trace, violation.message].join("\n")).toBeUndefined();
  for (const [name, curve] of Object.entries(CURVES)) {
    const counts = replay?.counts.get(name) ?? [];
    const changes = counts.flatMap((count, s) => (count === counts[s - 1] ? [] : `${s}s:${count}`));
    const story = `${name}: ${changes.join(" ")}`;
    expect(turnsOf(counts), story).toBeLessThanOrEqual(curve.turns);
    for (const [second, right] of Object.entries(curve.counts)) {
      expect(right, `at ${second} s of ${story}`).toContain(counts[Number(second)]);
    }
  }
});
