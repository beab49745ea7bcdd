import { expect, test } from "vitest";
import { node, service } from "../../../test/lib/objects.ts";
import { lostEdgesIn } from "../../store/sites.ts";
import { storeForTest } from "../../store/testing.ts";
import { edgeFindings } from "./problems.ts";

async function storeWith(nodes, stoppedMs) {
  const { store } = storeForTest();
  await store.update((tx) => {
    for (const one of nodes) tx.create("node", one);
    const site = service("web", { Labels: { "skep.http": "a.test:80" } });
    tx.create("service", { ...site, ...(stoppedMs && { stoppedMs }) });
  });
  return store;
}

test.each([
  ["a running", undefined, 1],
  ["a stopped", 5, 0],
])("the lack of an edge for %s site", async (_, stoppedMs, count) => {
  const scene = { views: { read: () => undefined }, now: 0, hasLasted: () => true };
  const without = await storeWith([node("a")], stoppedMs);
  expect(without.view((tx) => edgeFindings({ ...scene, tx }))).toHaveLength(count);

  const edge = node("a", { labels: { "skep.edge": "on" } });
  const lost = await storeWith([{ ...edge, status: { ...edge.status, state: "down" } }], stoppedMs);
  expect(lost.view(lostEdgesIn)).toHaveLength(count);
});
