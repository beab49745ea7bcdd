/**
 * Creates 20 replicas, scales them to 40, updates and removes them: with direct requests to Docker
 * 28, through Skep, and through Docker's own swarm mode. The three take turns.
 *
 *     npm run bench:engine [-- --rounds 5]
 */
import { createInterface } from "node:readline";
import { ApiClient, targetFrom } from "../../../cli/api-client.ts";
import { table } from "../../../cli/output.ts";
import { BUSYBOX_IMAGE } from "../../lib/engine.ts";
import { type Host, startHosts } from "../../lib/hosts.ts";
import { readOptions, wholeNumber } from "../../lib/options.ts";
import { eventually } from "../../lib/wait.ts";
import { median } from "../raft/quantile.ts";

const values = readOptions({ rounds: { type: "string", default: "5" } });
const rounds = wholeNumber("rounds", values.rounds, 1);

const [FEW, MANY, PARALLELISM] = [20, 40, 10];
const AT_A_TIME = 8;
const BOUND_MS = 300_000;
const COMMAND = ["sleep", "100000"];
const STEPS = ["create", "scale", "update", "remove"] as const;

type Step = (typeof STEPS)[number];
type Steps = Readonly<Record<Step, () => Promise<unknown>>>;
type Seconds = Record<Step, number>;

interface ServiceRow {
  readonly ServiceStatus: { readonly RunningTasks: number };
  readonly UpdateStatus?: { readonly State: string };
}

async function measure(steps: Steps): Promise<Seconds> {
  const seconds = { create: 0, scale: 0, update: 0, remove: 0 };
  for (const step of STEPS) {
    const startMs = performance.now();
    await steps[step]();
    seconds[step] = (performance.now() - startMs) / 1000;
  }
  return seconds;
}

async function each<T>(items: readonly T[], run: (item: T) => Promise<unknown>): Promise<void> {
  const queue = [...items].values();
  const work = async (): Promise<void> => {
    for (const item of queue) await run(item);
  };
  await Promise.all(Array.from({ length: AT_A_TIME }, work));
}

/** By id, so that no side asks a registry. */
function imageOf(host: Host): Promise<string> {
  return host.engine("images", "--quiet", "--no-trunc", BUSYBOX_IMAGE);
}

async function engineSteps(host: Host): Promise<Steps> {
  const engine = new ApiClient(targetFrom(host.engineAddress));
  const body = { Image: await imageOf(host), Cmd: COMMAND, StopSignal: "SIGKILL" };
  const method = "POST";
  const ids: string[] = [];
  const start = async (): Promise<void> => {
    const { Id } = await engine.call<{ Id: string }>("/containers/create", { method, body });
    ids.push(Id);
    await engine.call(`/containers/${Id}/start`, { method });
  };
  const query = { force: true, v: true };
  return {
    create: () => each(Array.from({ length: FEW }), start),
    scale: () => each(Array.from({ length: MANY - FEW }), start),
    update: () => each(ids, (id) => engine.call(`/containers/${id}/stop`, { method }).then(start)),
    remove: () => each(ids, (id) => engine.call(`/containers/${id}`, { method: "DELETE", query })),
  };
}

/** Subscribes now. The function that it returns waits until the engine has reported them all. */
async function containerEvents(
  engine: ApiClient,
  event: "start" | "destroy",
  count: number,
): Promise<() => Promise<void>> {
  const filters = JSON.stringify({ type: ["container"], event: [event] });
  const events = await engine.stream("/events", { query: { filters } });
  return async () => {
    let seen = 0;
    const lines = createInterface({ input: events, signal: AbortSignal.timeout(BOUND_MS) });
    for await (const _ of lines) if (++seen === count) break;
    events.destroy();
    if (seen < count) throw new Error(`the engine reported ${seen} of ${count} ${event} events`);
  };
}

/**
 * Commands go through the docker CLI. Polls start when the engine has done its part, because the
 * direct requests have none that would slow it down.
 */
async function serviceSteps(host: Host, address: string): Promise<Steps> {
  const swarm = new ApiClient(targetFrom(address));
  const engine = new ApiClient(targetFrom(host.engineAddress));
  const step =
    (words: readonly string[], containers: number, isDone: () => Promise<boolean>) => async () => {
      const engineIsDone = await containerEvents(
        engine,
        words[0] === "rm" ? "destroy" : "start",
        containers,
      );
      await host.runOk("docker", "-H", address, "service", ...words);
      await engineIsDone();
      await eventually(`service ${words[0]} is done`, BOUND_MS, isDone);
    };
  const service = async (): Promise<ServiceRow | undefined> =>
    (await swarm.call<ServiceRow[]>("/services", { query: { status: true } }))[0];
  const runs = (count: number) => async () =>
    (await service())?.ServiceStatus.RunningTasks === count;
  const create = [
    ...["create", "--detach", "--name", "bench", "--replicas", String(FEW), "--no-resolve-image"],
    ...["--update-parallelism", String(PARALLELISM), "--update-monitor", "1ms"],
    ...["--stop-signal", "SIGKILL", await imageOf(host), ...COMMAND],
  ];
  return {
    create: step(create, FEW, runs(FEW)),
    scale: step(["scale", "--detach", `bench=${MANY}`], MANY - FEW, runs(MANY)),
    update: step(["update", "--detach", "--env-add", "V=2", "bench"], MANY, async () => {
      return (await service())?.UpdateStatus?.State === "completed";
    }),
    remove: step(["rm", "bench"], 2 * MANY, async () => {
      const query = { all: true, limit: 1 };
      return (await engine.call<unknown[]>("/containers/json", { query })).length === 0;
    }),
  };
}

type Round = Readonly<Record<"engine" | "skep" | "swarm", Seconds>>;

function print(all: readonly Round[]): void {
  const rows = STEPS.map((step) => {
    const cell = (side: keyof Round): string => {
      const seconds = median(all.map((round) => round[side][step]));
      const ratio = median(all.map((round) => round[side][step] / round.engine[step]));
      return `${seconds.toFixed(2)} s, ${ratio.toFixed(2)} x`;
    };
    return { step, engine: cell("engine"), skep: cell("skep"), swarm: cell("swarm") };
  });
  console.log(table(rows, { step: "", engine: "THE ENGINE", skep: "SKEP", swarm: "DOCKER SWARM" }));
}

const hosts = await startHosts({ count: 2 });
try {
  const [ours, theirs] = [hosts.node(0), hosts.node(1)];
  hosts.image();
  await ours.dockerOk("swarm", "init");
  await theirs.stop();
  await theirs.engine("swarm", "init", "--advertise-addr", theirs.address);
  const all: Round[] = [];
  while (all.length < rounds) {
    console.log(`round ${all.length + 1} of ${rounds}`);
    // On the engine without a skepd, which would follow its events.
    const engine = await measure(await engineSteps(theirs));
    const skep = await measure(await serviceSteps(ours, ours.host));
    const swarm = await measure(await serviceSteps(theirs, theirs.engineAddress));
    all.push({ engine, skep, swarm });
  }
  print(all);
} finally {
  hosts.stop();
}
