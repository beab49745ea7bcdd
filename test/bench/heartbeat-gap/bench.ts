/** Measures heartbeat gaps and elections on three managers under load. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Values, whole } from "../../lib/options.ts";
import { declare } from "../../programs/program.ts";
import { type BenchManager, startManagers } from "../cluster/managers.ts";
import { startCluster } from "../raft/cluster.ts";
import { besiege, Crowd } from "./crowd.ts";
import { detailsOf, type Seen, seenIn, TIMEOUT_MS } from "./gaps.ts";
import { openPages } from "./live-pages.ts";
import { hangWatchers } from "./slow-watchers.ts";

const METHOD = `
Three managers with fsync get one load after the other: many tasks to schedule, a large snapshot on
all three, watchers that read nothing, pages that follow the live state, 1,000 connections without
a certificate, and agents that reconnect three times while service logs are read.

The figure is the longest gap between two messages of the leader, as the followers see it. A
heartbeat is due every 100 ms, and a gap of 500 ms can start an election. There should be none.
`;

const OPTIONS = {
  tasks: whole("tasks that are scheduled at once", 100_000),
  snapshot: whole("tasks in a snapshot", 1_000_000),
  watchers: whole("watchers that do not read", 100, 0),
  pages: whole("pages that follow the live state", 50, 0),
  agents: whole("agents that reconnect", 1_000),
};
type Settings = Values<typeof OPTIONS>;

const POLL_MS = 2_000;
/** Managers remember their longest gap this long. */
const FORGET_MS = 21_000;
const WATCH_MS = 20_000;
const RECONNECTS = 3;

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

async function during(seen: () => Promise<Seen>, work: () => Promise<void>): Promise<Seen> {
  const before = await seen();
  let [gapMs, elections] = [0, before.elections];
  let over = false;
  const watching = (async () => {
    for (let last = false; !last; last = over) {
      await sleep(over ? 0 : POLL_MS);
      const now = await seen();
      gapMs = Math.max(gapMs, now.gapMs);
      elections = Math.max(elections, now.elections);
    }
  })();
  await work();
  await sleep(POLL_MS);
  over = true;
  await watching;
  return { gapMs, elections: elections - before.elections };
}

async function report(
  what: string,
  seen: () => Promise<Seen>,
  work: () => Promise<void>,
): Promise<void> {
  const since = performance.now();
  const { gapMs, elections } = await during(seen, work);
  const seconds = ((performance.now() - since) / 1000).toFixed(0);
  const share = ((100 * gapMs) / TIMEOUT_MS).toFixed(0);
  console.log(
    `${what.padEnd(44)} | ${seconds.padStart(5)} s | worst gap ${gapMs.toFixed(0).padStart(5)} ms, ` +
      `${share.padStart(3)} % of the election timeout | elections ${elections}`,
  );
}

async function stores({ tasks, snapshot }: Settings): Promise<void> {
  const cluster = await startCluster(3, [], { store: true });
  try {
    const leader = await cluster.leader();
    const seen = (): Promise<Seen> => detailsOf(cluster).then(seenIn);
    await leader.ask("fill", { tasks });
    await sleep(FORGET_MS);
    await report(`${tasks} tasks scheduled at once`, seen, async () => {
      await leader.ask("schedule");
    });
    await leader.ask("fill", { tasks: snapshot });
    await sleep(FORGET_MS);
    leader.send({ kind: "flow" });
    await report(`snapshots of ${snapshot} tasks, on all three`, seen, async () => {
      await Promise.all(cluster.managers.map((one) => one.ask("snapshot")));
    });
  } finally {
    await cluster.stop();
  }
}

async function realManagers({ watchers: count, pages, agents }: Settings): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "skep-bench-heartbeat-gap-"));
  const managers = await startManagers({ folder, count: 3, profileFolder: undefined });
  const seen = async (): Promise<Seen> => {
    const all = await Promise.all(
      managers.map((one) => one.api.call<Record<string, number>>("/skep/v1/raft/status")),
    );
    return {
      gapMs: Math.max(...all.map((one) => one["LeaderGapMs"] ?? 0)),
      elections: all.reduce((sum, one) => sum + (one["Elections"] ?? 0), 0),
    };
  };
  const leader = managers.find((one) => one.leads) ?? managers[0];
  try {
    if (leader === undefined) throw new Error("no manager leads");
    await sleep(FORGET_MS);
    let told = 0;
    await report(`${count} watchers of the leader that do not read`, seen, async () => {
      told = await hangWatchers({ leader, count, forMs: WATCH_MS });
    });
    console.log(`  ${told} changes to tell each of them`);
    await sleep(FORGET_MS);
    const shown = { megabytes: 0, tasks: 0 };
    await report(`${pages} pages follow the live state`, seen, async () => {
      Object.assign(shown, await openPages({ leader, count: pages, forMs: WATCH_MS }));
    });
    console.log(`  ${shown.tasks} tasks came and went; the pages read ${shown.megabytes} MB`);
    await sleep(FORGET_MS);
    let writes = "";
    await report("1,000 strangers that say nothing or too much", seen, async () => {
      writes = await besiege(leader, WATCH_MS);
    });
    console.log(`  ${writes}`);
    await crowded(leader, agents, seen);
  } finally {
    await Promise.all(managers.map((one) => one.stop()));
    rmSync(folder, { recursive: true, force: true });
  }
}

async function crowded(
  leader: BenchManager,
  agents: number,
  seen: () => Promise<Seen>,
): Promise<void> {
  const crowd = new Crowd(leader);
  try {
    await crowd.readLogs();
    await crowd.connect(agents);
    await sleep(FORGET_MS);
    const times: number[] = [];
    const before = crowd.readBytes;
    const since = performance.now();
    await report(`${agents} agents reconnect, heavy service logs`, seen, async () => {
      for (let i = 0; i < RECONNECTS; i++) times.push(await crowd.reconnect());
    });
    const rate = (crowd.readBytes - before) / (1_000 * (performance.now() - since));
    const each = times.map((ms) => (ms / 1_000).toFixed(1)).join(", ");
    console.log(`  all were back after ${each} s; ${rate.toFixed(1)} MB/s of logs were read`);
  } finally {
    crowd.stop();
  }
}

export const program = declare({
  needs: "build",
  method: METHOD,
  options: OPTIONS,
  async run(settings) {
    console.log("three managers, fsync on; gaps as the followers see them");
    await stores(settings);
    await realManagers(settings);
  },
});
