/** Measures how soon autoscaling reacts, and what it costs for each kind of program. */

import { setTimeout as sleep } from "node:timers/promises";
import { ApiClient, targetFrom } from "../../../cli/connection/api-client.ts";
import { costOf, playDemand } from "../../features/autoscale/demand.ts";
import { type ScaleWorld, scaling, startWorld } from "../../features/autoscale/world.ts";
import { flag, type Values, whole } from "../../lib/options.ts";
import { SITE_PORT } from "../../lib/site/app/echo.ts";
import { SITE_IMAGE } from "../../lib/site/image.ts";
import { Visitor } from "../../lib/site/visitor.ts";
import { declare } from "../../programs/program.ts";
import { median } from "../raft/quantile.ts";

const METHOD = `
One host is manager, edge and worker, and the service is a small site in Node.js. For a step in
load, a site with one replica gets at once the load for all: ten open requests for each, or requests
that keep it computing. The clock runs until all replicas are wanted, and until they run. It
includes the 2 s for which Skep waits so that a spike starts no tasks.

A wake-up lasts from an HTTPS request to a site at zero until its answer. In turns with that, the
engine alone creates and starts the same image on a bridge, and a client asks until it answers.

The simulation plays each kind of program under each load on virtual time, in a cluster that is
sometimes full. It prints the replica-seconds beyond the need, and the seconds for which fewer tasks
served than the load needed, as means of the seeds. --wakes 0 --rounds 0 runs only the simulation.
`;

const OPTIONS = {
  rounds: whole("steps in load for each signal", 3, 0),
  wakes: whole("wake-ups from zero", 9, 0),
  replicas: whole("how many replicas a step needs", 4, 2),
  seeds: whole("simulations of programs and loads", 5, 0),
  trace: flag("prints each wake-up's trace"),
};
type Settings = Values<typeof OPTIONS>;

const BRIDGE_PREFIX = "172.30.0";
/** The engine removes the last container in this time. */
const REST_MS = 700;
const POLL_MS = 100;
const TIMEOUT_MS = 120_000;

/** Returns the time from `since` until `isDone` is true. */
async function msUntil(since: number, isDone: () => Promise<boolean>) {
  while (!(await isDone())) {
    if (performance.now() - since > TIMEOUT_MS) throw new Error("waited in vain");
    await sleep(POLL_MS);
  }
  return performance.now() - since;
}

async function step(world: ScaleWorld, { name, path, clients }, replicas: number) {
  await world.reports(name, { Replicas: 1, State: "at minimum" });
  await world.runs(name, 1);
  const times = { decided: 0, running: 0 };
  const load = { ...world.visit(name, path), kind: "kept", clients, pauseMs: 0 } as const;
  const since = performance.now();
  const reach = (field: "Replicas" | "Running") =>
    msUntil(since, async () => (await world.report(name))[field] === replicas);
  await world.visitor.during([load], async () => {
    times.decided = await reach("Replicas");
    times.running = await reach("Running");
  });
  return times;
}

async function steps(world: ScaleWorld, { rounds, replicas }: Settings): Promise<void> {
  const range = `1..${replicas}`;
  const sites = [
    { name: "requests", target: "10", path: "/?wait=500", clients: 10 * replicas },
    {
      name: "cpu",
      target: String(Math.floor(300 / replicas) / 1_000),
      path: "/?burn=20",
      clients: 2,
    },
  ];
  for (const site of sites) {
    const { name, target } = site;
    await world.createSite(name, ...scaling({ "": range, [name]: target }));
    await world.served(name);
    const runs = [];
    for (let round = 0; round < rounds; round++) runs.push(await step(world, site, replicas));
    const seconds = (field: "decided" | "running"): string =>
      (median(runs.map((run) => run[field])) / 1_000).toFixed(1);
    console.log(
      `a step in ${name}: ${replicas} replicas are wanted after ${seconds("decided")} s, ` +
        `and run after ${seconds("running")} s (aim: 10 s)`,
    );
    await world.docker("service", "rm", name);
  }
}

