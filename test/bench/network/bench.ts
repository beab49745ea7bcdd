/** Measures the cost of virtual addresses, published ports and health checks on real hosts. */

import { spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { type Hosts, startHosts } from "../../lib/hosts.ts";
import { buildHttpImage, HTTP_HEALTH, HTTP_IMAGE } from "../../lib/http-image/image.ts";
import { type Values, whole, wholes } from "../../lib/options.ts";
import { eventually } from "../../lib/wait.ts";
import { type WrkResult, type WrkRun, wrk } from "../../lib/wrk.ts";
import { declare } from "../../programs/program.ts";
import { BESIDE_OPTIONS, type Figure, runBeside, type Turn } from "../beside.ts";
import { median, quantile } from "../raft/quantile.ts";
import { publishMany } from "./many-ports.ts";

const METHOD = `
Two hosts are network namespaces, each with an engine and a skepd. wrk runs on one and the server on
the other, and "direct" is the container's own address. Each round measures both paths, so that
other work slows both, and a ratio is the median of the rounds' ratios. Throughput is for bodies of
64 KiB on 8 connections, and latency for small bodies on one.

Then more and more ports are published, at most 1,000 by a service, with an image that both engines
have. At each number, a round opens 100 connections through the other node. Before and after that,
a task starts while a client asks the other node every 2 ms. Its time runs from the engine's event
"healthy" to the first answer.
`;

const OPTIONS = {
  rounds: whole("rounds of each measurement", 11),
  seconds: whole("the length of a load", 3),
  ports: wholes("the numbers of published ports", [10, 1_000, 10_000]),
  starts: whole("tasks that are timed from healthy to the first answer", 20, 0),
  ...BESIDE_OPTIONS,
};
type Settings = Values<typeof OPTIONS>;

const PORT = 8000;
const STARTED_PORT = 8001;
const BODY_BYTES = 65_536;
const BOUND_MS = 120_000;
/** In each round. */
const FIRST_PACKETS = 100;
const CREATE = ["service", "create", "--quiet", "--detach", "--no-resolve-image"];
const ON_SECOND = ["--constraint", "node.hostname==host-2"];

/** One build's hosts. Those of the other build rest until this one gives way. */
interface Side extends Turn, Settings {
  readonly hosts: Hosts;
}

type Load = (url: string, run: WrkRun) => Promise<WrkResult>;

interface Round {
  readonly throughput: number;
  readonly p50: number;
  readonly p99: number;
}

async function measure(load: Load, base: string, seconds: number): Promise<Round> {
  const large = await load(`${base}/bytes/${BODY_BYTES}`, { connections: 8, seconds });
  // More connections would measure a queue's latency.
  const small = await load(`${base}/`, { connections: 1, seconds });
  const failures = [large.failures, small.failures].filter(Boolean);
  if (failures.length > 0) throw new Error(`${base}: ${failures.join("; ")}`);
  return { throughput: large.throughput, p50: small.p50Ms, p99: small.p99Ms };
}

/** Takes the median of the rounds' ratios, since other load changes more slowly than rounds. */
async function compare(
  { giveWay, print, rounds, seconds }: Side,
  name: string,
  load: Load,
  direct: string,
  through: string,
): Promise<readonly Figure[]> {
  const pairs: { direct: Round; through: Round }[] = [];
  for (let round = 0; round < rounds; round++) {
    await giveWay();
    const ways = round % 2 === 0 ? [direct, through] : [through, direct];
    const measured = new Map<string, Round>();
    for (const base of ways) measured.set(base, await measure(load, base, seconds));
    const [one, other] = [measured.get(direct), measured.get(through)];
    if (one !== undefined && other !== undefined) pairs.push({ direct: one, through: other });
  }
  const shareOf = (what: keyof Round): number =>
    median(pairs.map((pair) => pair.through[what] / pair.direct[what]));
  const row = (what: keyof Round, unit: string, scale: number): string => {
    const figure = (way: "direct" | "through"): string =>
      `${(median(pairs.map((pair) => pair[way][what])) / scale).toFixed(2)} ${unit}`.padStart(12);
    return (
      `${`${name}, ${what}`.padEnd(36)}|${figure("direct")} |${figure("through")} | ` +
      shareOf(what).toFixed(2)
    );
  };
  print(row("throughput", "MiB/s", 2 ** 20));
  print(row("p50", "ms", 1));
  print(row("p99", "ms", 1));
  return [
    { name: `${name}, time for a byte / direct`, value: 1 / shareOf("throughput") },
    { name: `${name}, p50 / direct`, value: shareOf("p50") },
    { name: `${name}, p99 / direct`, value: shareOf("p99") },
  ];
}

async function addressIn(hosts: Hosts, network: string): Promise<string> {
  const [id = ""] = (await hosts.first.dockerOk("service", "ps", "-q", "web")).split("\n");
  const format = `{{range .NetworksAttachments}}{{.Network.Spec.Name}} {{index .Addresses 0}}\n{{end}}`;
  const lines = (await hosts.first.dockerOk("inspect", "-f", format, id)).split("\n");
  const line = lines.find((one) => one.startsWith(`${network} `)) ?? "";
  return (line.split(" ")[1] ?? "").split("/")[0] ?? "";
}

async function virtualAddress(hosts: Hosts, network: string): Promise<string> {
  const networkId = await hosts.first.dockerOk("network", "inspect", "-f", "{{.ID}}", network);
  const format = "{{range .Endpoint.VirtualIPs}}{{.NetworkID}} {{.Addr}}\n{{end}}";
  const lines = (await hosts.first.dockerOk("service", "inspect", "-f", format, "web")).split("\n");
  const line = lines.find((one) => one.startsWith(`${networkId} `)) ?? "";
  return (line.split(" ")[1] ?? "").split("/")[0] ?? "";
}

async function throughputAndLatency(side: Side): Promise<readonly Figure[]> {
  const { hosts, print, rounds } = side;
  print(
    `medians of ${rounds} rounds, both ways in each; ${BODY_BYTES} B bodies over 8 connections for`,
  );
  print("throughput, small ones over 1 for latency; client and server on different hosts");
  print(`${" ".repeat(36)}|      direct |     through | share`);
  const { first } = hosts;
  const [clientId = ""] = (await first.engine("ps", "-q", "--filter", "name=client")).split("\n");
  const pid = await first.engine("inspect", "-f", "{{.State.Pid}}", clientId);
  // The host's programs in the container's network.
  const enter = ["nsenter", `--net=${first.file(`/proc/${pid}/ns/net`)}`, "--"];
  const inContainer: Load = (url, run) => wrk(first.station, url, run, enter);
  const onHost: Load = (url, run) => wrk(first.station, url, run);
  const at = (host: string, port: number): string => `http://${host}:${port}`;
  const direct = at(await addressIn(hosts, "bench"), 8080);
  const virtual = await compare(
    side,
    "virtual address",
    inContainer,
    direct,
    at(await virtualAddress(hosts, "bench"), 8080),
  );
  const ingress = at(await addressIn(hosts, "ingress"), 8080);
  const published = at(first.address, PORT);
  const mesh = await compare(side, "mesh, of another node", onHost, ingress, published);
  return [...virtual, ...mesh];
}

/** Milliseconds to connect. */
async function firstPackets(hosts: Hosts): Promise<readonly number[]> {
  const url = `http://${hosts.first.address}:${PORT}/`;
  const flags = ["-s", "--noproxy", "*", "-H", "Connection: close", "-w", "%{time_connect}\\n"];
  const urls = Array.from({ length: FIRST_PACKETS }, () => ["-o", "/dev/null", url]).flat();
  const text = await hosts.client.runOk("curl", ...flags, ...urls);
  return text.split("\n").map((line) => Number(line) * 1000);
}

async function byPorts({ hosts, giveWay, print, ports, rounds }: Side): Promise<readonly Figure[]> {
  print("\nconnecting through a node of the mesh, by the number of published ports");
  const figures: Figure[] = [];
  let there = 0;
  for (const count of ports) {
    await giveWay();
    const tookMs = await publishMany(hosts, { from: there, to: count });
    there = Math.max(there, count);
    const ms: number[] = [];
    for (let round = 0; round < rounds; round++) {
      await giveWay();
      ms.push(...(await firstPackets(hosts)));
    }
    ms.sort((a, b) => a - b);
    print(
      `${String(count).padStart(6)} ports | p50 ${quantile(ms, 0.5).toFixed(3)} ms | ` +
        `p99 ${quantile(ms, 0.99).toFixed(3)} ms | published and answering after ${(tookMs / 1000).toFixed(1)} s`,
    );
    figures.push(
      { name: `${count} ports, a connection's p50, ms`, value: quantile(ms, 0.5) },
      { name: `${count} ports answer after, s`, value: tookMs / 1000 },
    );
  }
  return figures;
}

/** Times are from this machine's kernel clock. */
function onHealthy(engine: string, heard: (atMs: number) => void): () => void {
  const flags = ["--filter", "event=health_status", "--format", "{{.TimeNano}} {{.Action}}"];
  const child = spawn("docker", ["-H", engine, "events", ...flags], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  createInterface({ input: child.stdout }).on("line", (line) => {
    const [nanoseconds = "", ...action] = line.split(" ");
    if (action.join(" ").includes(": healthy")) heard(Number(BigInt(nanoseconds) / 1000n) / 1000);
  });
  return () => child.kill();
}

/** One process polls every 2 ms: starting one for each attempt would dominate the result. */
const ASK = `
  const http = require("http");
  const again = () => setTimeout(ask, 2);
  const ask = () => http.get(process.argv[1], { agent: false }, (answer) => {
    console.log(Date.now());
    process.exit();
  }).on("error", again);
  ask();
`;

async function healthToRequest(
  { hosts, giveWay, print, starts }: Side,
  port: number,
  among: string,
): Promise<readonly Figure[]> {
  if (starts === 0) return [];
  const { first, client } = hosts;
  const name = `started-${port}`;
  const options = ["--replicas", "0", "-p", `${port}:8080`, ...ON_SECOND, ...HTTP_HEALTH];
  await first.dockerOk(...CREATE, "--name", name, ...options, HTTP_IMAGE);
  let healthyMs = 0;
  const end = onHealthy(hosts.node(1).engineAddress, (atMs) => {
    healthyMs = atMs;
  });
  const url = `http://${first.address}:${port}/`;
  const took: number[] = [];
  for (let start = 0; start < starts; start++) {
    await giveWay();
    healthyMs = 0;
    const answered = client.runOk(process.execPath, "-e", ASK, url);
    await first.dockerOk("service", "scale", "-d", `${name}=1`);
    const answeredMs = Number(await answered);
    await eventually("the engine tells of it", BOUND_MS, () => healthyMs > 0);
    took.push(answeredMs - healthyMs);
    await first.dockerOk("service", "scale", "-d", `${name}=0`);
    await eventually("it is gone", BOUND_MS, async () => {
      return (await client.run("curl", "-s", "--noproxy", "*", "--max-time", "1", url)).code !== 0;
    });
  }
  end();
  took.sort((a, b) => a - b);
  const figure = (share: number): string => `${quantile(took, share).toFixed(0)} ms`;
  print(
    `\nfrom healthy to the first answer through another node, ${starts} times: ` +
      `p50 ${figure(0.5)} | p99 ${figure(0.99)}`,
  );
  return [{ name: `healthy to the first answer, ${among}, p50, ms`, value: quantile(took, 0.5) }];
}

async function measureBuild(turn: Turn, settings: Settings): Promise<readonly Figure[]> {
  const skepd = join(turn.build.folder, "dist/agent/main.js");
  const hosts = await startHosts({ count: 2, program: skepd });
  try {
    buildHttpImage(hosts.nodes.map(({ engineAddress }) => engineAddress));
    await hosts.init();
    await hosts.first.dockerOk("network", "create", "-d", "overlay", "--attachable", "bench");
    const web = ["--name", "web", "--network", "bench", "-p", `${PORT}:8080`, ...ON_SECOND];
    await hosts.first.dockerOk(...CREATE, ...web, ...HTTP_HEALTH, HTTP_IMAGE);
    const client = [
      "--name",
      "client",
      "--network",
      "bench",
      "--constraint",
      "node.hostname==host-1",
    ];
    await hosts.first.dockerOk(...CREATE, ...client, HTTP_IMAGE);
    await eventually("all is there", BOUND_MS, async () => {
      await hosts.client.curl(`http://${hosts.first.address}:${PORT}/`);
      return (await hosts.first.engine("ps", "-q", "--filter", "name=client")) !== "";
    });
    const side: Side = { ...turn, ...settings, hosts };
    return [
      ...(await throughputAndLatency(side)),
      ...(await healthToRequest(side, STARTED_PORT, "few ports")),
      ...(await byPorts(side)),
      ...(await healthToRequest(side, STARTED_PORT + 1, "many ports")),
    ];
  } finally {
    hosts.stop();
  }
}

export const program = declare({
  needs: "debian",
  method: METHOD,
  options: OPTIONS,
  run: (settings) => runBeside(settings, (turn) => measureBuild(turn, settings)),
});
