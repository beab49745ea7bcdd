/** Fails if a figure keeps growing, or if the run is too short to tell. */

import { setTimeout as pause } from "node:timers/promises";
import { WEB_IMAGE } from "../../lib/engine.ts";
import { processesOf } from "../../lib/hosts/processes.ts";
import { type Host, type Hosts, startHosts } from "../../lib/hosts.ts";
import { whole } from "../../lib/options.ts";
import { eventually } from "../../lib/wait.ts";
import { declare, type Run } from "../../programs/program.ts";
import { keepsGrowing, LEAST_SAMPLES } from "./growth.ts";

const BOUND_MS = 60_000;
const REPLICAS = 3;
const PROGRAMS = ["skepd", "skep-manager", "name server", "dockerd", "containerd", "nft", "ip"];
/** The folders that fill for longer than a run lasts, and what ends that. */
const FILLING = [
  { figure: "kept logs", folder: "logs", until: "a week", isOnWorkers: true },
  { figure: "log and history", folder: "swarm/raft", until: "a week" },
  { figure: "kept images", folder: "swarm/images", until: "a week" },
];
/** The agent appends to its files here, and rewrites each when it has about a mebibyte. */
const JOURNALS = { figure: "journals", folder: "swarm/worker", mostMib: 3 };
const FAST = ["--stop-signal=SIGKILL", "--update-parallelism=0", "--update-monitor=100ms"];
const TALK = "httpd -p 8080 -h /www; while :; do echo alive; sleep 1; done";

/** Waits until exactly `count` containers of `web` run, all of this version, and all are reported. */
async function settle(hosts: Hosts, count: number, version: number): Promise<void> {
  await eventually(`${count} tasks of version ${version} run`, BOUND_MS, async () => {
    const format = '--format={{.Label "version"}}';
    const filter = "--filter=label=com.docker.swarm.service.name=web";
    const lists = await Promise.all(hosts.nodes.map((host) => host.engine("ps", filter, format)));
    const running = lists.flatMap((list) => list.split("\n").filter(Boolean));
    if (running.length !== count || running.some((one) => one !== String(version))) return false;
    const replicas = ["service", "ls", "--filter=name=web", "--format={{.Replicas}}"];
    return (await hosts.first.dockerOk(...replicas)) === `${count}/${count}`;
  });
}

/** Deploys an image that only the manager has, whose user then removes it there. */
async function deploy(hosts: Hosts, version: number): Promise<void> {
  const { first } = hosts;
  const image = `shop:${version}`;
  await first.engine("commit", `--change=LABEL version=${version}`, "template", image);
  const create = [
    ...["create", "--name=web", `--replicas=${REPLICAS}`, "--network=app", "--publish=8080:8080"],
    ...["--detach", "--restart-delay=100ms", ...FAST, image, "sh", "-c", TALK],
  ];
  const update = ["update", "--detach", `--image=${image}`, "web"];
  await first.dockerOk("service", ...(version === 1 ? create : update));
  await settle(hosts, REPLICAS, version);
  await first.engine("rmi", "--force", image);
  await first.engine("image", "prune", "--force");
}

async function liveOneRound(hosts: Hosts, version: number): Promise<void> {
  const { first, client } = hosts;
  await deploy(hosts, version);
  for (const count of [2 * REPLICAS, REPLICAS]) {
    await first.dockerOk("service", "scale", "--detach", `web=${count}`);
    await settle(hosts, count, version);
  }
  const host = hosts.node(version % hosts.nodes.length);
  const [victim] = (await host.engine("ps", "--quiet")).split("\n");
  if (victim) await host.engine("kill", victim);
  await settle(hosts, REPLICAS, version);
  await eventually("the logs have a line", BOUND_MS, async () => {
    return (await first.dockerOk("service", "logs", "--tail=20", "web")).includes("alive");
  });
  await eventually("the port answers", BOUND_MS, () => client.curl(`http://${host.address}:8080/`));
}

