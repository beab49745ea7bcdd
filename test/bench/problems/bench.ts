/** What the list of problems costs the leader's main thread, in milliseconds of CPU. */

import { CommitWatch } from "../../../manager/features/problems/evidence/commit-watch.ts";
import { Judge } from "../../../manager/features/problems/judge.ts";
import { EMPTY_LEDGER } from "../../../manager/features/problems/ledger.ts";
import { Verdicts } from "../../../manager/features/problems/verdicts/verdicts.ts";
import { clusterForTest } from "../../../manager/gateway/testing/gateway.ts";
import { FEATURES } from "../../../manager/process/features.ts";
import { storeForTest } from "../../../manager/store/testing.ts";
import { updateInParts } from "../../../manager/store/update-in-parts.ts";
import { NO_VIEWS } from "../../../manager/topics/duty-views.ts";
import { HandClock } from "../../lib/hand-clock.ts";
import { node, service, task } from "../../lib/objects.ts";
import { type Values, whole } from "../../lib/options.ts";
import { declare } from "../../programs/program.ts";

const METHOD = `
The leader's checks for problems run on a store without Raft, with a pass for each second of virtual
time: as after an election, at rest, while 10,000 tasks of one service start, and while all nodes go
down. The figures are the CPU time of the process. A turn is the part of a pass during which other
work has to wait.
`;

const OPTIONS = {
  nodes: whole("how many nodes", 1_000),
  tasks: whole("how many tasks", 100_000),
  services: whole("how many services", 1_000),
};
type Settings = Values<typeof OPTIONS>;

const STARTING = 10_000;
const STEPS = 10;

const range = (count: number): number[] => Array.from({ length: count }, (_, at) => at);
const sized = (name: string, Replicas: number) =>
  service(name, { Mode: { Replicated: { Replicas } } });

function timed(work: () => void): number {
  const before = process.cpuUsage();
  work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

const change = (id: string, state: string, err?: string) => (tx) => {
  const stored = tx.get("task", id);
  tx.update("task", { ...stored, status: { ...stored.status, state, ...(err && { err }) } });
};

async function measureAll({ nodes, tasks, services }: Settings): Promise<void> {
  const replicas = Math.ceil(tasks / services);
  const clock = new HandClock();
  const { store } = storeForTest({ clock, keepEntries: false });
  const each = (count: number, write) => updateInParts(store, range(count), undefined, write);
  await store.update((tx) => tx.create("cluster", clusterForTest()));
  await each(nodes, (tx, at) => tx.create("node", node(`n${at}`)));
  await each(services, (tx, at) => tx.create("service", sized(`s${at}`, replicas)));
  await each(services * replicas, (tx, at) => {
    const place = {
      slot: (at % replicas) + 1,
      nodeId: `n${at % nodes}`,
      state: "running",
    } as const;
    tx.create("task", task(`t${at}`, `s${Math.floor(at / replicas)}`, place));
  });

  const verdicts = new Verdicts();
  const checks = FEATURES.flatMap(({ problemChecks = [] }) => problemChecks);
  let judge: Judge;
  const loadMs = timed(() =>
    store.view((tx) => (judge = new Judge(tx, EMPTY_LEDGER, verdicts, checks))),
  );
  console.log(`a new leader reads ${services * replicas} tasks: ${loadMs.toFixed(0)} ms`);

  let [changes, applyMs] = [0, 0];
  store.watch(
    () => {},
    (batch) => {
      changes += batch.changes.length;
      applyMs += timed(() => {
        for (const change of batch.changes) {
          verdicts.apply(change);
          store.view((tx) => judge.apply(tx, change));
        }
      });
    },
  );

  async function measure(what: string, passes: number, between = async (_at: number) => {}) {
    const turns: number[] = [];
    let ledger = EMPTY_LEDGER;
    for (const at of range(passes)) {
      await between(at);
      await clock.advance(1_000);
      const seen = {
        now: clock.now(),
        members: [],
        views: NO_VIEWS,
        outputs: new Map(),
        commits: new CommitWatch(),
      };
      for (let hasMore = true; hasMore;) {
        turns.push(timed(() => (hasMore = store.view((tx) => judge.countAhead(tx)))));
      }
      turns.push(timed(() => (ledger = store.view((tx) => judge.pass(tx, seen)))));
    }
    const mean = (turns.reduce((sum, ms) => sum + ms) / passes).toFixed(2);
    const list = `${ledger.open.length} problems, ${JSON.stringify(ledger).length} bytes`;
    console.log(
      `${what}: ${mean} ms a pass, its longest turn ${Math.max(...turns).toFixed(0)}; ${list}`,
    );
  }

  await measure("the first pass", 1);
  await measure("at rest", 300);

  await store.update((tx) => tx.create("service", sized("new", STARTING)));
  await each(STARTING, (tx, at) =>
    tx.create("task", task(`u${at}`, "new", { slot: at + 1, nodeId: `n${at % nodes}` })),
  );
  await measure(`while ${STARTING} tasks start`, STEPS, async (step) => {
    const share = STARTING / STEPS;
    for (const state of ["assigned", "starting", "running"]) {
      await each(share, (tx, at) => change(`u${step * share + at}`, state)(tx));
    }
  });
  console.log(`a changed task: ${((1000 * applyMs) / changes).toFixed(1)} µs`);

  await each(nodes, (tx, at) => {
    const stored = tx.get("node", `n${at}`);
    tx.update("node", { ...stored, status: { ...stored.status, state: "down" } });
  });
  await measure("while all nodes go down", 12);
  await measure("all nodes are down", 20);
}

export const program = declare({
  method: METHOD,
  options: OPTIONS,
  run: measureAll,
});
