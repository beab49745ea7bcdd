/** What an edge concludes from HAProxy's counters. The edge's clock runs five times as fast. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import { describe, expect, onTestFinished, test } from "vitest";
import { systemClock } from "../../../shared/node/clock.ts";
import { LONG, longIf, needing } from "../../lib/later.ts";
import { eventually } from "../../lib/wait.ts";
import { h2Session, visit, webSocket } from "./clients.ts";
import { TestEdge, VERSIONS } from "./test-edge.ts";
import { TestTask } from "./test-task.ts";

const SPEED = 5;
const startMs = Date.now();
const fastClock = {
  now: () => startMs + (Date.now() - startMs) * SPEED,
  after: (delayMs, fire) => systemClock.after(delayMs / SPEED, fire),
};

const resultOf = (edge: TestEdge, id: string) => edge.reports["site-evidence"].get(id);

function shows(edge: TestEdge, id: string, result: object) {
  return eventually(`${id} has its result`, 30_000, () => {
    const found = resultOf(edge, id);
    expect({ cause: undefined, ...found }, JSON.stringify(found)).toMatchObject(result);
    return true;
  });
}

/** A visitor who gives up early. */
function glance(edge: TestEdge, address: string, options = {}) {
  return visit(edge, address, { patienceMs: 400, ...options }).catch(String);
}

/** Repeats the requests until the returned function is called. */
function keepAsking(ask: () => unknown): () => void {
  const end = new AbortController();
  const stop = () => end.abort();
  const repeat = async () => {
    while (!end.signal.aborted) await Promise.all([ask(), delay(300)]);
  };
  void repeat();
  onTestFinished(stop);
  return stop;
}

/** Adds a task in a process of its own, which a signal can stop. */
async function addProcess(edge: TestEdge, serviceId: string) {
  const task = new TestTask();
  const source = `require("http").createServer((_, response) => response.end())
    .listen(${edge.taskPort}, "${task.address}", () => console.log("up"))`;
  const child = spawn(process.execPath, ["-e", source]);
  onTestFinished(() => void child.kill("SIGKILL"));
  await once(child.stdout, "data");
  edge.member(serviceId, task, true);
  return Object.assign(task, { child });
}

