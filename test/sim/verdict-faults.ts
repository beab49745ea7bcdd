/** Services of all shapes get faults that last for minutes, most of which no check of the managers knows. */
import { jsonBytes } from "../../shared/domain/api/json-bytes.ts";
import { STACK_LABEL } from "../../shared/domain/labels/service-labels.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { HANGS } from "./engine.ts";
import { askLeader, cutOff, setAvailability } from "./scenario.ts";
import {
  behaving,
  type Played,
  type PlayOptions,
  play,
  SECOND_NS,
  type Stage,
  scaled,
  withContainer,
  withTask,
} from "./verdict-stage.ts";

/** With few, all is often well. */
const SERVICES = [2, 8, 8, 8];
/** Seconds. Most faults outlast the time in which they must be a problem. */
const LASTS = [100, 330] as const;

export function playFaults(options: PlayOptions): Promise<Played> {
  // The short faults of faults.ts are rare here, because each election starts the count again.
  return play({ ...options, faultEveryMs: 60_000 }, (stage) => [
    ...Array.from({ length: stage.one(...SERVICES) }, (_, at) => serviceStory(stage, at)),
    clusterStory(stage),
  ]);
}

async function serviceStory(stage: Stage, at: number): Promise<void> {
  const { world, engines } = stage;
  const name = `s_${at}`;
  for (;;) {
    await stage.rest(3, 15);
    const spec = drawService(stage, at);
    const bootMs = spec.TaskTemplate?.ContainerSpec?.Healthcheck === undefined ? 0 : 3_000;
    engines.images.set(name, { pullMs: stage.one(0, 0, 20_000), bootMs });
    // The others are ill from their birth.
    if (world.chance(0.7)) {
      await stage.deploy(spec);
      await stage.rest(5, 50);
    }
    do {
      await stage.one(...SERVICE_FAULTS)(stage, spec);
      await stage.rest(...LASTS);
      engines.hangs.delete(name);
      await stage.deploy(stage.renewed(spec));
      await stage.rest(5, 50);
    } while (world.chance(0.3));
    await stage.remove(name);
  }
}

function drawService(stage: Stage, at: number): ServiceSpec {
  const { world } = stage;
  const replicated = { Replicated: { Replicas: stage.count(4) } };
  const job = { MaxConcurrent: stage.count(2), TotalCompletions: 1 + stage.count(3) };
  const Mode = stage.one<ServiceSpec["Mode"] & {}>(
    ...[replicated, replicated, replicated, replicated],
    ...[{ Global: {} }, { Global: {} }, { ReplicatedJob: job }, { GlobalJob: {} }],
  );
  const isJob = (Mode.ReplicatedJob ?? Mode.GlobalJob) !== undefined;
  const isInStack = world.chance(0.25);
  const other = `${isInStack ? "" : "s_"}${world.rng.below(at || 1)}`;
  const after = {
    "skep.after": `${other}:${stage.one("started", "healthy", "completed")}`,
    "skep.after.updates": stage.one("on", "off"),
  };
  const Healthcheck = {
    Test: ["CMD", "check"],
    Interval: 3 * SECOND_NS,
    StartPeriod: stage.one(0, 40) * SECOND_NS,
  };
  const spec: ServiceSpec = {
    Name: `s_${at}`,
    Mode,
    Labels: { ...(isInStack && { [STACK_LABEL]: "s" }), ...(at > 0 && world.chance(0.3) && after) },
    TaskTemplate: {
      ContainerSpec: {
        Image: "app",
        ...(!isJob && world.chance(0.4) && { Healthcheck }),
        ...(world.chance(0.15) && { Mounts: [{ Type: "volume", Source: `v${at}`, Target: "/v" }] }),
      },
      RestartPolicy: {
        Condition: stage.one("any", "any", "on-failure", "none"),
        Delay: stage.one(5, 5, 5, 30, 600) * SECOND_NS,
        MaxAttempts: stage.one(0, 0, 2),
      },
    },
    ...(!isJob && {
      UpdateConfig: {
        Parallelism: world.rng.below(3),
        Delay: stage.one(0, 0, 20, 300) * SECOND_NS,
        Order: stage.one("start-first", "stop-first"),
        FailureAction: stage.one("pause", "continue", "rollback"),
      },
    }),
  };
  return isJob ? behaving(spec, "after=20s") : spec;
}

