/** Times the commands that no other benchmark has, from a laptop, on inputs of two sizes. */
import { join } from "node:path";
import { setupCommand, startServers } from "../../features/setup/operator.ts";
import { startStorage } from "../../features/volume-backups/storage.ts";
import type { Laptop } from "../../lib/hosts/laptop.ts";
import type { Machine, Machines } from "../../lib/hosts/machines.ts";
import { flag, some, wholes } from "../../lib/options.ts";
import { declare, type Run } from "../../programs/program.ts";
import { TRACING } from "../up/project.ts";
import { writeProject } from "./project.ts";

const METHOD = `
Each command runs once from a laptop, over ssh without a delay, against a manager and a worker with
stock Debian. For each unit of its size, a project has one web server, and 50 MB in 100 files in its
one volume. All services are built from one Dockerfile, and have health checks with Docker's default
interval of 30 s. Backups go to S3 on the laptop. skep setup gets machines that already have Docker.
A deploy's time includes the 5 s for which Skep watches new tasks.
`;

/** Puts the time of day before each line, as the nodes' logs have it. */
const STAMP = `while IFS= read -r line; do echo "$EPOCHREALTIME $line"; done`;

class Stopwatch {
  /** The seconds of each command, in the order of the sizes. */
  readonly rows = new Map<string, number[]>();
  readonly #isTracing: boolean;

  constructor(isTracing: boolean) {
    this.#isTracing = isTracing;
  }

  async time(title: string, laptop: Laptop, script: string): Promise<void> {
    const traced = `(export ${TRACING}; date +%s.%N; ${script}) 2>&1 | ${STAMP}`;
    const began = performance.now();
    const output = await shell(laptop, this.#isTracing ? traced : script);
    const seconds = (performance.now() - began) / 1_000;
    this.rows.getOrInsert(title, []).push(seconds);
    console.error(`${script}: ${seconds.toFixed(1)} s${this.#isTracing ? `\n${output}\n` : ""}`);
  }
}

function shell(laptop: Laptop, script: string): Promise<string> {
  return laptop.runOk("bash", "-eo", "pipefail", "-c", script);
}

/** The machines end with the caller's block. */
async function boot(count: number): Promise<Machines & Disposable> {
  const names = Array.from({ length: count }, (_, at) => `m${at + 1}`);
  const machines = names.map((name) => ({ name, system: "prepared" as const }));
  const servers = await startServers({ machines, privateNetwork: true });
  return { ...servers, [Symbol.dispose]: servers.stop };
}

/** Forms a cluster of a manager and a worker, with a place for backups. */
async function formCluster({ laptop, machines, folder }: Machines, run: Run): Promise<void> {
  await shell(laptop, setupCommand(machines.slice(0, 2), "--yes"));
  const storage = await startStorage({ client: laptop.station, folder });
  run.atEnd(storage.stop);
  for (const [name, file] of Object.entries(storage.secrets))
    await laptop.runOk("skep", "secret", "create", name, file);
  await shell(laptop, "echo ada:visits-previews | skep secret create users -");
}

/** @param spare takes the place of `worker`, which has the volumes */
async function timeProject(
  { laptop, folder }: Machines,
  size: number,
  [worker, spare]: readonly Machine[],
  stopwatch: Stopwatch,
): Promise<void> {
  const [project, staging, shop] = [join(folder, `size-${size}`), `staging${size}`, `shop${size}`];
  writeProject(project, size);
  const prepare = (script: string) => shell(laptop, `cd ${project}; ${script}`);
  const time = (title: string, script: string) =>
    stopwatch.time(title, laptop, `cd ${project}; ${script}`);
  await prepare(`skep env import /dev/null -p ${staging}; skep up ${staging}`);
  await time("`skep diff`", `skep diff ${staging} --set BANNER=sale`);
  await time("`skep env set`", `skep env set -p ${staging} BANNER=sale`);
  await time("a backup", `skep volume backup --stack ${staging}`);
  await time("a restore", `skep volume restore --stack ${staging} --yes`);
  await prepare(`skep preview enable ${staging} --domain p${size}.test --auth secret:users`);
  await time("a preview", `skep up ${staging} --preview pr-${size}`);
  await prepare(`skep preview rm pr-${size}`);
  await prepare(`skep up ${shop} --images-from ${staging}`);
  await prepare(`echo changed > root/www/index.html; skep up ${staging}`);
  await time("a promotion", `skep up ${shop} --images-from ${staging}`);
  await prepare(`skep down -p ${shop} --volumes --yes`);
  // The restore has left an old copy on the worker.
  await time(
    "`skep node replace`",
    `skep node replace ${worker.name} ${spare.login} --yes --abandon-data`,
  );
  await prepare(`skep down -p ${staging} --volumes --yes`);
}

async function printLogs({ machines }: Machines): Promise<void> {
  for (const machine of machines)
    console.error(`${machine.name}:\n${await machine.runOk("journalctl", "-u", "skepd", "-ocat")}`);
}

export const program = declare({
  needs: "hosts",
  method: METHOD,
  options: {
    sizes: wholes("web servers and 50 MB of data for a project, and machines for setup", [1, 10]),
    only: some("the parts", ["project", "setup"]),
    trace: flag("prints the commands' output and requests with their times, and the nodes' logs"),
  },
  async run({ sizes, only, trace }, run) {
    const stopwatch = new Stopwatch(trace);
    if (only.includes("project")) {
      using servers = await boot(2 + sizes.length);
      try {
        await formCluster(servers, run);
        for (const [at, size] of sizes.entries())
          await timeProject(servers, size, servers.machines.slice(1 + at), stopwatch);
      } finally {
        if (trace) await printLogs(servers);
      }
    }
    for (const size of only.includes("setup") ? sizes : []) {
      using servers = await boot(size);
      await stopwatch.time("`skep setup`", servers.laptop, setupCommand(servers.machines, "--yes"));
    }
    console.log(`| size | ${sizes.join(" | ")} |\n|---|${"---|".repeat(sizes.length)}`);
    for (const [title, seconds] of stopwatch.rows)
      console.log(`| ${title} | ${seconds.map((one) => `${one.toFixed(1)} s`).join(" | ")} |`);
  },
});
