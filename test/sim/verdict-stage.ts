/** What the two plays of the verdict share: a cluster whose managers have agents too, and an operator's calls. */
import { NO_BYTES, updateRequest } from "../../manager/api/requests.ts";
import { jsonBytes } from "../../shared/domain/api/json-bytes.ts";
import type { ContainerSpec, ServiceSpec, TaskSpec } from "../../shared/domain/spec.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { AgentHost } from "./agents.ts";
import { Violation } from "./checkers/violation.ts";
import { EngineFaults } from "./engine.ts";
import { askLeader } from "./scenario.ts";
import { type Outcome, Simulation, type SimulationOptions } from "./simulation.ts";
import type { VerdictWatch } from "./verdict-watch.ts";
import type { World } from "./world.ts";

export const SECOND_NS = 1e9;
const PLAY_MS = 700_000;
/** The services are removed this long before the end. */
const CLEAN_UP_MS = 20_000;
/** An epilogue makes the play longer by this much at most. */
export const EPILOGUE_MS = 1_200_000;

export interface Played extends Outcome {
  readonly seen: VerdictWatch["seen"];
}

export type PlayOptions = Pick<SimulationOptions, "seed" | "onTrace">;

type Epilogue = (stage: Stage) => Promise<void>;

export class Stage {
  readonly simulation: Simulation;
  readonly world: World;
  readonly workers: readonly AgentHost[];
  /** Without them the managers' own nodes would be down, which is a problem. */
  readonly managerAgents: readonly AgentHost[];
  readonly engines: EngineFaults = new EngineFaults();
  /** The last spec of each service that was deployed. */
  readonly specs: Map<string, ServiceSpec> = new Map();
  #isQuiet = false;
  #isOver = false;
  #changes = 0;

  constructor(simulation: Simulation) {
    const { world, network, managers, services } = simulation;
    this.simulation = simulation;
    this.world = world;
    this.workers = services?.agents ?? [];
    for (const worker of this.workers) this.engines.attach(worker);
    const names = managers.hosts.map(({ name }) => name);
    this.managerAgents = names.map(
      (name) => new AgentHost({ world, network, managers }, name, names),
    );
    for (const agent of this.managerAgents) agent.start();
    services?.operator.stop();
    world.after(1_000, () => simulation.clients.stop());
  }

  /** Sleeps for a random number of seconds. A story that sleeps at the end never goes on. */
  async rest(low: number, high: number): Promise<void> {
    await this.world.sleep(this.world.between(low, high) * 1_000);
    if (this.#isQuiet) await new Promise(() => {});
  }

  /** Until the services are removed. */
  get secondsLeft(): number {
    return Math.max(0, PLAY_MS - CLEAN_UP_MS - this.world.now()) / 1_000;
  }

  one<T>(...choices: readonly T[]): T {
    return this.world.pick(choices) as T;
  }

  /** From 1 to `most`. */
  count(most: number): number {
    return 1 + this.world.rng.below(most);
  }

  /** Creates or updates the service. Returns the refusal, if there is one. */
  async deploy(spec: ServiceSpec): Promise<string | undefined> {
    this.world.note(`deploy ${JSON.stringify(spec)}`);
    this.specs.set(spec.Name ?? "", spec);
    let refusal: string | undefined;
    await askLeader(this.simulation, async ({ writes }, signal, store) => {
      if (this.#isOver) return;
      const [stored] = store.view((tx) => tx.by("service", "name", spec.Name ?? ""));
      const request = { kind: "service", specJson: jsonBytes(spec) } as const;
      const known = stored && { id: stored.id, versionIndex: stored.meta.versionIndex };
      try {
        if (known) await writes.update(updateRequest({ ...request, ...known }), signal);
        else await writes.create({ ...request, registryAuth: NO_BYTES }, signal);
      } catch (error) {
        if (!(error instanceof ClusterError) || !REFUSALS.includes(error.code)) throw error;
        refusal = error.message;
        this.world.note(`${spec.Name} is refused: ${refusal}`);
      }
    });
    return refusal;
  }

  /** Without a name, removes all services. */
  remove(name?: string): Promise<void> {
    this.world.note(`remove ${name ?? "all services"}`);
    return askLeader(this.simulation, ({ writes }, signal, store) => {
      const all = store.view((tx) => [...tx.all("service")]);
      const chosen = all.filter(({ spec }) => name === undefined || spec.Name === name);
      return Promise.all(
        chosen.map(({ id }) => writes.remove({ kind: "service", id, force: false }, signal)),
      );
    });
  }

  /** Returns a spec that replaces all tasks. */
  renewed(spec: ServiceSpec): ServiceSpec {
    return withContainer(spec, { Env: [`CHANGE=${++this.#changes}`] });
  }

  /** Stops the stories, plays the epilogue, and leaves a cluster that can come to rest. */
  async end(epilogue?: Epilogue): Promise<void> {
    this.#isQuiet = true;
    if (epilogue !== undefined) await epilogue(this);
    this.#isOver = true;
    this.engines.hangs.clear();
    this.engines.silent.clear();
    await this.world.sleep(CLEAN_UP_MS / 2);
    await this.remove();
    // A stop may take minutes.
    for (const worker of this.workers) worker.crash(500);
    await this.world.sleep(CLEAN_UP_MS / 2);
  }
}

const REFUSALS: readonly string[] = ["INVALID_ARGUMENT", "RESOURCE_EXHAUSTED"];

export function withTask(spec: ServiceSpec, change: TaskSpec): ServiceSpec {
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ...change } };
}

export function withContainer(spec: ServiceSpec, change: ContainerSpec): ServiceSpec {
  return withTask(spec, { ContainerSpec: { ...spec.TaskTemplate?.ContainerSpec, ...change } });
}

/** @param profile see agent/runtime/fake/profile.ts */
export function behaving(spec: ServiceSpec, profile: string): ServiceSpec {
  return withContainer(spec, { Labels: { "skep.fake": profile } });
}

export function scaled(spec: ServiceSpec, Replicas: number): ServiceSpec {
  return spec.Mode?.Replicated === undefined
    ? spec
    : { ...spec, Mode: { Replicated: { Replicas } } };
}

/** Plays endless stories side by side. */
export async function play(
  options: SimulationOptions,
  storiesOf: (stage: Stage) => readonly Promise<void>[],
  epilogue?: Epilogue,
): Promise<Played> {
  let failure: Violation | undefined;
  let hasEnded = false;
  const simulation = new Simulation({
    faultsMs: PLAY_MS + (epilogue === undefined ? 0 : EPILOGUE_MS + CLEAN_UP_MS),
    isOver: () => hasEnded || failure !== undefined,
    // One manager costs a third, and each of its restarts is an election.
    managers: options.seed % 4 === 0 ? 3 : 1,
    workers: 3,
    maxMessageBytes: 512 << 10,
    ...options,
    plant: () => {
      const stage = new Stage(simulation);
      const end = stage.world.sleep(PLAY_MS - CLEAN_UP_MS).then(async () => {
        await stage.end(epilogue);
        hasEnded = true;
      });
      Promise.all([...storiesOf(stage), end]).catch((error: Error) => {
        failure =
          error instanceof Violation
            ? error
            : new Violation("the play goes on", error.stack ?? error.message);
      });
    },
  });
  const outcome = await simulation.run();
  return { ...outcome, violation: failure ?? outcome.violation, seen: simulation.verdicts.seen };
}
