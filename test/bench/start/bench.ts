/** Measures starts beside Docker's own: a daemon, a swarm, a node that joins, and `npm start`. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type Engine, startEngine } from "../../lib/engine.ts";
import { type Host, startHosts } from "../../lib/hosts.ts";
import { flag, whole } from "../../lib/options.ts";
import { Quickstart } from "../../lib/quickstart.ts";
import { declare } from "../../programs/program.ts";
import { median } from "../raft/quantile.ts";

const METHOD = `
Two hosts each have Docker and skepd. In turns, both daemons get the same commands of the docker
CLI, and are stopped and started. npm start is timed without its build. It makes 3 managers and 2
workers, and is done when the example service answers. The figures are medians of the rounds.
`;

const SKEP = fileURLToPath(new URL("../../../cli/bin/skep.js", import.meta.url));

type Times = Map<string, number[]>;

async function timed(times: Times, name: string, run: () => Promise<unknown>): Promise<void> {
  const since = performance.now();
  await run();
  const seconds = (performance.now() - since) / 1000;
  times.set(name, [...(times.get(name) ?? []), seconds]);
}

/** The same commands for both: `address` is the engine or skepd. */
async function formSwarm(
  times: Times,
  [first, second]: readonly [Host, Host],
  address: (host: Host) => string,
): Promise<void> {
  const docker = (host: Host, ...words: readonly string[]): Promise<string> =>
    host.runOk("docker", "-H", address(host), ...words);
  const advertise = (host: Host): string => `--advertise-addr=${host.address}`;
  await timed(times, "swarm init", () => docker(first, "swarm", "init", advertise(first)));
  for (const role of ["worker", "manager"]) {
    const token = await docker(first, "swarm", "join-token", "--quiet", role);
    const join = ["swarm", "join", "--token", token, advertise(second), first.address];
    await timed(times, `swarm join, as a ${role}`, () => docker(second, ...join));
    // Two managers would not agree without the second.
    const id = await docker(second, "info", "--format", "{{.Swarm.NodeID}}");
    if (role === "manager") await docker(first, "node", "demote", id);
    await docker(second, "swarm", "leave", "--force");
  }
  await docker(first, "swarm", "leave", "--force");
}

async function compareSwarms(rounds: number): Promise<void> {
  const hosts = await startHosts({ count: 2 });
  try {
    const pair = [hosts.node(0), hosts.node(1)] as const;
    const [first] = pair;
    const [skep, docker]: [Times, Times] = [new Map(), new Map()];
    for (let round = 0; round < rounds; round++) {
      await formSwarm(docker, pair, (host) => host.engineAddress);
      await formSwarm(skep, pair, (host) => host.host);
      await first.stop();
      await timed(skep, "the daemon, until its API answers", () => first.start());
      await first.stopEngine();
      await timed(docker, "the daemon, until its API answers", () => first.startEngine());
    }
    for (const [name, times] of skep) print(name, times, docker.get(name) ?? []);
  } finally {
    hosts.stop();
  }
}

/** Of 3 managers and 2 workers, until the example service answers. */
async function measureLocal(engine: Engine, rounds: number): Promise<void> {
  const times: Times = new Map();
  for (let round = 0; round < rounds; round++) {
    for (const [kind, address] of [
      ["processes", "none"],
      ["containers", engine.address],
    ] as const) {
      const home = mkdtempSync(join(tmpdir(), "skep-start-"));
      const place = [
        "--folder",
        join(home, "cluster"),
        "--subnet",
        String(1 + (process.pid % 250)),
      ];
      const up = [SKEP, "local", "up", "--engine", address, ...place];
      const cluster = new Quickstart(process.execPath, up);
      await timed(times, `npm start, replicas are ${kind}`, () => cluster.isUp());
      cluster.signal("SIGINT");
      await cluster.ends();
      rmSync(home, { recursive: true, force: true });
    }
  }
  for (const [name, seconds] of times) print(name, seconds);
}

function print(name: string, skep: readonly number[], docker?: readonly number[]): void {
  const ours = `skep ${median(skep).toFixed(2).padStart(6)} s`;
  const theirs = docker === undefined ? "" : `   docker ${median(docker).toFixed(2).padStart(6)} s`;
  console.log(`${name.padEnd(36)} ${ours}${theirs}`);
}

export const program = declare({
  needs: "debian",
  method: METHOD,
  options: {
    rounds: whole("how often each is started", 5),
    noLocal: flag("leaves `npm start` out"),
  },
  async run({ rounds, noLocal }, run) {
    await compareSwarms(rounds);
    if (noLocal) return;
    const engine = await startEngine();
    run.atEnd(() => engine.stop());
    await measureLocal(engine, rounds);
  },
});
