/** Searches nodes that are HTTP servers on loopback. */
import { once } from "node:events";
import { createServer } from "node:http";
import { connect } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { encodeEntries, logTime } from "../../../shared/features/logs/search.ts";
import { node, service, task } from "../../../test/lib/objects.ts";
import { storeForTest } from "../../store/testing.ts";
import { searchLogs } from "./search-driver.ts";

const START = { kind: "start", names: ["shop"] };
const END = { kind: "end" };
const taskOf = (id: string) => ({ kind: "task", id, service: "shop_web", serviceId: "s1" });
const line = (id: string, ms: number) => ({
  kind: "line",
  time: logTime(ms),
  task: id,
  text: `${id} ${ms}`,
});
const GOOD = [START, taskOf("a"), line("a", 1), line("a", 3), END];

/** A node without an answer is down. The cluster lists the task "mine" on n1. */
async function search(
  query: string,
  answers: Record<string, object[] | undefined>,
  serviceIds?: string[],
) {
  const { store } = storeForTest();
  await store.update((tx) => {
    for (const [id, answer] of Object.entries(answers)) {
      const one = node(id);
      tx.create("node", { ...one, status: { ...one.status, state: answer ? "ready" : "down" } });
    }
    tx.create("service", service("web"));
    tx.create("task", task("mine", "web", { nodeId: "n1" }));
  });
  const reachNode = async (id: string) => {
    const server = createServer((_, response) => response.end(encodeEntries(answers[id])));
    onTestFinished(() => void server.close());
    await once(server.listen(0, "127.0.0.1"), "listening");
    return connect(server.address().port, "127.0.0.1");
  };
  const end = new AbortController();
  onTestFinished(() => end.abort());
  const request = { query: new URLSearchParams(query), signal: end.signal, now: 0 };
  const { chunks } = await searchLogs(request, {
    store,
    reachNode,
    passesBarrier: true,
    searchedServices: () => serviceIds,
  });
  let text = "";
  for await (const chunk of chunks) text += Buffer.from(chunk);
  const entries = text
    .trim()
    .split("\n")
    .map((one) => JSON.parse(one));
  return entries.flatMap((entry) => entry.text ?? []);
}

test("merges the nodes' lines by time", async () => {
  const n2 = [START, taskOf("b"), line("b", 2), line("b", 4), END];
  expect(await search("name=shop", { n1: GOOD, n2 })).toEqual(["a 1", "b 2", "a 3", "b 4"]);
});

test.each([
  ["is down", undefined, "it is down"],
  ["breaks off", [START], "its answer broke off"],
  ["speaks for another node's task", [START, taskOf("mine"), END], "belongs to another node"],
  ["sends a line of no task", [START, line("a", 2), END], "is unknown"],
  ["sends two lines as one", [START, taskOf("b"), { ...line("b", 2), text: "\n" }], "one line"],
  ["refuses what the others accept", [{ kind: "refused", text: "no" }, END], "refuses the search"],
])("a node that %s costs only its own lines", async (_name, n2, reason) => {
  expect(await search("name=shop", { n1: GOOD, n2 })).toEqual([
    "a 1",
    "a 3",
    expect.stringMatching(`^node host-n2: .*${reason}`),
  ]);
});

test("passes on nothing of a node that answers a limited search with other services", async () => {
  const foreign = { ...taskOf("b"), serviceId: "s2" };
  const n2 = [START, { kind: "dropped", text: "lines of blog" }, foreign, line("b", 2), END];
  expect(await search("name=shop", { n1: GOOD, n2 }, ["s1"])).toEqual([
    "a 1",
    "a 3",
    "node host-n2: it did not keep to the login's stacks, so its lines are missing",
  ]);
});

test("leaves out a node that has been down since before the wanted time", async () => {
  expect(await search("name=shop&since=9999999999", { n1: GOOD, n2: undefined })).toHaveLength(2);
});

test("says which node it could not ask about a name that it does not know", async () => {
  await expect(search("name=blog", { n1: GOOD })).rejects.toMatchObject({ code: "NOT_FOUND" });
  const unsure = search("name=blog", { n1: GOOD, n2: undefined });
  await expect(unsure).rejects.toMatchObject({ code: "UNAVAILABLE" });
  await expect(unsure).rejects.toThrow(
    "there is no service or stack blog, and no log of one was found; node host-n2: it is down",
  );
});

test.each(["", "name=", "name=web&follow=1", "name=web&last=x", "name=web&fixed=maybe"])(
  "refuses the query %j",
  async (query) => {
    await expect(search(query, { n1: GOOD })).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
  },
);