type ServiceFault = (stage: Stage, spec: ServiceSpec) => Promise<unknown>;

/** Ends one of the service's containers, or all. */
const exit: ServiceFault = async (stage, spec) => {
  await stage.deploy(spec);
  await stage.rest(2, 10);
  const { world, simulation, workers } = stage;
  const [exitCode, share] = [stage.one(0, 0, 1), stage.one(0.5, 1)];
  const store = simulation.managers.running[0]?.store;
  for (const { runtime } of workers) {
    for (const id of runtime.running()) {
      const name = store?.view((tx) => tx.get("task", id))?.serviceName;
      if (name !== spec.Name || !world.chance(share)) continue;
      world.note(`${id} of ${name} exits with ${exitCode}`);
      runtime.exit(id, exitCode);
    }
  }
};

const update: ServiceFault = (stage, spec) => stage.deploy(stage.renewed(spec));
const grow: ServiceFault = (stage, spec) => stage.deploy(scaled(spec, 4 + stage.count(2)));

/** Something must need the step that hangs. */
const hang: ServiceFault = (stage, spec) => {
  const step = stage.one(...HANGS);
  stage.world.note(`each ${step} of ${spec.Name} hangs`);
  stage.engines.hangs.set(spec.Name ?? "", step);
  return stage.one(update, update, grow, exit)(stage, spec);
};

const misplace: ServiceFault = (stage, spec) =>
  stage.deploy(
    withTask(
      spec,
      stage.one(
        { Placement: { Constraints: ["node.labels.disk==none"] } },
        { Placement: { Constraints: ["node.id==w1"] } },
        { Resources: { Reservations: { NanoCPUs: stage.one(3e9, 64e9) } } },
      ),
    ),
  );

const misbehave: ServiceFault = (stage, spec) => {
  const failing = withContainer(spec, { Healthcheck: { Test: ["CMD", "check"], Interval: 3e9 } });
  const profile = stage.one("after=5s", "after=70s", "after=5s,exit=1", "rejected", "unhealthy");
  return stage.deploy(behaving(profile === "unhealthy" ? failing : spec, profile));
};

/** An update that meets the fault before it. */
const twice: ServiceFault = async (stage, spec) => {
  await stage.one(hang, exit, misplace, misbehave)(stage, spec);
  await stage.rest(1, 40);
  await stage.one(update, grow, exit)(stage, spec);
};

const SERVICE_FAULTS = [hang, hang, hang, exit, exit, misplace, misbehave, twice, twice];

async function clusterStory(stage: Stage): Promise<void> {
  const { world, simulation, workers, engines } = stage;
  const limit = (MaxTasks: number): Promise<void> => {
    world.note(`the limit on tasks is ${MaxTasks}`);
    const action = { action: "task-limit", argumentsJson: jsonBytes({ MaxTasks }) };
    return askLeader(simulation, ({ writes }, signal) => writes.actOnCluster(action, signal));
  };
  for (;;) {
    await stage.rest(10, 120);
    const worker = stage.one(...workers);
    const seconds = Math.min(world.between(100, 200), stage.secondsLeft);
    const fault = stage.one("pause", "drain", "limit", "engine", "crash", "cut", "restart");
    const names = (world.chance(0.3) ? workers : [worker]).map(({ name }) => name);
    world.note(`${fault} for ${Math.round(seconds)} s: ${names}`);
    if (fault === "limit") await limit(stage.count(12));
    else if (fault === "engine") engines.silent.add(worker.name);
    else if (fault === "crash") worker.crash(seconds * 1_000);
    else if (fault === "cut") cutOff(simulation, worker.name, seconds * 1_000);
    else if (fault === "restart") worker.restart(seconds * 1_000);
    else for (const name of names) await setAvailability(simulation, name, fault);
    // The managers can't hear of this.
    const [id] = worker.runtime.running();
    if (id !== undefined && world.chance(0.5)) worker.runtime.exit(id, 1);
    await stage.rest(seconds, seconds);
    engines.silent.clear();
    if (fault === "limit") await limit(0);
    for (const name of names) await setAvailability(simulation, name, "active");
  }
}
