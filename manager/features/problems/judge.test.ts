import { expect, test } from "vitest";
import { node, service, task } from "../../../test/lib/objects.ts";
import { clusterForTest } from "../../gateway/testing/gateway.ts";
import { storeForTest } from "../../store/testing.ts";
import { NO_VIEWS } from "../../topics/duty-views.ts";
import { CommitWatch } from "./evidence/commit-watch.ts";
import { Judge } from "./judge.ts";
import { EMPTY_LEDGER } from "./ledger.ts";
import { Verdicts } from "./verdicts/verdicts.ts";

const REPLICAS = 1_000;

test("counts large services in turns, and misses no change between a count and its pass", async () => {
  const { store } = storeForTest();
  await store.update((tx) => {
    tx.create("cluster", clusterForTest());
    tx.create("node", node("n"));
    for (const name of ["a", "b", "c"]) {
      tx.create("service", service(name, { Mode: { Replicated: { Replicas: REPLICAS } } }));
      for (let slot = 1; slot <= REPLICAS; slot++) {
        tx.create("task", task(`${name}${slot}`, name, { slot, nodeId: "n", state: "running" }));
      }
    }
  });
  const verdicts = new Verdicts();
  const { initial: judge } = store.watch(
    (tx) => new Judge(tx, EMPTY_LEDGER, verdicts, []),
    ({ changes }) => {
      for (const change of changes) {
        verdicts.apply(change);
        store.view((tx) => judge.apply(tx, change));
      }
    },
  );
  const countAhead = () => store.view((tx) => judge.countAhead(tx));
  expect([countAhead(), countAhead()]).toEqual([true, true]);
  await store.update((tx) => {
    for (const name of ["a", "b", "c"]) tx.remove("task", `${name}1`);
  });
  expect(countAhead()).toBe(false);

  const seen = {
    members: [],
    commits: new CommitWatch(),
    views: NO_VIEWS,
    outputs: new Map(),
  };
  let ledger = EMPTY_LEDGER;
  for (let now = 0; now < 70_000; now += 1_000) {
    ledger = store.view((tx) => judge.pass(tx, { ...seen, now }));
  }
  const short = ledger.open.flatMap(({ problem }) => problem.services.map(({ id }) => id));
  expect(short.sort()).toEqual(["a", "b", "c"]);
});
