/** Sleeping workers of real job queues run every job, and sleep again. See README.md. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { LIBRARIES, type Library } from "../../../../shared/features/autoscale/queues.ts";
import { startHosts } from "../../../lib/hosts.ts";
import { some } from "../../../lib/options.ts";
import { eventually } from "../../../lib/wait.ts";
import { declare } from "../../../programs/program.ts";
import { ScaleWorld, scaling, WAIT_MS } from "../world.ts";
import { APPS, IMAGE, loadQueuesImage } from "./libraries.ts";

/** `delay`, `seconds` and `retry` are in seconds. With `retry`, the first attempt fails. */
type Job = { id: string } & Partial<Record<"priority" | "delay" | "seconds" | "retry", number>>;

const several = (count: number, name: string, job: Omit<Job, "id"> = {}): Job[] =>
  Array.from({ length: count }, (_, at) => ({ id: `${name}-${at}`, ...job }));

class Workers {
  readonly world: ScaleWorld;
  /** The library's name is also that of the service. */
  readonly name: Library;
  readonly app;

  constructor(world: ScaleWorld, name: Library) {
    this.world = world;
    this.name = name;
    this.app = APPS[name];
  }

  async create(name: string = this.name, more = {}): Promise<void> {
    const { queues, windowSeconds, worker } = this.app;
    const labels = scaling({
      "": "0..3",
      window: `${windowSeconds}s`,
      queue: queues,
      "redis.target": "2",
      ...more,
    });
    const flags = ["--replicas=0", "--network=jobs", "--stop-grace-period=40s", ...labels];
    const redis = "--env=REDIS_URL=redis://queue";
    await this.world.create(name, ...flags, redis, IMAGE, ...worker.split(" "));
    await this.world.reports(name, { State: "asleep" });
  }

  produce(words: readonly string[], ...variables: readonly string[]): Promise<string> {
    return this.world.exec(
      "queue.1",
      "env",
      ...variables,
      ...this.app.producer.split(" "),
      ...words,
    );
  }

  add(jobs: readonly Job[], ...variables: readonly string[]): Promise<string> {
    const whole = jobs.map((job) => ({ priority: 0, delay: 0, seconds: 0, retry: 0, ...job }));
    return this.produce(["add", JSON.stringify(whole)], ...variables);
  }

  async pin(name: string = this.name): Promise<void> {
    await this.world.manager.skepOk("autoscale", "pin", "-d", name, "0");
    await this.world.runs(name, 0);
  }

  unpin(): Promise<string> {
    return this.world.manager.skepOk("autoscale", "unpin", "-d", this.name);
  }

  /** Waits until the jobs are done. The result gives the times of an event, such as `start a`. */
  async done(jobs: readonly Job[]): Promise<(event: string) => number[]> {
    return eventually(`${this.name} has done ${jobs.length} jobs`, 2 * WAIT_MS, async () => {
      await sleep(1_000);
      const log = await this.world.exec(
        "queue.1",
        "redis-cli",
        "LRANGE",
        `log:${this.name}`,
        "0",
        "-1",
      );
      const timesOf = (event: string): number[] =>
        [...log.matchAll(new RegExp(`^${event} (\\d+)`, "gm"))].map(([, ms]) => Number(ms));
      const open = jobs.filter(({ id }) => timesOf(`done ${id}`).length === 0);
      assert.deepEqual(open, []);
      return timesOf;
    });
  }

  async hasBacklog(total: number, name: string = this.name): Promise<void> {
    await eventually(`${name} has a backlog of ${total}`, WAIT_MS, async () => {
      assert.equal((await this.world.report(name)).Signals[0]?.Total, total);
      return true;
    });
  }
}

/** Times one job on a sleeping service, and one that a plain `docker run` of the worker finds due. */
async function timeStart(workers: Workers, kind: string, delay: number): Promise<string> {
  const { world, name, app } = workers;
  const job = { id: kind, delay };
  await workers.add([job]);
  const timesOf = await workers.done([job]);
  const [dueMs, startMs] = [timesOf(`due ${kind}`)[0], timesOf(`start ${kind}`)[0]];
  await workers.pin();
  const plain = { id: `own-${kind}`, delay: Math.min(delay, 1) };
  await workers.add([plain]);
  await sleep(1_000 * plain.delay);
  const server = (await world.last.engine("ps", "-q", "--filter=name=queue.1")).trim();
  const runMs = Date.now();
  const flags = ["-d", "--name=plain", `--network=container:${server}`];
  await world.last.engine("run", ...flags, IMAGE, ...app.worker.split(" "));
  const ownMs = (await workers.done([plain]))(`start ${plain.id}`)[0] - runMs;
  await world.last.engine("stop", "plain");
  await world.last.engine("rm", "plain");
  await workers.unpin();
  await world.reports(name, { State: "asleep" });
  const [total, own] = [startMs - dueMs, ownMs].map((ms) => (ms / 1_000).toFixed(1));
  return `${name}: a ${kind} job starts ${total} s after it is due; the worker's own start takes ${own} s`;
}

