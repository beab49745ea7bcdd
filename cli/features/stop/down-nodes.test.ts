/** Commands that end a stack's tasks, while a node that has one of them is down. */
import { Command } from "commander";
import { afterEach, expect, test, vi } from "vitest";
import { registerDown } from "../stacks/down/command.ts";
import { whileStopped } from "./stop-driver.ts";

const LABEL = JSON.stringify({ Service: "shop_db", Stack: "shop", End: "day" });
const RUN = {
  ID: "r",
  Spec: { Name: "shop_db-run-a1b2c3", Mode: { ReplicatedJob: {} }, Labels: { "skep.run": LABEL } },
};
const WEB = { ID: "w", Spec: { Name: "shop_web" }, SkepStoppedAt: "2026-03-02T10:00:00Z" };

afterEach(() => vi.unstubAllEnvs());

/** The node has a task of `ServiceID` until that service is removed. */
function clusterWith(runs, ServiceID: string, State: string) {
  const [writes, printed] = [[], []];
  const task = { ServiceID, NodeID: "n", DesiredState: "shutdown", Status: { State: "running" } };
  const call = async (path, { method, query } = {}) => {
    if (path.endsWith("/volumes")) return { IsDone: true, Volumes: [], Unlisted: [] };
    if (path === "/skep/v1/access/self") return { Role: "admin" };
    if (path.endsWith("/removal")) return {};
    if (method !== undefined) return writes.push(`${method} ${path}`);
    if (path === "/services") return query.filters.includes("skep.run") ? runs : [];
    if (path === "/nodes")
      return [{ ID: "n", Spec: { Name: "node-2" }, Status: { State }, ManagerStatus: {} }];
    return path === "/tasks" && writes.length === 0 ? [task] : [];
  };
  const print = (text) => printed.push(text);
  const { signal } = new AbortController();
  const context = {
    api: () => ({ call, find() {} }),
    write: print,
    note: print,
    now: () => 0,
    signal,
  };
  return { context, writes, printed };
}

function down(context) {
  vi.stubEnv("PATH", "");
  const program = new Command();
  registerDown(program, context);
  return program.parseAsync(["down", "-y", "-p", "shop"], { from: "user" });
}

test("down removes a run that is all that is left of its stack", async () => {
  const { context, writes, printed } = clusterWith([RUN], "r", "ready");
  await down(context);
  expect(writes).toEqual(["DELETE /services/r"]);
  expect(printed.join("")).toBe("Removed service shop_db-run-a1b2c3\n");
});

test("down names a run on a node that is down, and fails", async () => {
  const { context } = clusterWith([RUN], "r", "down");
  await expect(down(context)).rejects.toThrow("shop_db-run-a1b2c3 on node-2 may still run");
});

test.each([
  ["w", "shop_web on node-2"],
  ["r", "shop_db-run-a1b2c3 on node-2"],
])("a stack's restore needs the word that the node is off: %s", async (id, place) => {
  const { context, writes } = clusterWith([RUN], id, "down");
  const work = vi.fn();
  const restore = (isOff) => whileStopped(context, { stack: "shop", services: [WEB], isOff }, work);
  await expect(restore(false)).rejects.toThrow(`${place} may still run and write`);
  expect([writes, work.mock.calls]).toEqual([[], []]);
  await restore(true);
  expect(work).toHaveBeenCalledOnce();
});
