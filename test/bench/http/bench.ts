/** Measures Skep's edge beside a hand-configured HAProxy and Traefik on one real host. */

import { appendFileSync } from "node:fs";
import { loadProgramImage } from "../../lib/hosts/program-image.ts";
import { type Host, startHosts } from "../../lib/hosts.ts";
import { type Values, whole } from "../../lib/options.ts";
import { releaseProgram } from "../../lib/release.ts";
import { Visitor } from "../../lib/site/visitor.ts";
import { eventually } from "../../lib/wait.ts";
import { wrk } from "../../lib/wrk.ts";
import { declare } from "../../programs/program.ts";
import { RELEASE_OPTION } from "../beside.ts";
import { usageOf } from "../cluster/process-usage.ts";
import { median } from "../raft/quantile.ts";
import { removeRules, withAllRules } from "./all-rules.ts";
import * as proxies from "./proxies.ts";
import { compareUploads } from "./uploads.ts";

const METHOD = `
One host has three proxies in front of the same task: Skep's edge, an HAProxy with a minimal
configuration, and Traefik with its file provider. wrk asks each in turn for answers of 100 bytes,
over 32 kept TLS connections with HTTP/1.1. CPU time and memory are those of the proxy's own
processes, without skepd. A ratio is the median of the rounds' ratios.

For a new route, a client asks every 10 ms from the service's creation. An answer of Skep counts
only with the host's certificate from the local CA. The other two get their new configuration at
that moment, keep their one certificate, and reach the task through a published port. All of this is
repeated with many routes. Under Skep, each is a service with a certificate of its own.

With all rules on, the site has a trusted proxy, an allow list, a password, a rate limit, a sticky
cookie and a stripped path. The HAProxy beside it has the same rules, written for that one site.

An upload opens a new connection to an edge with the oldest or the newest HAProxy. A relay delays
each direction by 25 ms and has no limit of its own, so HTTP/1.1 pays nothing for TCP's slow start.
`;

const OPTIONS = {
  rounds: whole("rounds of load", 7),
  seconds: whole("the length of a round", 5),
  starts: whole("new services that are timed", 10),
  routes: whole("routes in the second half", 1_000),
  mib: whole("the size of an upload", 8),
  release: RELEASE_OPTION,
};
type Settings = Values<typeof OPTIONS>;

const SITE = "bench.test";
const IMAGE = "skep-test/answers:latest";
const CONNECTIONS = 32;
const BOUND_MS = 60_000;
const CREATES_AT_ONCE = 20;
/** The tasks are HAProxy too, because a slower server would leave the proxies idle. */
const TASK_CONFIG = [
  ...["global", "maxconn 1000", "nbthread 1", "frontend answers", "mode http", "bind :8080"],
  "timeout client 1m",
  `http-request return status 200 content-type text/plain string ${".".repeat(100)}`,
].join("\n");

interface Bench extends Settings {
  readonly host: Host;
  readonly visitor: Visitor;
  /** An answer of Skep counts only with a certificate from this CA. */
  readonly ca: string;
  /** Skep is the first. */
  readonly all: readonly proxies.Proxy[];
  /** What the hand-configured proxies serve. */
  readonly sites: proxies.Site[];
}

const ANSWERS = 'echo "$CONFIG" >/tmp/config && exec haproxy -f /tmp/config';
/** This server listens at once, so the time of the line in its log is when the task is ready. */
const QUICK = "touch /tmp/index.html && echo ready && exec busybox httpd -f -p 8080 -h /tmp";

function create(host: Host, Name: string, more: object, Replicas = 1): Promise<unknown> {
  const Command = ["sh", "-c", Name === "bench" ? ANSWERS : QUICK];
  const ContainerSpec = { Image: IMAGE, Command, Env: [`CONFIG=${TASK_CONFIG}`] };
  const TaskTemplate = { ContainerSpec: { ...ContainerSpec, StopSignal: "SIGKILL" } };
  const body = { Name, TaskTemplate, Mode: { Replicated: { Replicas } }, ...more };
  return host.api("/services/create", { method: "POST", body });
}

