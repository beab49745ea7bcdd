import { expect, onTestFinished, test, vi } from "vitest";
import { systemClock } from "../../shared/node/clock.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { ClusterImages } from "./cluster-images-loop.ts";
import { Nodes } from "./nodes-driver.ts";

test("a prune goes on to the other nodes if this manager's engine is down", async () => {
  onTestFinished(() => void vi.restoreAllMocks());
  const down = () => Promise.reject(new Error("no engine"));
  const nodes = ["a", "b"].map((ID) => ({ ID, Status: { State: "ready" }, ManagerStatus: {} }));
  const api = async (target) => (target.startsWith("/nodes") ? nodes : []);
  vi.spyOn(Nodes.prototype, "api").mockImplementation(api);
  const ask = async (id, method) => (id === "a" ? down() : method === "GET" ? [] : 7);
  vi.spyOn(Nodes.prototype, "ask").mockImplementation(ask);
  const { signal } = new AbortController();
  const life = { status: () => ({ nodeId: "a" }) };
  const images = { kept: [], client: { call: down } };
  const all = new ClusterImages({ clock: systemClock, logger: silentLogger, signal, life, images });
  const pruned = [];
  for await (const node of all.prune()) pruned.push(node);
  expect(pruned).toEqual([
    { Node: "a", Error: "no engine" },
    { Node: "b", FreedBytes: 7 },
  ]);
});
