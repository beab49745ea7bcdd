/**
 * The rule of what was entrusted, as the engines see it: gaps of 1 to 30 s, power cuts, killed
 * agents and leaders, drains and updates end no container that a gap of 15 s found running, and
 * never run two of a service that must have one, or a database away from its volume.
 */
import { expect } from "vitest";
import { updateRequest } from "../../manager/api/requests.ts";
import { jsonBytes } from "../../shared/domain/api/json-bytes.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import type { AgentHost } from "./agents.ts";
import { askLeader, cutOff, setAvailability } from "./scenario.ts";
import { testSeeds } from "./seeds.ts";
import { type Simulation, simulate } from "./simulation.ts";

const FAULTS_MS = 400_000;
const SHORT_GAP_MS = 15_000;
const SAMPLE_MS = 20;
/** For replacements to go, and for slow stops. */
const QUIET_MS = 12_000;

const spec = (Name: string, more: ServiceSpec): ServiceSpec => ({
  Name,
  ...more,
  TaskTemplate: {
    RestartPolicy: { MaxAttempts: 1, Delay: 5e8 },
    ...more.TaskTemplate,
    ContainerSpec: {
      Image: "fake/slow-stop",
      StopGracePeriod: 2e9,
      ...more.TaskTemplate?.ContainerSpec,
    },
  },
});
const inPlace = (PublishedPort: number): ServiceSpec => ({
  EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort, PublishMode: "host" }] },
  UpdateConfig: { Order: "start-first" },
});
const SERVICES = [
  spec("web", { Mode: { Replicated: { Replicas: 4 } } }),
  spec("single", {}),
  spec("everywhere", { Mode: { Global: {} } }),
  spec("pinned", { TaskTemplate: { Placement: { Constraints: ["node.id==w1"] } } }),
  spec("db", {
    TaskTemplate: { ContainerSpec: { Mounts: [{ Type: "volume", Source: "data", Target: "/d" }] } },
    UpdateConfig: { Order: "start-first" },
  }),
  // Their new tasks fit only in the old ones' places.
  spec("edge", { Mode: { Global: {} }, ...inPlace(80) }),
  spec("front", { TaskTemplate: { Placement: { Constraints: ["node.id==w2"] } }, ...inPlace(81) }),
  spec("once", { Labels: { "skep.failover": "never" } }),
];
const ONLY_ONE = ["pinned", "once", "db", "front"];

