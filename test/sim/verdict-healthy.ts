/** Nothing is broken, but everything takes longer than the two minutes after which a shortfall is a problem. */
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { describeVerdict } from "../../shared/domain/verdict/verdict.ts";
import { Violation } from "./checkers/violation.ts";
import { setAvailability } from "./scenario.ts";
import {
  behaving,
  EPILOGUE_MS,
  type Played,
  type PlayOptions,
  play,
  SECOND_NS,
  type Stage,
  scaled,
  withContainer,
  withTask,
} from "./verdict-stage.ts";

const SERVERS = [2, 6];
/** How often a manager must say "All is well" in the quiet phase. The checkers test each time. */
const WELL_LOOKS = 10;

export function playHealthy(options: PlayOptions): Promise<Played> {
  return play({ ...options, faults: [] }, storiesOf, quietPhase);
}

function storiesOf(stage: Stage): readonly Promise<void>[] {
  stage.simulation.verdicts.isHealthy = true;
  return [
    ...Array.from({ length: stage.one(...SERVERS) }, (_, at) => serverStory(stage, `server${at}`)),
    commandStory(stage, "job"),
    commandStory(stage, "periodic"),
    commandStory(stage, "cron"),
    chainStory(stage),
    nodesStory(stage),
    managersStory(stage),
  ];
}

/**
 * While the stories go on, something always updates. Now all must become well, also beside a node
 * that stays paused or drained. What is left of the updates would take hours at their own pace.
 */
async function quietPhase(stage: Stage): Promise<void> {
  const { world, engines, simulation } = stage;
  const endMs = world.now() + EPILOGUE_MS;
  world.note("--- the quiet phase begins");
  // A container that is prepared already still boots slowly, and needs its image's start period.
  for (const image of engines.images.values()) Object.assign(image, { pullMs: 0, bootMs: 0 });
  // A story may be in the middle of a deploy.
  await world.sleep(10_000);
  for (const spec of [...stage.specs.values()]) await deploy(stage, hurried(spec));
  const { seen } = simulation.verdicts;
  const enough = seen.allWell + WELL_LOOKS;
  while (seen.allWell < enough && world.now() < endMs) await world.sleep(1_000);
  if (seen.allWell >= enough) return;
  const verdicts = simulation.managers.leader?.process?.duties?.problems.verdicts() ?? [];
  const open = verdicts.filter(({ isOk }) => !isOk).map(describeVerdict);
  throw new Violation("a quiet cluster becomes well", open.join("; "));
}

function hurried(spec: ServiceSpec): ServiceSpec {
  const { UpdateConfig } = spec;
  return UpdateConfig === undefined
    ? behaving(spec, "after=10s")
    : { ...spec, UpdateConfig: { ...UpdateConfig, Parallelism: 0, Delay: 0 } };
}

async function deploy(stage: Stage, spec: ServiceSpec): Promise<void> {
  const refusal = await stage.deploy(spec);
  if (refusal !== undefined) throw new Error(refusal);
}

/** Its pull advances, and its start and its stop stay within the times that it declares. */
function drawServer(stage: Stage, Name: string): ServiceSpec {
  const { world } = stage;
  const [period, grace] = [stage.one(0, 0, 30, 200, 300), stage.one(10, 10, 200, 300)];
  const isInImage = world.chance(0.3);
  stage.engines.images.set(Name, {
    pullMs: stage.one(0, 0, 30_000, 200_000),
    bootMs: period * world.between(600, 1_000),
    ...(isInImage && { startPeriodMs: period * 1_000 }),
  });
  const Healthcheck = { Test: ["CMD", "ok"], Interval: SECOND_NS, StartPeriod: period * SECOND_NS };
  const isGlobal = world.chance(0.25);
  const port = { TargetPort: 80, PublishedPort: 8_000 + stage.engines.images.size };
  const spec: ServiceSpec = {
    Name,
    Mode: isGlobal ? { Global: {} } : { Replicated: { Replicas: stage.count(4) } },
    TaskTemplate: {
      ContainerSpec: {
        Image: "app",
        StopGracePeriod: grace * SECOND_NS,
        ...(period > 0 && !isInImage && { Healthcheck }),
      },
    },
    // The next task needs the port of the one that stops.
    ...(isGlobal &&
      world.chance(0.5) && { EndpointSpec: { Ports: [{ ...port, PublishMode: "host" }] } }),
    UpdateConfig: {
      Parallelism: world.rng.below(3),
      Delay: stage.one(0, 10, 150) * SECOND_NS,
      Order: stage.one("start-first", "stop-first"),
    },
  };
  return behaving(spec, `stop=${stage.one("never", "1s", `${grace * 0.8}s`)}`);
}