/** By the figure's name. */
async function figuresOf(host: Host): Promise<readonly (readonly [string, number])[]> {
  const processes = processesOf(host);
  const ofPrograms = PROGRAMS.flatMap((program) => {
    const own = processes.filter(({ name }) => name === program);
    const total = (key: "anonymousBytes" | "descriptors"): number =>
      own.reduce((sum, one) => sum + one[key], 0);
    if (own.length === 0) return [];
    return [
      [`${program}: memory, MiB`, total("anonymousBytes") / 2 ** 20],
      [`${program}: descriptors`, total("descriptors")],
    ] as const;
  });
  // du fails if a file vanishes meanwhile, and still prints the sum.
  const diskOf = async (...words: readonly string[]): Promise<number> =>
    Number.parseInt((await host.run("du", "-skx", ...words)).stdout, 10) / 1024;
  const { dataRoot, execRoot } = host.plan;
  const own = FILLING.filter(({ isOnWorkers }) => isOnWorkers || host.plan.role === "manager");
  const filling = [JOURNALS, ...own];
  const others = filling.map(({ folder }) => `--exclude=${dataRoot}/${folder}`);
  const ofFolders = filling.map(
    async ({ figure, folder }) =>
      [`${figure}, MiB`, await diskOf(`${dataRoot}/${folder}`)] as const,
  );
  const images = await host.engine("images", "--all", "--quiet");
  return [
    ...ofPrograms,
    ...(await Promise.all(ofFolders)),
    ["skepd: disk, MiB", (await diskOf(...others, dataRoot)) + (await diskOf(execRoot))],
    ["dockerd: disk, MiB", await diskOf(`${host.folder}/engine/data`)],
    ["dockerd: images", new Set(images.split("\n")).size],
  ];
}

async function prepare(hosts: Hosts): Promise<void> {
  hosts.image();
  await hosts.init();
  // A manager has its log in memory too. With Swarm's default, an hour would end before a snapshot.
  await hosts.first.dockerOk("swarm", "update", "--snapshot-interval=500");
  await hosts.first.dockerOk("network", "create", "--driver=overlay", "app");
  await hosts.first.engine("create", "--name=template", WEB_IMAGE);
}

function judge(run: Run, minutes: readonly number[], series: ReadonlyMap<string, number[]>): void {
  const row = (name: string, numbers: readonly number[], digits: number): string =>
    name.padEnd(34) + numbers.map((one) => one.toFixed(digits).padStart(7)).join("");
  console.log(row("minute", minutes, 1));
  for (const [name, samples] of series) {
    const until = FILLING.find(({ figure }) => name.includes(figure))?.until;
    const grows = name.includes(JOURNALS.figure)
      ? Math.max(...samples) > JOURNALS.mostMib
      : keepsGrowing(samples);
    const remark = until === undefined ? "  keeps growing" : `  fills until ${until}`;
    console.log(row(name, samples, name.endsWith("MiB") ? 1 : 0) + (grows ? remark : ""));
    if (grows && until === undefined) run.fault(`${name} keeps growing`);
  }
  if (minutes.length < LEAST_SAMPLES) {
    run.fault(`a verdict takes ${LEAST_SAMPLES} samples, with a deploy for each`);
  }
}

export const program = declare({
  needs: "hosts",
  options: {
    minutes: whole("how long it runs", 60),
    samples: whole("how often each figure is read", 12, LEAST_SAMPLES),
    pause: whole("seconds between two deploys", 20, 0),
  },
  async run(options, run) {
    const durationMs = 60_000 * options.minutes;
    const sampleEveryMs = durationMs / options.samples;
    // An unused image lasts a sixtieth of the run.
    const flags = [`--unused-image-life=${durationMs / 60}ms`];
    const hosts = run.keep(await startHosts({ count: 3, flags }));
    await prepare(hosts);
    const series = new Map<string, number[]>();
    const minutes: number[] = [];
    const since = performance.now();
    for (let version = 1, elapsedMs = 0; elapsedMs < durationMs; version++) {
      await liveOneRound(hosts, version);
      await pause(1000 * options.pause);
      const periodsBefore = Math.floor(elapsedMs / sampleEveryMs);
      elapsedMs = performance.now() - since;
      if (Math.floor(elapsedMs / sampleEveryMs) === periodsBefore) continue;
      minutes.push(elapsedMs / 60_000);
      for (const host of hosts.nodes) {
        for (const [figure, value] of await figuresOf(host)) {
          const name = `${host.name} ${figure}`;
          series.set(name, [...(series.get(name) ?? []), value]);
        }
      }
      run.note(`${(elapsedMs / 60_000).toFixed(1)} min: ${version} deploys`);
    }
    judge(run, minutes, series);
  },
});