const routed = (site: string): object => ({ Labels: { "skep.http": `${site}:8080` } });

/** Returns the time of the first answer with that status. */
function answered({ host, visitor, ca }: Bench, port: number, site: string, status = 200) {
  const trust = port === proxies.SKEP.port ? { ca } : {};
  const visit = { url: `https://${site}:${port}/`, via: host.address, ...trust };
  return visitor.call("firstAnswer", visit, status, 4 * BOUND_MS);
}

async function measure({ host, seconds }: Bench, proxy: proxies.Proxy) {
  const pids = await proxies.processesOf(host, proxy);
  const total = (what: "cpuMs" | "rssMiB"): number =>
    pids.reduce((sum, pid) => sum + usageOf(pid)[what], 0);
  const before = total("cpuMs");
  const url = `https://${SITE}:${proxy.port}${proxy.path ?? "/"}`;
  const load = { connections: CONNECTIONS, seconds, headers: proxy.headers };
  const { requests, p99Ms, failures } = await wrk(host, url, load);
  if (failures !== "") throw new Error(`${proxy.name}: ${failures}`);
  const perCpuSecond = (1000 * requests) / (total("cpuMs") - before);
  return { perCpuSecond, p99Ms, rssMiB: total("rssMiB") };
}

let started = 0;

/** A hand-configured proxy gets its route while the task starts, and uses a published port. */
async function startOne(bench: Bench, { port, configure }: proxies.Proxy) {
  const { host, sites } = bench;
  const name = `new-${++started}`;
  const PublishedPort = 20_000 + started;
  const published = { EndpointSpec: { Ports: [{ TargetPort: 8080, PublishedPort }] } };
  const site = { host: `${name}.test`, server: `${host.address}:${PublishedPort}` };
  const createdMs = Date.now();
  const [answeredMs] = await Promise.all([
    answered(bench, port, site.host),
    create(host, name, configure === undefined ? routed(site.host) : published),
    configure?.([...sites, site]),
  ]);
  const id = await host.engine("ps", "-q", "-f", `label=com.docker.swarm.service.name=${name}`);
  const startedMs = Date.parse((await host.engine("logs", "--timestamps", id)).replace(/ .*/s, ""));
  await host.dockerOk("service", "rm", name);
  await eventually("the task is gone", BOUND_MS, async () => {
    return (await host.engine("ps", "-aq", "-f", `id=${id}`)) === "";
  });
  return { afterCreateMs: answeredMs - createdMs, afterStartMs: answeredMs - startedMs };
}

/** Returns each proxy's results. The order turns, so that other load falls on all alike. */
async function inTurns<T>(bench: Bench, count: number, run: (proxy: proxies.Proxy) => Promise<T>) {
  const results = bench.all.map((proxy) => ({ proxy, rounds: [] as T[] }));
  for (let round = 0; round < count; round++) {
    const first = round % results.length;
    for (const one of [...results.slice(first), ...results.slice(0, first)]) {
      one.rounds.push(await run(one.proxy));
    }
  }
  return results.map(({ rounds }) => rounds);
}

function printRow(name: string, cells: readonly string[]): void {
  console.log([name.padEnd(34), ...cells.map((cell) => cell.padStart(14))].join(" |"));
}

/** Prints each proxy's median, and then the medians of the rounds' ratios. */
function printFigure<T>(name: string, results: readonly T[][], figure: (round: T) => number): void {
  const [skep = [], ...peers] = results.map((rounds) => rounds.map(figure));
  const ratios = peers.map((peer) => median(skep.map((own, at) => own / (peer[at] ?? Number.NaN))));
  const medians = [skep, ...peers].map(median);
  printRow(name, [
    ...medians.map((value) => value.toFixed(value < 100 ? 1 : 0)),
    ...ratios.map((ratio) => ratio.toFixed(2)),
  ]);
}

