/** Measures how long three managers accept no write after losing their leader. */

import { ChaosNetwork } from "../../core/chaos/network-driver.ts";
import { whole } from "../../lib/options.ts";
import { declare } from "../../programs/program.ts";
import { type BenchCluster, type BenchManager, startCluster, until } from "../raft/cluster.ts";
import { quantile } from "../raft/quantile.ts";

const METHOD = `
Three processes run the managers' Raft with fsync, each in a network namespace of its own. The
leader is lost at a random moment between two heartbeats, and the clock runs until another member
has accepted a write. The cluster is whole again before the next loss.

A kill is SIGKILL. A cut removes the leader's network, so no refused connection reveals the loss; it
needs root. A stop is what systemctl stop does, and its figure is a steady writer's longest gap.
With 100 losses or fewer, the p99 is the longest time.
`;

const FLOW_MS = 500;

/** Milliseconds until another manager accepts a write. */
async function lose(cluster: BenchCluster, loss: (leader: BenchManager) => void): Promise<number> {
  await cluster.settled();
  const leader = await cluster.leader();
  const others = cluster.managers.filter((one) => one !== leader);
  const accepted = Promise.race(others.map((one) => one.next("accepted")));
  for (const one of others) one.send({ kind: "watch" });
  // A random moment between two heartbeats.
  await new Promise((resolve) => setTimeout(resolve, Math.random() * 200));
  const since = Date.now();
  loss(leader);
  const { atMs } = await accepted;
  for (const one of others) one.send({ kind: "unwatch" });
  return atMs - since;
}

async function kill(cluster: BenchCluster): Promise<number> {
  let killed: BenchManager | undefined;
  const took = await lose(cluster, (leader) => {
    killed = leader;
    process.kill(leader.pid, "SIGKILL");
  });
  await killed?.exited();
  await killed?.restart();
  return took;
}

async function cut(cluster: BenchCluster, network: ChaosNetwork | undefined): Promise<number> {
  const cutOff: BenchManager[] = [];
  const took = await lose(cluster, (leader) => {
    cutOff.push(leader);
    if (leader.machine !== undefined) network?.cut(leader.machine, true);
  });
  for (const { machine } of cutOff) if (machine !== undefined) network?.cut(machine, false);
  await until(() => cutOff.every((one) => !one.leads), "the old leader steps down");
  return took;
}

/** The longest time without an accepted write. */
async function stop(cluster: BenchCluster): Promise<number> {
  await cluster.settled();
  const leader = await cluster.leader();
  const others = cluster.managers.filter((one) => one !== leader);
  for (const one of cluster.managers) one.send({ kind: "flow" });
  await new Promise((resolve) => setTimeout(resolve, FLOW_MS));
  const parts = [leader.next("flowed")];
  leader.send({ kind: "stop" });
  await leader.exited();
  await new Promise((resolve) => setTimeout(resolve, FLOW_MS));
  for (const one of others) {
    parts.push(one.next("flowed"));
    one.send({ kind: "flow-end" });
  }
  const times = (await Promise.all(parts)).flatMap((part) => part.timesMs).sort((a, b) => a - b);
  await leader.restart();
  return times.reduce((longest, at, i) => Math.max(longest, at - (times[i - 1] ?? at)), 0);
}

async function repeat(what: string, times: number, once: () => Promise<number>): Promise<void> {
  const took: number[] = [];
  for (let i = 0; i < times; i++) took.push(await once());
  if (took.length === 0) return;
  const sorted = took.sort((a, b) => a - b);
  const [p50, p99, max] = [0.5, 0.99, 1].map((share) => quantile(sorted, share).toFixed(0));
  console.log(
    `${what.padEnd(34)} ${String(times).padStart(4)} x | ` +
      `p50 ${p50?.padStart(5)} ms | p99 ${p99?.padStart(5)} ms | max ${max?.padStart(5)} ms`,
  );
}

export const program = declare({
  needs: "build",
  method: METHOD,
  options: {
    kills: whole("how often the leader is killed", 100, 0),
    cuts: whole("how often it is cut off", 100, 0),
    stops: whole("how often it is stopped", 10, 0),
  },
  async run({ kills, cuts, stops }, run) {
    const apart = process.getuid?.() === 0;
    if (!apart) console.log("not root: no network namespaces, so no cuts");
    const network = apart ? new ChaosNetwork(3) : undefined;
    run.atEnd(() => network?.remove());
    const cluster = await startCluster(3, network?.machines ?? []);
    run.atEnd(() => cluster.stop());
    console.log("three managers, fsync on; from the loss to the next accepted write");
    await repeat("leader killed with -9", kills, () => kill(cluster));
    if (apart) await repeat("leader cut off the network", cuts, () => cut(cluster, network));
    await repeat("leader stopped in order, longest gap", stops, () => stop(cluster));
  },
});