describe.each(VERSIONS)("HAProxy %s", needing("root"), (version, release) => {
  const slow = longIf(version === "2.6");

  test(
    "finds the one frozen replica from one request, and sees it thaw without visitors",
    slow,
    async () => {
      const edge = await TestEdge.start(release, fastClock);
      const others = [await edge.serve("shop", "shop.test"), await edge.addTask("shop")];
      const frozen = await addProcess(edge, "shop");
      await edge.uses("shop", [...others, frozen]);
      await shows(edge, "shop", { state: "not-checked" });
      frozen.child.kill("SIGSTOP");
      for (let count = 0; count < 3; count++) await glance(edge, "shop.test");
      await shows(edge, "shop", { state: "failing", cause: "frozen", about: [frozen.id] });
      frozen.child.kill("SIGCONT");
      await shows(edge, "shop", { cause: undefined });
    },
  );

  test(
    "tells the ways in which tasks fail apart, and forgets them after the repair",
    LONG,
    async () => {
      const edge = await TestEdge.start(release, fastClock);
      const ids = ["broken", "unanswered", "errors", "bypassed", "no-connection"];
      const bad = {};
      for (const id of ids) {
        bad[id] = await edge.serve(id, `${id}.test`);
        if (id !== "no-connection") await Promise.all([edge.addTask(id), edge.addTask(id)]);
      }
      edge.site("no-task", "no-task.test");
      edge.order();
      bad.broken.fault = (response) => response.destroy();
      bad.unanswered.fault = () => {};
      bad.errors.fault = (response) => response.writeHead(503).end();
      bad.bypassed.kill();
      bad["no-connection"].kill();
      const all = [...ids, "no-task"];
      const stop = keepAsking(() => Promise.all(all.map((id) => glance(edge, `${id}.test`))));
      for (const id of ["broken", "unanswered", "no-connection"])
        await shows(edge, id, { state: "failing", cause: id, about: [bad[id].id] });
      await shows(edge, "no-task", { state: "failing", cause: "no-task" });
      await shows(edge, "errors", { state: "ok", cause: "errors" });
      await shows(edge, "bypassed", { state: "ok", cause: "bypassed", about: [bad.bypassed.id] });
      stop();
      for (const id of ["bypassed", "no-connection"]) await bad[id].listen(edge.taskPort);
      await edge.addTask("no-task");
      for (const id of all) await shows(edge, id, { cause: undefined });
    },
  );

  test("confirms with its own request that an application is down", slow, async () => {
    const edge = await TestEdge.start(release, fastClock);
    const faults = {
      errors: (response) => response.writeHead(500).end(),
      hangs: () => {},
      closed: (response) => response.writeHead(503, { "retry-after": "60" }).end(),
      page: (response) => response.writeHead(response.req.url === "/" ? 200 : 500).end(),
    };
    const ids = Object.keys(faults);
    const tasks = [];
    for (const id of ids)
      tasks.push(Object.assign(await edge.serve(id, `${id}.test`), { fault: faults[id] }));
    const stop = keepAsking(() => Promise.all(ids.map((id) => glance(edge, `${id}.test/cart`))));
    await shows(edge, "errors", { state: "failing", cause: "all-errors", about: [tasks[0].id] });
    await shows(edge, "hangs", { state: "failing", cause: "all-waiting" });
    await shows(edge, "closed", { state: "not-checked", cause: "maintenance" });
    await shows(edge, "page", { state: "not-checked", cause: "errors" });
    stop();
    for (const task of tasks) task.fault = undefined;
    for (const id of ids) await shows(edge, id, { cause: undefined });
  });

  test(
    "sees no failure in waiting, impatient or refused visitors, deploys and reloads",
    LONG,
    async () => {
      const edge = await TestEdge.start(release, fastClock);
      const polled = await edge.serve("poll", "poll.test");
      for (const id of ["socket", "abort", "upload", "reset", "huge"])
        await edge.serve(id, `${id}.test`);
      const rules = { rate: { requests: 1, periodMs: 60_000 } };
      await edge.serve("rate", "rate.test", { kind: "protected", rules });
      edge.site("stopped", "stopped.test", { rests: true });
      edge.site("waking", "waking.test", { wakes: true, waitMs: 300_000 });
      let deployed = await edge.serve("deploy", "deploy.test");
      const poll = visit(edge, "poll.test/slow");
      const say = await webSocket(edge, "socket.test");
      const session = h2Session(edge);
      const failures = new Set();
      keepAsking(async () => {
        for (const address of [
          "abort.test/slow",
          "rate.test",
          "stopped.test",
          "waking.test",
          "deploy.test",
        ])
          void glance(edge, address);
        await glance(edge, "upload.test", {
          method: "POST",
          headers: { "content-length": 9 },
          body: "x",
        });
        void glance(edge, "huge.test", { headers: { cookie: "x".repeat(60_000) } });
        if (!session.closed && !session.destroyed) {
          const headers = { ":authority": "reset.test", ":path": "/slow" };
          session.request(headers, { signal: AbortSignal.timeout(100) }).on("error", () => {});
        }
        for (const [id, { state, cause }] of edge.reports["site-evidence"])
          if (state === "failing") failures.add(`${id} ${cause}`);
      });
      const deployUntil = async (round: number) => {
        while (!(resultOf(edge, "*").round >= round)) {
          const old = deployed;
          deployed = await edge.addTask("deploy");
          await edge.removeTask("deploy", old);
          await delay(300);
        }
      };
      await deployUntil(8);
      for (const id of ["abort", "upload", "reset"]) await shows(edge, id, { cause: "abandoned" });
      await edge.install(release);
      await edge.until("HAProxy is reloaded", () => edge.pids.length === 2);
      await deployUntil(resultOf(edge, "*").round + 5);
      expect([...failures]).toEqual([]);
      expect(resultOf(edge, "deploy")).toEqual({ state: "ok" });
      // The edge may have sent a request of its own, because the poll has had no answer.
      expect(polled.waiting).toHaveLength(1);
      polled.finish();
      expect([(await poll).status, await say("still here")]).toEqual([200, "still here"]);
    },
  );

  test.each([
    ["is stopped", "SIGSTOP", "SIGCONT", "it is stopped, hangs"],
    ["has paused its ports", "SIGTTOU", "SIGTTIN", "accepts no connections"],
  ])("reports a proxy that %s", LONG, async (_what, fault, repair, problem) => {
    const edge = await TestEdge.start(release, fastClock);
    await edge.serve("shop", "shop.test");
    const [pid] = edge.pids;
    process.kill(pid, fault);
    await edge.until("the edge has failed", () => edge.state.state === "failed");
    expect(edge.state.problem).toContain(problem);
    process.kill(pid, repair);
    await edge.until("the edge works", () => edge.state.problem === "");
  });
});
