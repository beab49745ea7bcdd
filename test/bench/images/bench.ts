/** Measures the time until a new image, which only one engine has, runs on three hosts. */

import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { join } from "node:path";
import { type Host, type Hosts, startHosts } from "../../lib/hosts.ts";
import { choice, oneOf, some, value, whole } from "../../lib/options.ts";
import { startHostsRegistry } from "../../lib/registry.ts";
import { eventually } from "../../lib/wait.ts";
import { declare } from "../../programs/program.ts";
import { usageOf } from "../cluster/process-usage.ts";
import { median } from "../raft/quantile.ts";
import { CONTENTS, layOutLayers, MB, makeImage } from "./content.ts";
import { type HostCost, watchCost } from "./cost.ts";

const METHOD = `
One of three hosts gets a new image in each round, and the clock runs until its container has
started on all three. Skep's side is docker service create. The other side is docker push to
Debian's docker-registry, and then docker run on the three hosts at once. Each host has a server of
that registry on loopback, so that side needs neither TLS nor the network. The sides take turns,
and the benchmark checks that every host runs the new image.
`;

const SIDES = ["skep", "registry"] as const;
type Side = (typeof SIDES)[number];

const AIM = 0.9;

interface Bench {
  readonly hosts: Hosts;
  readonly managers: number;
  /** For each step; it grows with the image. */
  readonly boundMs: number;
  readonly registryCpu: () => number;
}

interface Round {
  /** Until the create or the push has answered. */
  readonly answerMs: number;
  readonly runsMs: number;
  readonly costs: readonly HostCost[];
  readonly registryCpuMs: number;
}

/** Listens to the engine's events, because polls would take CPU time from the work. */
async function nextStart(
  host: Host,
  boundMs: number,
): Promise<{ readonly started: Promise<unknown> }> {
  const filters = JSON.stringify({ type: ["container"], event: ["start"] });
  const socketPath = host.engineAddress.replace("unix://", "");
  const request = get({ socketPath, path: `/events?${new URLSearchParams({ filters })}` });
  const [events] = (await once(request, "response")) as [IncomingMessage];
  const started = once(events, "data", { signal: AbortSignal.timeout(boundMs) });
  return { started: started.finally(() => events.destroy()) };
}

/** The engines check each layer against the digest that the image lists. */
async function check(hosts: Hosts, image: string, mark: string): Promise<void> {
  const layersOf = (host: Host, name: string): Promise<string> =>
    host.engine("image", "inspect", "--format={{.RootFS.Layers}}", name);
  const expected = `${mark} ${await layersOf(hosts.first, image)}`;
  const checks = hosts.nodes.map(async (host) => {
    const container = await host.engine("ps", "--quiet");
    const id = await host.engine("inspect", "--format={{.Image}}", container);
    const found = `${await host.engine("exec", container, "cat", "/mark")} ${await layersOf(host, id)}`;
    if (found !== expected) throw new Error(`${host.name} runs ${found}, expected ${expected}`);
  });
  await Promise.all(checks);
}

async function allManagersKeep({ hosts, managers, boundMs }: Bench, image: string): Promise<void> {
  for (const host of hosts.nodes.slice(0, managers)) {
    await eventually(`${host.name} keeps ${image}`, boundMs, async () => {
      const kept = await host.api<readonly { readonly Name: string }[]>("/skep/v1/images");
      return kept.some(({ Name }) => Name === image);
    });
  }
}

async function measure(
  bench: Bench,
  side: Side,
  image: string,
  roots: readonly string[],
): Promise<Round> {
  const { hosts, boundMs, registryCpu } = bench;
  const source = hosts.first;
  const docker = (host: Host, socket: string, ...args: readonly string[]): Promise<string> =>
    host.runLong(boundMs, "docker", "-H", socket, ...args);
  const mark = await makeImage(source, roots, image);
  // Otherwise the first fsync would wait for the bytes of the preparation.
  await source.runLong(boundMs, "sync", "--file-system", hosts.folder);
  const starts = await Promise.all(hosts.nodes.map((host) => nextStart(host, boundMs)));
  const watches = hosts.nodes.map(watchCost);
  const registryBeforeMs = registryCpu();
  const since = performance.now();
  const create = ["service", "create", "--detach", "--name=app", "--stop-signal=KILL"];
  if (side === "registry") await docker(source, source.engineAddress, "push", "--quiet", image);
  else await docker(source, source.host, ...create, "--replicas=3", image);
  const answerMs = performance.now() - since;
  const runs = (side === "registry" ? hosts.nodes : []).map((host) =>
    docker(host, host.engineAddress, "run", "--detach", "--name=app", image),
  );
  await Promise.all(starts.map(({ started }) => started));
  const runsMs = performance.now() - since;
  await Promise.all(runs);
  if (side === "skep") await allManagersKeep(bench, image);
  const costs = watches.map((cost) => cost());
  const registryCpuMs = registryCpu() - registryBeforeMs;
  await check(hosts, image, mark);
  if (side === "skep") await source.dockerOk("service", "rm", "app");
  else await Promise.all(hosts.nodes.map((host) => host.engine("rm", "--force", "app")));
  for (const host of hosts.nodes) {
    await eventually("the container is gone", boundMs, async () => {
      return (await host.engine("ps", "--all", "--quiet")) === "";
    });
  }
  return { answerMs, runsMs, costs, registryCpuMs };
}