async function serverStory(stage: Stage, name: string): Promise<void> {
  await stage.rest(3, 20);
  let spec = drawServer(stage, name);
  if (stage.world.chance(0.3)) spec = scaled(spec, 0);
  for (;;) {
    await deploy(stage, spec);
    await stage.rest(20, 350);
    const isAsleep = spec.Mode?.Replicated?.Replicas === 0;
    spec = isAsleep
      ? scaled(spec, stage.count(4))
      : stage.one(stage.renewed(spec), stage.renewed(spec), scaled(spec, stage.one(0, 0, 2, 5)));
  }
}

function drawJob(stage: Stage, Name: string): ServiceSpec {
  const ReplicatedJob = { MaxConcurrent: stage.count(2), TotalCompletions: stage.count(4) };
  // A scheduled run that blocks the next one, and lasts much longer than usual, is a problem.
  const slowPullMs = Name === "cron" ? 60_000 : 150_000;
  stage.engines.images.set(Name, { pullMs: stage.one(0, 0, slowPullMs), bootMs: 0 });
  const Mode = stage.one({ ReplicatedJob }, { ReplicatedJob }, { GlobalJob: {} });
  const spec = withContainer({ Name, Mode }, { Image: "app" });
  return behaving(spec, `after=${stage.one(10, 40, 200)}s`);
}

async function commandStory(stage: Stage, kind: "job" | "periodic" | "cron"): Promise<void> {
  await stage.rest(3, 20);
  const job = drawJob(stage, kind);
  const spec = {
    job,
    periodic: withTask(
      { ...job, Mode: { Replicated: { Replicas: stage.count(2) } } },
      { RestartPolicy: { Condition: "any", Delay: stage.one(30, 200) * SECOND_NS } },
    ),
    // A drain would cut a global run short, which is a failed run.
    cron: { ...job, Mode: { ReplicatedJob: {} }, Labels: { "skep.cron": "*/3 * * * *" } },
  }[kind];
  for (;;) {
    await deploy(stage, stage.renewed(spec));
    await stage.rest(100, 500);
  }
}

/** The app waits for a slow migration, and that for a slow database. */
async function chainStory(stage: Stage): Promise<void> {
  const after = (spec: ServiceSpec, what: string): ServiceSpec => ({
    ...spec,
    // A global job that is released while one of its nodes is paused can't end, which is a problem.
    ...(spec.Mode?.GlobalJob && { Mode: { ReplicatedJob: {} } }),
    Labels: { "skep.after": what, "skep.after.updates": "on" },
  });
  await stage.rest(3, 20);
  const chain = [
    drawServer(stage, "db"),
    after(drawJob(stage, "migrate"), "db:healthy"),
    after(drawServer(stage, "app"), "migrate:completed"),
  ];
  for (;;) {
    for (const spec of chain) await deploy(stage, stage.renewed(spec));
    await stage.rest(300, 700);
  }
}

async function nodesStory(stage: Stage): Promise<void> {
  const { simulation, world } = stage;
  for (;;) {
    await stage.rest(30, 250);
    const worker = stage.one(...stage.workers);
    const act = stage.one("drain", "drain", "pause", "restart");
    world.note(`${act} ${worker.name}`);
    if (act === "restart") worker.restart(world.between(1_000, 30_000));
    else await setAvailability(simulation, worker.name, act);
    await stage.rest(35, 200);
    await setAvailability(simulation, worker.name, "active");
  }
}

/** A manager's agent stops with it, and announces that. */
async function managersStory(stage: Stage): Promise<void> {
  const { managers } = stage.simulation;
  for (;;) {
    await stage.rest(40, 400);
    const host = stage.one(managers.leader, ...managers.hosts);
    const downMs = stage.world.between(500, 5_000);
    stage.managerAgents.find(({ name }) => name === host?.name)?.restart(downMs);
    await stage.rest(0.2, 0.5);
    host?.kill(downMs);
  }
}