async function checkPrefix(workers: Workers): Promise<void> {
  const name = `${workers.name}-prefixed`;
  await workers.create(name, { "queue.prefix": "shop" });
  await workers.pin(name);
  await workers.add([{ id: "elsewhere" }, { id: "urgent-elsewhere", priority: 5 }], "PREFIX=shop");
  await workers.hasBacklog(2, name);
  await workers.world.docker("service", "rm", name);
}

async function checkPause(workers: Workers): Promise<void> {
  const jobs = several(2, "paused");
  await workers.produce(["pause"]);
  await workers.add(jobs);
  const before = await workers.world.steps(workers.name);
  await sleep(4_000);
  assert.deepEqual(await workers.world.steps(workers.name), before, "a paused queue woke a worker");
  await workers.produce(["resume"]);
  await workers.done(jobs);
}

async function checkAllKinds(workers: Workers): Promise<string> {
  const { world, name, app } = workers;
  const due = [
    ...several(9, "plain", { seconds: 3 }),
    ...several(3, "urgent", { seconds: 3, priority: 6 }),
  ];
  await workers.pin();
  await workers.add([
    ...due,
    ...(app.holdsDelayed ? [] : several(2, "tomorrow", { delay: 86_400 })),
  ]);
  await workers.hasBacklog(due.length);
  const stepsBefore = (await world.steps(name)).length;
  await workers.unpin();
  const later = [
    ...several(2, "delayed", { delay: 15 }),
    ...several(2, "failing", { retry: 15 }),
    // The count falls while these two run.
    ...several(2, "slow", { seconds: app.windowSeconds + 8 }),
  ];
  await workers.add(later);
  const jobs = [...due, ...later];
  await workers.done(jobs);
  await world.settles(name, 0);
  await world.runs(name, 0);
  const timesOf = await workers.done(jobs);
  for (const { id, retry } of jobs) {
    const runs = [timesOf(`start ${id}`).length, timesOf(`done ${id}`).length];
    assert.deepEqual(runs, [retry ? 2 : 1, 1], `the starts and ends of ${id}`);
  }
  const steps = (await world.steps(name)).slice(stepsBefore);
  assert(steps.includes(3), `the count never rose to 3: ${steps}`);
  return `${name}: ${jobs.length} jobs have each ended once, with the counts ${steps.join(" ")}`;
}

async function checkLastReplica(workers: Workers): Promise<void> {
  const { world, name, app } = workers;
  const stepsBefore = (await world.steps(name)).length;
  const job = { id: "long", seconds: app.windowSeconds + 10 };
  await workers.add([job]);
  const [doneMs] = (await workers.done([job]))("done long");
  const { LastChange } = await world.reports(name, { State: "asleep" });
  assert.deepEqual((await world.steps(name)).slice(stepsBefore), [1, 0]);
  assert(Date.parse(LastChange.At) > doneMs, "the last replica went during its job");
}

export const program = declare({
  needs: "hosts",
  options: { libraries: some("whose workers run", LIBRARIES) },
  async run({ libraries }, run) {
    const hosts = run.keep(await startHosts({ count: 1 }));
    await Promise.all([loadQueuesImage(hosts.first), hosts.init()]);
    const world = new ScaleWorld(hosts);
    await world.docker("network", "create", "--driver=overlay", "jobs");
    const server = ["redis-server", "--save", "", "--protected-mode", "no"];
    await world.create("queue", "--network=jobs", IMAGE, ...server);
    await world.runs("queue", 1);
    const all = libraries.map((name) => new Workers(world, name));
    // One at a time, so that no other worker's start takes the processor.
    for (const workers of all) {
      await workers.create();
      run.note(await timeStart(workers, "plain", 0));
      run.note(await timeStart(workers, "delayed", 4));
    }
    const check = async (workers: Workers): Promise<void> => {
      if (workers.app.takesPrefix) await checkPrefix(workers);
      if (workers.app.canPause) await checkPause(workers);
      run.note(await checkAllKinds(workers));
      await checkLastReplica(workers);
      run.note(`${workers.name}: the last replica has outlasted its job, and the service sleeps`);
    };
    await Promise.all(
      all.map((one) => check(one).catch((error) => run.fault(`${one.name}: ${error}`))),
    );
  },
});