const seconds = (ms: number): string => `${(ms / 1000).toFixed(2)} s`;

function print(hosts: Hosts, side: Side, all: readonly Round[]): void {
  const [answer, runs] = [all.map((one) => one.answerMs), all.map((one) => one.runsMs)];
  const command = side === "skep" ? "create" : "push";
  console.log(
    `${side}: runs on three after ${seconds(median(runs))}; the ${command} takes ${seconds(median(answer))}`,
  );
  for (const [at, host] of hosts.nodes.entries()) {
    const costs = all.flatMap((round) => round.costs[at] ?? []);
    const byName = (key: "cpuMs" | "growthBytes"): (readonly [string, number])[] =>
      [...new Set(costs.flatMap((cost) => [...cost[key].keys()]))].map((name) => [
        name,
        median(costs.map((cost) => cost[key].get(name) ?? 0)),
      ]);
    const cpu = byName("cpuMs").flatMap(([name, ms]) => (ms < 50 ? [] : `${name} ${seconds(ms)}`));
    const growth = byName("growthBytes").map(([name, n]) => `${name} ${(n / MB).toFixed(0)} MB`);
    const received = median(costs.map((cost) => cost.receivedBytes)) / MB;
    console.log(`  ${host.name} receives ${received.toFixed(0)} MB; CPU: ${cpu.join(", ")}`);
    if (side === "skep") console.log(`         memory grows: ${growth.join(", ")}`);
  }
  if (side === "registry") {
    console.log(`  the registry's CPU: ${seconds(median(all.map((one) => one.registryCpuMs)))}`);
  }
}

export const program = declare({
  needs: "debian",
  method: METHOD,
  options: {
    mb: whole("the image's size", 150),
    rounds: whole("how many images each side gets", 5),
    managers: choice("how many of the hosts are managers", [1, 3]),
    content: value(`the image's files: ${CONTENTS.join(", ")}`, "programs", oneOf(CONTENTS)),
    layers: whole("the image's layers", 1),
    only: some("the sides", SIDES),
    engine: choice("the hosts' engine", ["docker-28", "docker-28-containerd"]),
  },
  async run({ mb, rounds, managers, content, layers, only: sides, engine }, run) {
    const hosts = run.keep(await startHosts({ count: 3, managers, engine }));
    const registry = await startHostsRegistry(hosts);
    const registryCpu = (): number => registry.pids.reduce((ms, pid) => ms + usageOf(pid).cpuMs, 0);
    const bench: Bench = { hosts, managers, boundMs: 60_000 + 1000 * mb, registryCpu };
    await hosts.init();
    const roots = layOutLayers(join(hosts.folder, "content"), { bytes: mb * MB, layers, content });
    const results = new Map<Side, Round[]>(sides.map((side) => [side, []]));
    for (let round = 1; round <= rounds; round++) {
      for (const side of sides) {
        const image = `${side === "registry" ? `${registry.address}/` : ""}app:${round}`;
        const result = await measure(bench, side, image, roots);
        console.error(`round ${round} of ${rounds}: ${side} ${seconds(result.runsMs)}`);
        results.get(side)?.push(result);
      }
    }
    console.log(`${mb} MB (${content}), layers: ${layers}, managers: ${managers}, ${engine}`);
    for (const [side, all] of results) print(hosts, side, all);
    const [own, peer] = SIDES.map((side) => results.get(side)?.map(({ runsMs }) => runsMs));
    if (own !== undefined && peer !== undefined) {
      console.log(`ratio ${(median(own) / median(peer)).toFixed(2)} ×; aim ${AIM.toFixed(1)} ×`);
    }
  },
});
