/**
 * Moves two volumes and their three services again and again, by command and by drains, while agents
 * and leaders are killed, machines crash and links are cut in every step. The disks are a model.
 */

import { expect } from "vitest";
import { followNeeds } from "../../agent/task-needs/needs-loop.ts";
import { EDGES } from "../../manager/features/volume-moves/steps.ts";
import { jsonBytes } from "../../shared/domain/api/json-bytes.ts";
import type { MoveStep, VolumeMove } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { COPIES } from "../../shared/features/volume-copies/copies-topic.ts";
import { TRANSFERS } from "../../shared/features/volume-moves/transfer-topic.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import { ModelDisk } from "../lib/model-disk.ts";
import type { AgentHost } from "./agents.ts";
import { checkVolume } from "./checkers/volumes.ts";
import { askLeader, cutOff, setAvailability } from "./scenario.ts";
import { testSeeds } from "./seeds.ts";
import { type Simulation, simulate } from "./simulation.ts";

const FAULTS_MS = 600_000;
/** The last move and its faults are over after this time. */
const AFTERMATH_MS = 110_000;
const WRITE_MS = 50;
const WORK_MS = 300;
const STEPS: readonly MoveStep[] = [
  "probing",
  "copying",
  "stopping",
  "finishing",
  "adopting",
  "starting",
];
const MOUNTS: Readonly<Record<string, readonly string[]>> = {
  db: ["data"],
  worker: ["data", "queue"],
  reader: ["queue"],
};

const specOf = (Name: string): ServiceSpec => ({
  Name,
  Labels: Name === "db" ? { "skep.volume": "follow" } : { "skep.volume": "home" },
  TaskTemplate: {
    RestartPolicy: { MaxAttempts: 1, Delay: 5e8 },
    ContainerSpec: {
      Image: "fake/slow-stop",
      Args: [Name],
      StopGracePeriod: 1e9,
      Mounts: MOUNTS[Name]?.map((Source) => ({ Type: "volume", Source, Target: `/${Source}` })),
    },
  },
});

class Scenario {
  readonly wrong: string[] = [];
  readonly serviceOf = new Map<TaskId, string>();
  /** As committed, oldest first. */
  readonly moves = new Map<string, VolumeMove>();
  /** The steps in which a fault began. */
  readonly hit = new Set<MoveStep>();
  isOver = false;
  readonly #simulation: Simulation;
  readonly #agents: readonly AgentHost[];
  readonly #disks = new Map<string, ModelDisk>();
  readonly #acknowledged = new Map<string, number>();

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
    this.#agents = simulation.services?.agents ?? [];
    for (const agent of this.#agents) this.#equip(agent);
  }

