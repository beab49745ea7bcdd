/** The benchmark's four steps, as each side takes them. */
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";
import { ApiClient, targetFrom } from "../../../cli/connection/api-client.ts";
import { BUSYBOX_IMAGE } from "../../lib/engine.ts";
import type { Nomad } from "../../lib/hosts/nomad.ts";
import type { Host } from "../../lib/hosts.ts";

const [FEW, MANY, PARALLELISM] = [20, 40, 10];
const AT_A_TIME = 8;
const BOUND_MS = 300_000;
const POLL_MS = 5;
const COMMAND = ["sleep", "100000"];

export const STEPS = ["create", "scale", "update", "remove"] as const;
export type Step = (typeof STEPS)[number];
export type Steps = Readonly<Record<Step, () => Promise<unknown>>>;

/** The containers that run after each step. */
export const RUNNING: Record<Step, number> = { create: FEW, scale: MANY, update: MANY, remove: 0 };

interface ServiceRow {
  readonly ServiceStatus: { readonly RunningTasks: number };
  readonly UpdateStatus?: { readonly State: string };
}

async function each<T>(items: readonly T[], run: (item: T) => Promise<unknown>): Promise<void> {
  const queue = [...items].values();
  const work = async (): Promise<void> => {
    for (const item of queue) await run(item);
  };
  await Promise.all(Array.from({ length: AT_A_TIME }, work));
}

/** Polls more often than `eventually`, whose pause would add 2 % to a step. */
async function until(what: string, holds: () => Promise<boolean>): Promise<void> {
  const deadline = performance.now() + BOUND_MS;
  while (!(await holds())) {
    if (performance.now() > deadline) throw new Error(`not within ${BOUND_MS} ms: ${what}`);
    await pause(POLL_MS);
  }
}

/** By id, so that no side asks a registry. */
function imageOf(host: Host): Promise<string> {
  return host.engine("images", "--quiet", "--no-trunc", BUSYBOX_IMAGE);
}

export async function engineSteps(host: Host): Promise<Steps> {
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
export async function serviceSteps(host: Host, address: string): Promise<Steps> {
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
      await until(`service ${words[0]} is done`, isDone);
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

/** Nomad's two log processes for each task are off, because no other side collects logs. */
function nomadJob(image: string, count: number, version: number): string {
  return `
job "bench" {
  group "bench" {
    count = ${count}
    update {
      max_parallel     = ${PARALLELISM}
      health_check     = "task_states"
      min_healthy_time = "1ms"
    }
    ephemeral_disk { size = 10 }
    task "bench" {
      driver      = "docker"
      kill_signal = "SIGKILL"
      env { V = "${version}" }
      logs {
        disabled      = true
        max_files     = 1
        max_file_size = 1
      }
      config {
        image = "${image}"
        args  = ${JSON.stringify(COMMAND)}
      }
      resources {
        cpu    = 20
        memory = 32
      }
    }
  }
}
`;
}

/** Commands go through the nomad CLI. Nomad removes each container as soon as it has stopped. */
export async function nomadSteps(host: Host, nomad: Nomad): Promise<Steps> {
  const engine = new ApiClient(targetFrom(host.engineAddress));
  const image = await imageOf(host);
  const deploy = (count: number, version: number, starts: number, isDone = runs(count)) => {
    return async () => {
      const engineIsDone = await containerEvents(engine, "start", starts);
      await nomad.run(nomadJob(image, count, version));
      await engineIsDone();
      await until("Nomad's job runs", isDone);
    };
  };
  const runs = (count: number) => async () => {
    type Summary = { Summary: { bench: { Running: number } } };
    return (await nomad.read<Summary>("/v1/job/bench/summary")).Summary.bench.Running === count;
  };
  return {
    create: deploy(FEW, 1, FEW),
    scale: deploy(MANY, 1, MANY - FEW),
    update: deploy(MANY, 2, MANY, async () => {
      const { Status } = await nomad.read<{ Status: string }>("/v1/job/bench/deployment");
      return Status === "successful";
    }),
    remove: async () => {
      const engineIsDone = await containerEvents(engine, "destroy", MANY);
      await nomad.cli("job", "stop", "-detach", "-purge", "bench");
      await engineIsDone();
    },
  };
}