/**
 * The engine creates and starts the container, and the visitor asks until it answers. Like a task,
 * the container has a given address on a bridge, and no published port.
 */
async function engineStart({ manager }: ScaleWorld, visitor: Visitor, round: number) {
  const engine = new ApiClient(targetFrom(manager.engineAddress));
  const IPv4Address = `${BRIDGE_PREFIX}.${round + 2}`;
  const body = {
    Image: SITE_IMAGE,
    HostConfig: { NetworkMode: "alone" },
    NetworkingConfig: { EndpointsConfig: { alone: { IPAMConfig: { IPv4Address } } } },
  };
  const visit = { url: `http://alone.test:${SITE_PORT}/`, via: IPv4Address };
  const since = performance.now();
  const { Id } = await engine.call<{ Id: string }>("/containers/create", { method: "POST", body });
  await engine.call(`/containers/${Id}/start`, { method: "POST" });
  await visitor.call("firstAnswer", visit, 200, TIMEOUT_MS);
  const ms = performance.now() - since;
  await manager.engine("rm", "--force", Id);
  return ms;
}

/** @param visitor runs on the host, which alone reaches the engine's bridge */
async function wakeUps(
  world: ScaleWorld,
  visitor: Visitor,
  { wakes, trace }: Settings,
): Promise<void> {
  await world.manager.engine("network", "create", `--subnet=${BRIDGE_PREFIX}.0/24`, "alone");
  await world.createSite("sleepy", ...scaling({ "": "0..1", window: "1s" }));
  await world.served("sleepy");
  const [woken, alone]: [number[], number[]] = [[], []];
  for (let round = 0; round < wakes; round++) {
    await world.reports("sleepy", { State: "asleep" });
    await world.runs("sleepy", 0);
    await sleep(REST_MS);
    alone.push(await engineStart(world, visitor, round));
    await sleep(REST_MS);
    const since = performance.now();
    const { status } = await visitor.request(world.visit("sleepy"));
    if (status !== 200) throw new Error(`the first request got ${status}`);
    woken.push(performance.now() - since);
    if (trace) console.log(await world.manager.skepOk("trace", "sleepy"));
  }
  await world.docker("service", "rm", "sleepy");
  console.log(`wake-ups: ${woken.map(Math.round)} ms; the engine: ${alone.map(Math.round)} ms`);
  const [skep, engine] = [median(woken), median(alone)].map(Math.round) as [number, number];
  // The machine's speed drifts, so each wake-up is compared with the start just before it.
  const more = Math.round(median(woken.map((ms, round) => ms - (alone[round] ?? 0))));
  console.log(
    `a wake-up: ${skep} ms, the engine alone: ${engine} ms; ` +
      `within a round ${more} ms more (aim: 200 ms more)`,
  );
}

/** Prints the means of the seeds. */
async function simulations({ seeds }: Settings): Promise<void> {
  const rows: Record<string, object> = {};
  const outcomes = [];
  for (let seed = 1; seed <= seeds; seed++) outcomes.push(...(await playDemand(seed)).outcomes);
  for (const [name, alike] of Map.groupBy(outcomes, (one) => `${one.program}, load: ${one.load}`)) {
    const cost = costOf({ seconds: alike.flatMap(({ seconds }) => seconds) });
    rows[name] = {
      "replica-seconds beyond the need": Math.round(cost.replicaSecondsBeyond / seeds),
      "seconds below it": Math.round(cost.secondsBelow / seeds),
    };
  }
  console.table(rows);
}

export const program = declare({
  needs: "debian",
  method: METHOD,
  options: OPTIONS,
  async run(settings, run) {
    if (settings.seeds > 0) await simulations(settings);
    if (settings.wakes + settings.rounds === 0) return;
    const world = await startWorld(1);
    run.atEnd(() => world.stop());
    const visitor = new Visitor(world.manager.station);
    run.atEnd(() => visitor.stop());
    if (settings.wakes > 0) await wakeUps(world, visitor, settings);
    if (settings.rounds > 0) await steps(world, settings);
  },
});