  #equip(agent: AgentHost): void {
    const { world, network } = this.#simulation;
    const reaches = (other: AgentHost): boolean =>
      other !== agent && other.life.alive && network.openBothWays(agent.name, other.name);
    const disk = new ModelDisk({
      isInUse: (volume) => this.#volumesOn(agent).includes(volume),
      peers: () => this.#agents.filter(reaches).flatMap(({ name }) => this.#disks.get(name) ?? []),
    });
    this.#disks.set(agent.name, disk);
    agent.onStart = ({ topics }, life, clock) => {
      disk.restart();
      followNeeds({ topics, runtime: {}, clock }, new AbortController().signal);
      const topic = topics.follow(TRANSFERS, (orders) => disk.take(orders));
      let asked = new Map();
      const copies = topics.follow(COPIES, (orders) => {
        asked = orders;
      });
      const told = new Map<object, readonly string[]>();
      const tell = (to, reports): void => {
        for (const key of new Set([...(told.get(to) ?? []), ...reports.keys()]))
          to.report(key, reports.get(key));
        told.set(to, [...reports.keys()]);
      };
      const work = (): void => {
        tell(topic, disk.work());
        tell(copies, disk.answer(asked));
        life.after(world.between(0, 2 * WORK_MS), work);
      };
      life.after(WORK_MS, work);
    };
  }

  #volumesOn({ runtime }: AgentHost): readonly string[] {
    return runtime.running().flatMap((id) => MOUNTS[this.serviceOf.get(id) ?? ""] ?? []);
  }

  async run(): Promise<void> {
    const { world, services, clients } = this.#simulation;
    const until = world.now() + FAULTS_MS - AFTERMATH_MS;
    services?.operator.stop();
    await world.sleep(1_000);
    clients.stop();
    for (const name of Object.keys(MOUNTS)) {
      const request = {
        kind: "service",
        specJson: jsonBytes(specOf(name)),
        registryAuth: new Uint8Array(),
      } as const;
      await askLeader(this.#simulation, (control, signal) =>
        control.writes.create(request, signal),
      );
    }
    this.#write();
    for (let round = 0; world.now() < until; round++) {
      const home = await this.#settle();
      await this.#moveAmidFaults(home, STEPS[round % STEPS.length] as MoveStep);
    }
    await this.#settle();
    const left = [...this.#disks].filter(([, disk]) => disk.staged.size + disk.volumes.size > 0);
    if (left.length !== 1) this.wrong.push(`${left.map(([name]) => name)} have volumes in the end`);
    this.isOver = true;
  }

  /** Waits until no move has anything left to do, and all services run on one node. */
  async #settle(): Promise<AgentHost> {
    const isAtRest = ({ step, volumes }: VolumeMove): boolean =>
      step === "failed" ||
      (step === "keeping" && volumes.every(({ oldCopy }) => oldCopy !== undefined));
    for (;;) {
      await this.#simulation.world.sleep(1_000);
      const home = this.#agents.find((agent) => this.#volumesOn(agent).length === 4);
      const nodes = this.#simulation.managers.leader?.process?.store.view((tx) => [
        ...tx.all("node"),
      ]);
      const areReady = nodes?.every(
        ({ role, status }) => role === "manager" || status.state === "ready",
      );
      if (home && areReady && [...this.moves.values()].every(isAtRest)) return home;
    }
  }

  async #moveAmidFaults(source: AgentHost, step: MoveStep): Promise<void> {
    const { world } = this.#simulation;
    const known = this.moves.size;
    const drains = world.chance(0.3);
    const Node = world.pick(this.#agents.filter((one) => one !== source))?.name;
    const argumentsJson = jsonBytes({ Name: world.pick(["data", "queue"]), Node });
    const begun = drains
      ? setAvailability(this.#simulation, source.name, "drain")
      : askLeader(this.#simulation, async (control, signal) => {
          if (this.moves.size > known) return;
          await control.writes.actOnCluster({ action: "move-volume", argumentsJson }, signal);
        });
    const current = (): VolumeMove | undefined => [...this.moves.values()][known];
    const isEarlier = (move?: VolumeMove): boolean =>
      move === undefined || STEPS.slice(0, STEPS.indexOf(step)).includes(move.step);
    while (isEarlier(current())) await world.sleep(5);
    const move = current() as VolumeMove;
    this.hit.add(move.step);
    await Promise.all([begun, this.#fault(move), world.chance(0.3) && this.#fault(move)]);
    if (drains) await setAvailability(this.#simulation, source.name, "active");
  }

  async #fault({ id, sourceId, targetId }: VolumeMove): Promise<void> {
    const { world, managers } = this.#simulation;
    const name = world.pick([sourceId, targetId]);
    const agent = this.#agents.find((one) => one.name === name) as AgentHost;
    const forMs = world.between(100, world.chance(0.7) ? 8_000 : 40_000);
    const dice = world.rng.below(10);
    if (dice < 3) agent.kill(forMs);
    else if (dice < 5) agent.crash(forMs);
    else if (dice < 7) managers.leader?.kill(forMs);
    else if (dice < 9)
      cutOff(this.#simulation, dice < 8 ? agent.name : (managers.leader?.name ?? ""), forMs);
    else {
      const cancel = { action: "cancel-volume-move", subject: id, argumentsJson: jsonBytes({}) };
      await askLeader(this.#simulation, (control, signal) =>
        control.writes.actOnCluster(cancel, signal).catch((error: Error) => {
          if (!error.message.includes("too late")) throw error;
        }),
      );
    }
    await world.sleep(forMs);
  }

  /** Every running container writes, also one whose node the managers can't reach. */
  #write(): void {
    for (const volume of ["data", "queue"]) {
      const names = this.#agents
        .filter((one) => this.#volumesOn(one).includes(volume))
        .map(({ name }) => name);
      const disks = names.map((name) => this.#disks.get(name) as ModelDisk);
      const count = this.#acknowledged.get(volume) ?? 0;
      if (count === 0) disks[0]?.volumes.set(volume, `created:${volume}`);
      const uses = names.map((node, at) => ({ node, content: disks[at]?.contentOf(volume) }));
      const violation = checkVolume(volume, uses, count);
      if (violation !== undefined) {
        this.#simulation.world.note(`WRONG ${violation.message}`);
        this.wrong.push(violation.message);
        return;
      }
      disks[0]?.write(volume);
      this.#acknowledged.set(volume, count + disks.length);
    }
    this.#simulation.world.after(WRITE_MS, () => this.#write());
  }

  /** Each manager applies each entry, so only a newer version counts. */
  note(move: VolumeMove): void {
    const before = this.moves.get(move.id);
    if (before !== undefined && before.meta.versionIndex >= move.meta.versionIndex) return;
    this.moves.set(move.id, move);
    this.#simulation.world.note(
      `move ${move.id} to ${move.targetId}: ${move.step} ${move.error ?? ""}`,
    );
    if (before === undefined || before.step === move.step) return;
    // A cancel may share its entry with a step.
    const isAllowed = [before.step, ...EDGES[before.step]].some((step) =>
      EDGES[step].includes(move.step),
    );
    if (!isAllowed) this.wrong.push(`a move went from ${before.step} to ${move.step}`);
  }
}

const SEEDS = { early: [1], later: [] };

testSeeds("moves volumes without a second writer or a lost write, seed %i", SEEDS, async (seed) => {
  let scenario: Scenario | undefined;
  const { violation, trace } = await simulate({
    seed,
    faults: [],
    faultsMs: FAULTS_MS,
    managers: seed % 4 === 0 ? 1 : 3,
    workers: 3,
    plant: (simulation) => {
      scenario = new Scenario(simulation);
      scenario.run().catch((error: Error) => scenario?.wrong.push(error.message));
    },
    onChanges: ({ changes }) => {
      for (const { table, after } of changes) {
        if (table === "task" && after) scenario?.serviceOf.set(after.id, after.serviceName);
        if (table === "volumeMove" && after) scenario?.note(after);
      }
    },
  });
  if (scenario?.isOver !== true) scenario?.wrong.push("the scenario did not end");
  const wrong = [...(scenario?.wrong ?? []), ...(violation ? [violation.message] : [])];
  expect(wrong.length > 0 ? [...trace, ...wrong].join("\n") : undefined).toBeUndefined();
  expect([...(scenario?.hit ?? [])]).toEqual(expect.arrayContaining([...STEPS]));
  const ends = [...(scenario?.moves.values() ?? [])].map(({ step }) => step);
  expect(new Set(ends)).toEqual(new Set(["keeping", "failed"]));
});