async function compare(bench: Bench): Promise<void> {
  for (const proxy of bench.all) {
    await proxy.configure?.(bench.sites);
    await answered(bench, proxy.port, SITE);
    await measure(bench, proxy); // warms up
  }
  const names = bench.all.map(({ name }) => name);
  const ratios = names.slice(1).map((name) => `Skep / ${name}`);
  printRow(`\n${bench.sites.length} route(s)`.padEnd(35), [...names, ...ratios]);
  const loads = await inTurns(bench, bench.rounds, (proxy) => measure(bench, proxy));
  printFigure("requests per CPU second", loads, ({ perCpuSecond }) => perCpuSecond);
  printFigure("p99, ms", loads, ({ p99Ms }) => p99Ms);
  printFigure("memory (RSS), MiB", loads, ({ rssMiB }) => rssMiB);
  const news = await inTurns(bench, bench.starts, (proxy) => startOne(bench, proxy));
  printFigure("create to first answer, ms", news, ({ afterCreateMs }) => afterCreateMs);
  printFigure("listening to first answer, ms", news, ({ afterStartMs }) => afterStartMs);
}

async function compareWithRules(bench: Bench): Promise<void> {
  for (const proxy of bench.all) await measure(bench, proxy); // warms up
  printRow("\nall rules on".padEnd(35), ["Skep", "HAProxy", "Skep / HAProxy"]);
  const loads = await inTurns(bench, bench.rounds, (proxy) => measure(bench, proxy));
  printFigure("requests per CPU second", loads, ({ perCpuSecond }) => perCpuSecond);
  printFigure("p99, ms", loads, ({ p99Ms }) => p99Ms);
}

/** Each route has a service without tasks. Under Skep it also has a certificate. */
async function addRoutes(bench: Bench, server: string): Promise<void> {
  const { host, sites, routes } = bench;
  const startedMs = Date.now();
  const add = async (): Promise<void> => {
    while (sites.length < routes) {
      const name = `idle-${sites.length}`;
      sites.push({ host: `${name}.test`, server });
      await create(host, name, routed(`${name}.test`), 0);
    }
  };
  await Promise.all(Array.from({ length: CREATES_AT_ONCE }, add));
  const tookMs = (await answered(bench, 443, `idle-${routes - 1}.test`, 503)) - startedMs;
  console.log(`\nSkep had ${routes} routes in force ${tookMs} ms after the first create`);
}

async function taskAddress(host: Host): Promise<string> {
  const format = "{{range .NetworksAttachments}}{{index .Addresses 0}}{{end}}";
  const id = await host.dockerOk("service", "ps", "-q", "bench");
  return (await host.dockerOk("inspect", "-f", format, id)).replace(/\/.*/, "");
}

export const program = declare({
  needs: "debian",
  method: METHOD,
  options: OPTIONS,
  async run(settings, run) {
    const { rounds, seconds, starts, routes, release } = settings;
    const program = release && (await releaseProgram(release));
    await compareUploads(rounds, settings.mib, program);
    const hosts = run.keep(await startHosts({ count: 1, program }));
    const visitor = new Visitor(hosts.client);
    run.atEnd(() => visitor.stop());
    const host = hosts.first;
    await Promise.all([loadProgramImage([host], IMAGE, ["haproxy"]), hosts.init()]);
    appendFileSync(host.file("/etc/hosts"), `${host.address} ${SITE}\n`);
    const certificate = await proxies.writeSelfSigned(host);
    const peers = [proxies.haproxy, proxies.traefik].map((start) => start(host, certificate));
    await create(host, "bench", routed(SITE));
    const ca = await host.skepOk("http", "ca");
    const bench: Bench = {
      ...settings,
      host,
      visitor,
      ca,
      all: [proxies.SKEP, ...peers],
      sites: [],
    };
    await answered(bench, 443, SITE);
    const server = `${await taskAddress(host)}:8080`;
    bench.sites.push({ host: SITE, server });
    console.log(
      `medians of ${rounds} rounds of ${seconds} s on ${CONNECTIONS} kept TLS connections,`,
    );
    console.log(`with answers of 100 bytes; medians of ${starts} new services`);
    await compare(bench);
    const all = await withAllRules(host, visitor, { host: SITE, server }, certificate);
    await compareWithRules({ ...bench, all });
    await removeRules(host, SITE, release);
    if (routes > 1) {
      await addRoutes(bench, server);
      await compare(bench);
    }
  },
});
