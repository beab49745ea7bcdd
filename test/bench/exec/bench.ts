/** Measures a stream through `docker exec` from another node, beside the task's own engine. */

import { join } from "node:path";
import { BUSYBOX_IMAGE } from "../../lib/engine.ts";
import { type ProcessUse, processesOf } from "../../lib/hosts/processes.ts";
import { type Hosts, startHosts } from "../../lib/hosts.ts";
import { flag, type Values, whole } from "../../lib/options.ts";
import { declare } from "../../programs/program.ts";
import { median } from "../raft/quantile.ts";
import { type Client, Payload, type Transfer } from "./transfers.ts";

const METHOD = `
docker exec -i sends a stream from a manager into a task on a worker, and out of it. In turns with
that, the same command goes to the worker's engine. The far end hashes the bytes, or only counts
them. A ratio is the median of the rounds' ratios. Through Skep, a byte also passes both skepds.

Then the benchmark watches the anonymous memory of Skep's programs, also with a stream of ten times
the size, and with a reader that stalls for 3 s.
`;

const OPTIONS = {
  mb: whole("the size of a stream", 500),
  rounds: whole("how often each stream is sent", 3),
  noMemory: flag("does not watch the memory"),
};
type Settings = Values<typeof OPTIONS>;

const AIM = 1.5;
const DIRECTIONS = ["in", "out"] as const;
const CHECKS = ["hashed", "counted"] as const;
const STALL_SECONDS = 3;
const SAMPLE_MS = 250;

/** In the order in which a byte passes them on its way into the task. */
const PROGRAMS = [
  { title: "the manager's skepd", host: 0, names: ["skepd"] },
  { title: "skep-manager", host: 0, names: ["skep-manager"] },
  { title: "the worker's skepd", host: 1, names: ["skepd"] },
  { title: "dockerd and its shim", host: 1, names: ["dockerd", "containerd-shim"] },
] as const;
const OWN_PROGRAMS = PROGRAMS.slice(0, -1);

interface Bench {
  readonly hosts: Hosts;
  readonly payload: Payload;
  readonly skep: Client;
  readonly engine: Client;
}

interface Cost {
  readonly seconds: number;
  /** For each of PROGRAMS. */
  readonly cpuMs: readonly number[];
}

async function deploy(hosts: Hosts): Promise<Bench> {
  const [manager, worker] = [hosts.node(0), hosts.node(1)];
  const file = join(hosts.folder, "payload");
  const payload = new Payload(file);
  hosts.image();
  await hosts.init();
  await manager.dockerOk(
    ...["service", "create", "--quiet", "--name=far", "--no-resolve-image"],
    ...["--update-monitor=100ms", "--constraint=node.role==worker"],
    ...[`--mount=type=bind,src=${file},dst=${file},readonly`, BUSYBOX_IMAGE, "sleep", "86400"],
  );
  const container = await worker.engine("ps", "--quiet", "--filter=name=far.1");
  const skep = { host: manager, address: manager.host, container: "far.1" };
  const engine = { host: worker, address: worker.engineAddress, container };
  return { hosts, payload, skep, engine };
}

/** Returns one figure for each of PROGRAMS. */
function read(hosts: Hosts, figure: (process: ProcessUse) => number): readonly number[] {
  const processes = hosts.nodes.map(processesOf);
  return PROGRAMS.map(({ host, names }) =>
    (processes[host] ?? [])
      .filter(({ name }) => names.some((one) => one === name))
      .reduce((sum, process) => sum + figure(process), 0),
  );
}

async function measure(
  { hosts, payload }: Bench,
  client: Client,
  transfer: Transfer,
): Promise<Cost> {
  const before = read(hosts, ({ cpuMs }) => cpuMs);
  const seconds = await payload.send(client, transfer);
  const after = read(hosts, ({ cpuMs }) => cpuMs);
  return { seconds, cpuMs: after.map((ms, at) => ms - (before[at] ?? 0)) };
}

function row(cells: readonly string[]): void {
  console.log(`| ${cells.join(" | ")} |`);
}

function head(title: string, cells: readonly string[]): void {
  console.log(`\n${title}\n`);
  row(cells);
  row(cells.map(() => "---"));
}

async function compare(bench: Bench, { mb, rounds }: Settings): Promise<void> {
  const cpuRows: string[][] = [];
  head(`Medians of ${rounds} rounds:`, [`${mb} MB`, "Skep", "the engine", "ratio", "aim"]);
  for (const check of CHECKS) {
    for (const direction of DIRECTIONS) {
      const transfer = { direction, check, mb };
      const pairs: { readonly skep: Cost; readonly engine: Cost }[] = [];
      for (let round = 0; round < rounds; round++) {
        const engine = await measure(bench, bench.engine, transfer);
        pairs.push({ engine, skep: await measure(bench, bench.skep, transfer) });
      }
      const title = `${direction}, ${check}`;
      const times = (["skep", "engine"] as const).map(
        (side) => `${median(pairs.map((pair) => pair[side].seconds)).toFixed(2)} s`,
      );
      const ratio = median(pairs.map(({ skep, engine }) => skep.seconds / engine.seconds));
      row([title, ...times, ratio.toFixed(2), `${AIM}: ${ratio <= AIM ? "met" : "missed"}`]);
      const cpu = PROGRAMS.map((_, at) => median(pairs.map(({ skep }) => skep.cpuMs[at] ?? 0)));
      cpuRows.push([title, ...cpu.map((ms) => (ms / mb).toFixed(2))]);
    }
  }
  head("CPU seconds for a GB through Skep:", ["", ...PROGRAMS.map(({ title }) => title)]);
  for (const cells of cpuRows) row(cells);
}

async function watchMemory(bench: Bench, atRest: readonly number[], mb: number): Promise<void> {
  const titles = OWN_PROGRAMS.map(({ title }) => title);
  head("The most anonymous memory above that before the first stream, in MiB:", ["", ...titles]);
  for (const direction of DIRECTIONS) {
    for (const size of [{ mb }, { mb: 10 * mb }, { mb, stallSeconds: STALL_SECONDS }]) {
      const samples: (readonly number[])[] = [];
      const sample = (): void => void samples.push(read(bench.hosts, (use) => use.anonymousBytes));
      const timer = setInterval(sample, SAMPLE_MS);
      await bench.payload
        .send(bench.skep, { direction, check: "counted", ...size })
        .finally(() => clearInterval(timer));
      sample();
      const growth = OWN_PROGRAMS.map((_, at) => {
        const most = Math.max(...samples.map((bytes) => bytes[at] ?? 0));
        return ((most - (atRest[at] ?? 0)) / 2 ** 20).toFixed(0);
      });
      const stall = "stallSeconds" in size ? `, the reader stalls for ${STALL_SECONDS} s` : "";
      row([`${direction}, ${size.mb} MB${stall}`, ...growth]);
    }
  }
}

export const program = declare({
  needs: "hosts",
  method: METHOD,
  options: OPTIONS,
  async run(settings, run) {
    const hosts = run.keep(await startHosts({ count: 2 }));
    const bench = await deploy(hosts);
    const atRest = read(hosts, ({ anonymousBytes }) => anonymousBytes);
    await compare(bench, settings);
    if (!settings.noMemory) await watchMemory(bench, atRest, settings.mb);
  },
});