class Scenario {
  readonly wrong: string[] = [];
  readonly serviceOf = new Map<TaskId, string>();
  shortGaps = 0;
  isOver = false;
  readonly #simulation: Simulation;
  readonly #agents: readonly AgentHost[];
  readonly #until: number;
  readonly #homes = new Set<string>();

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
    this.#agents = simulation.services?.agents ?? [];
    this.#until = simulation.world.now() + FAULTS_MS - 110_000;
  }

  async run(): Promise<void> {
    const { world, services, clients } = this.#simulation;
    services?.operator.stop();
    await world.sleep(1_000);
    clients.stop();
    const policy = { action: "set-volume-policy", argumentsJson: jsonBytes({ Policy: "home" }) };
    await askLeader(this.#simulation, (control, signal) =>
      control.writes.actOnCluster(policy, signal),
    );
    for (const one of SERVICES) {
      const request = {
        kind: "service",
        specJson: jsonBytes(one),
        registryAuth: new Uint8Array(),
      } as const;
      await askLeader(this.#simulation, (control, signal) =>
        control.writes.create(request, signal),
      );
    }
    this.#sample();
    while (world.now() < this.#until) {
      await world.sleep(QUIET_MS);
      await this.#fault();
    }
    this.isOver = true;
  }

  async #fault(): Promise<void> {
    const { world, managers } = this.#simulation;
    const agent = world.pick(this.#agents) as AgentHost;
    const forMs = world.between(1_000, world.chance(0.6) ? SHORT_GAP_MS : 30_000);
    const dice = world.rng.below(10);
    if (dice < 4) await this.#gap(forMs, () => cutOff(this.#simulation, agent.name, forMs));
    else if (dice < 6)
      await this.#gap(forMs, () => cutOff(this.#simulation, managers.leader?.name ?? "", forMs));
    else if (dice < 7) await this.#gap(forMs, () => agent.kill(forMs));
    else {
      // These may end containers. A second fault falls into them.
      if (dice < 8) agent.crash(forMs);
      else if (dice < 9) await setAvailability(this.#simulation, agent.name, "drain");
      else cutOff(this.#simulation, agent.name, forMs);
      await world.sleep(world.between(0, forMs));
      await this.#update(world.pick(SERVICES)?.Name ?? "");
      if (world.chance(0.3)) managers.leader?.kill(world.between(0, 3_000));
      await world.sleep(forMs + 5_000);
      await setAvailability(this.#simulation, agent.name, "active");
      await world.sleep(2 * QUIET_MS);
    }
  }

  async #gap(forMs: number, begin: () => void): Promise<void> {
    const { world } = this.#simulation;
    const before = this.#running().sort();
    begin();
    await world.sleep(forMs + QUIET_MS);
    if (forMs > SHORT_GAP_MS) return;
    this.shortGaps++;
    const after = this.#running().sort();
    if (after.join() !== before.join()) {
      this.#report(`a gap of ${Math.round(forMs)} ms turned [${before}] into [${after}]`);
    }
  }

  async #update(name: string): Promise<void> {
    await askLeader(this.#simulation, (control, signal, store) => {
      const [service] = store.view((tx) => tx.by("service", "name", name));
      if (service === undefined) throw new Error(`no service ${name}`);
      const template = service.spec.TaskTemplate;
      const TaskTemplate = { ...template, ForceUpdate: (template?.ForceUpdate ?? 0) + 1 };
      const { id, meta } = service;
      const specJson = jsonBytes({ ...service.spec, TaskTemplate });
      const request = { kind: "service", id, versionIndex: meta.versionIndex, specJson } as const;
      return control.writes.update(updateRequest(request), signal);
    });
  }

  #sample(): void {
    const running = this.#running();
    for (const name of ONLY_ONE) {
      const own = running.filter((id) => this.serviceOf.get(id) === name);
      if (own.length > 1) this.#report(`${name} runs twice: ${own}`);
    }
    for (const { name, runtime } of this.#agents) {
      if (runtime.running().some((id) => this.serviceOf.get(id) === "db")) this.#homes.add(name);
    }
    if (this.#homes.size > 1) this.#report(`db left its data: it ran on ${[...this.#homes]}`);
    if (this.wrong.length === 0) this.#simulation.world.after(SAMPLE_MS, () => this.#sample());
  }

  #running(): TaskId[] {
    return this.#agents.flatMap(({ runtime }) => runtime.running());
  }

  #report(what: string): void {
    this.#simulation.world.note(`WRONG ${what}`);
    this.wrong.push(`${Math.round(this.#simulation.world.now())} ms: ${what}`);
  }
}

const SEEDS = { early: [3], later: [1, 2, 4] };

testSeeds("keeps what was entrusted, seed %i", SEEDS, async (seed) => {
  let scenario: Scenario | undefined;
  const { violation, trace } = await simulate({
    seed,
    faults: [],
    faultsMs: FAULTS_MS,
    managers: seed % 2 === 0 ? 1 : 3,
    workers: 3,
    plant: (simulation) => {
      scenario = new Scenario(simulation);
      scenario.run().catch((error: Error) => scenario?.wrong.push(error.message));
    },
    onChanges: ({ changes }) => {
      for (const { table, after } of changes) {
        if (table === "task" && after) scenario?.serviceOf.set(after.id, after.serviceName);
      }
    },
  });
  if (scenario?.isOver !== true) scenario?.wrong.push("the scenario did not end");
  const wrong = [...(scenario?.wrong ?? []), ...(violation ? [violation.message] : [])];
  expect(wrong.length > 0 ? [...trace, ...wrong].join("\n") : undefined).toBeUndefined();
  expect(scenario?.shortGaps).toBeGreaterThan(0);
});
