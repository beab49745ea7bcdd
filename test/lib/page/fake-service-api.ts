/** What the views of services and usage ask Skep's own API for, from a FakeCluster. */
import type { WhyReport } from "../../../shared/domain/api/plan-report.ts";
import type { UsageChart, UsageLine } from "../../../shared/features/live/protocol.ts";
import type { Answer } from "./fake-api.ts";
import type { FakeCluster } from "./fake-cluster.ts";
import { fakeSites } from "./fake-sites.ts";
import { answerViewsGet } from "./fake-views-api.ts";

/** @returns undefined for what it does not know */
export function answerSkepGet(
  cluster: FakeCluster,
  path: string,
  query: URLSearchParams,
): Answer | undefined {
  if (path === "/skep/v1/live/usage") return { status: 200, body: usageChart(cluster, query) };
  if (path === "/skep/v1/http") return { status: 200, body: fakeSites(cluster) };
  if (path === "/skep/v1/top" && query.get("by") === "node") {
    const traffic = { NetworkRxBytes: 3400 * MIB, NetworkTxBytes: 910 * MIB };
    return {
      status: 200,
      body: [...cluster.nodes.values()].map(({ name }) => ({ Name: name, ...traffic })),
    };
  }
  if (path === "/skep/v1/top") return { status: 200, body: topTasks(cluster) };
  if (path.endsWith("/evidence")) {
    const evidence = [
      { kind: "commit", state: "ok", ageMs: 1_000 },
      { kind: "disk", subject: "engine", state: "ok", ageMs: 4_000 },
      { kind: "disk", subject: "skepd", state: "ok", ageMs: 3_000 },
      { kind: "site", subject: "shop_web", state: "not-checked", detail: "no visitors" },
    ];
    return { status: 200, body: { evidence } };
  }
  if (path === "/skep/v1/disks") {
    const disk = {
      use: "engine",
      path: "/var/lib/docker",
      usedBytes: 61_000 * MIB,
      freeBytes: 141_000 * MIB,
      inodesUsed: 4,
    };
    return {
      status: 200,
      body: { nodes: Object.fromEntries([...cluster.nodes.keys()].map((id) => [id, [disk]])) },
    };
  }
  const node = cluster.nodes.get(/^\/nodes\/(\w+)$/.exec(path)?.[1] ?? "");
  if (node !== undefined) {
    const body = {
      Version: { Index: 7 },
      Spec: { Labels: node.labels, Role: node.role },
      Description: { Hostname: node.name },
      ...(node.role === "manager" && { ManagerStatus: { Addr: `${node.addr}:2377` } }),
    };
    return { status: 200, body };
  }
  const name = /^\/skep\/v1\/why\/(.+)$/.exec(path)?.[1];
  if (name !== undefined) return { status: 200, body: whyReport(cluster, name) };
  const body = answerViewsGet(cluster, path, query);
  return body === undefined ? undefined : { status: 200, body };
}

const MIB = 1024 ** 2;

function topTasks({ services, tasks }: FakeCluster): readonly object[] {
  const running = [...tasks.values()].filter(({ state }) => state === "running");
  return running.map(({ service, slot }, at) => {
    const name = services.get(service)?.name;
    const Cpu = (at % 17) / 20;
    return { Name: `${name}.${slot}`, Service: name, Cpu, MemoryBytes: (at % 23) * 40 * MIB };
  });
}

/** Waves, with a gap where nothing was measured. */
function usageChart(cluster: FakeCluster, query: URLSearchParams): UsageChart {
  const [from = 0, to = 0, points = 0] = ["from", "to", "points"].map((key) =>
    Number(query.get(key)),
  );
  const timesMs = Array.from({ length: points }, (_, i) => from + ((i + 1) * (to - from)) / points);
  const wave = (at: number, line: number, height: number): number | null => {
    const minute = at / 60_000;
    if (minute % 97 < 4) return null;
    return height * (2 + Math.sin(minute / 7 + line) + Math.sin(minute * 1.7 + line * 2) / 4);
  };
  const lines = linesOf(cluster, query)
    .slice(0, 100)
    .map(
      (id, line): UsageLine => ({
        id,
        cpu: timesMs.map((at) => wave(at, line, 0.4)),
        memoryBytes: timesMs.map((at) => wave(at, line + 1, 180 * MIB)),
      }),
    );
  return { timesMs, lines };
}

function linesOf({ nodes, services, tasks }: FakeCluster, query: URLSearchParams) {
  const owner = query.get("tasks");
  const own = [...tasks.values()].filter(({ service }) => service === owner);
  if (owner !== null) return own.map(({ id }) => id);
  const by = query.get("by");
  if (by !== null) return [...(by === "node" ? nodes : services).keys()];
  return [query.get("node") ?? query.get("service") ?? ""];
}

function whyReport({ nodes, services, tasks }: FakeCluster, name: string): WhyReport {
  const service = [...services.values()].find((one) => one.name === name);
  const own = [...tasks.values()].filter((task) => task.service === service?.id);
  const waiting = own.filter(({ node }) => node === "");
  const answers = [...nodes.values()].map((node) => ({
    ID: node.id,
    Node: node.name,
    Refusal: node.state === "ready" ? "1 GB needed, 212 MB free" : `the node is ${node.state}`,
    ServiceTasks: own.filter((task) => task.node === node.id).length,
    Tasks: [...tasks.values()].filter((task) => task.node === node.id).length,
  }));
  return {
    Name: name,
    Kind: "service",
    Running: own.length - waiting.length,
    Wanted: own.length,
    Waiting: waiting.map(({ slot, message = "" }) => ({
      Tasks: [`${name}.${slot}`],
      Count: 1,
      Reason: message,
      Nodes: answers,
    })),
    Tasks: [],
  };
}
