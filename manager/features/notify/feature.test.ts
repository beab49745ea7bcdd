import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { RECEIVERS_PATH } from "../../../shared/features/notify/receiver-report.ts";
import { renderFamilies } from "../../../shared/node/metrics/render.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { seededRng } from "../../../shared/util/rng.ts";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { app, shopForTest } from "../stacks/testing.ts";
import { startHeartbeats } from "./heartbeat-loop.ts";
import { START_GRACE_MS } from "./lost-quorum.ts";
import { AttemptCounts, notifyMetrics } from "./metrics.ts";
import { startNotifying } from "./notify-loop.ts";
import { watchQuorum } from "./quorum-loop.ts";
import { briefly, problem, receiverForTest } from "./testing.ts";

const DELIVERED = { isDelivered: true, reason: "HTTP 200 OK" };
const web = problem("web", { evidence: { exitCode: 3, logLines: ["pw"], healthOutput: "pw" } });

/** A cluster whose couriers hand their messages to `world.answer`, and send nothing. */
async function start() {
  const shop = await shopForTest();
  const clock = new HandClock(shop.ports.now());
  const world = { problems: [], isSettled: true, sent: [], answer: async (_name) => DELIVERED };
  const source = {
    list: () => ({ cluster: "prod", problems: world.problems }),
    ended: () => [],
    verdicts: () => world.verdicts ?? [],
    isSettled: () => world.isSettled,
  };
  const ports = {
    store: shop.store,
    consensus: shop.consensus,
    clock,
    rng: seededRng(2),
    logger: silentLogger,
    counts: new AttemptCounts(),
    post: ({ name }, message) => {
      world.sent.push({ name, ...message });
      return world.answer(name);
    },
  };
  const life = () => {
    const ended = new AbortController();
    onTestFinished(() => ended.abort());
    return ended;
  };
  return {
    ...shop,
    world,
    clock,
    source,
    life,
    courierPorts: ports,
    add: (Name, rest = {}) =>
      shop.ok("POST", RECEIVERS_PATH, { Name, URL: `http://127.0.0.1:1/${Name}`, ...rest }),
    lead: () => {
      const ended = life();
      startNotifying(ports, source, ended.signal);
      return ended;
    },
    /** Returns the attempts of the next half minute. */
    attempts: async (problems = world.problems) => {
      const before = world.sent.length;
      world.problems = problems;
      await clock.advance(30_000);
      return world.sent.slice(before).map(({ name, news }) => `${name}: ${briefly(news)}`);
    },
  };
}

describe("the routes", () => {
  test.each([
    ["https://ntfy.sh/s3cret", "ntfy"],
    ["HTTPS://ntfy.example.com:8443/s3cret?auth=x\n", "ntfy"],
    ["https://hooks.slack.com/services/T0/B0/s3cret", "slack"],
    ["https://discord.com/api/webhooks/1/s3cret", "discord"],
    ["https://ptb.discordapp.com/api/webhooks/1/s3cret/slack", "slack"],
    ["https://s3cret.example.com/discord.com", "json"],
  ])("take %j for %s, and never show it", async (URL, Format) => {
    const { ok, ask } = await start();
    const added = await ok("POST", RECEIVERS_PATH, { URL });
    expect(added).toEqual({
      Name: Format === "json" ? "webhook" : Format,
      Format,
      ...(Format === "json" && { Secret: expect.stringMatching(/^whsec_[\w+/]{43}=$/) }),
    });
    const listed = await ask("GET", RECEIVERS_PATH);
    expect(listed.json).toMatchObject([{ Name: added.Name, Severity: "warning", Waiting: 0 }]);
    expect(listed.text).not.toMatch(/s3cret|whsec/);
  });

  test.each([
    [{ URL: "ntfy.sh/s3cret" }, "URL: expected https:// or http://"],
    [{ URL: "file:///s3cret" }, "URL: expected https:// or http://"],
    [{ URL: "http://a.test:99999/s3cret" }, "URL: its host or its port is not valid"],
    [{ URL: "http://a.test/s3cret\nhttp://b.test/" }, "URL: expected one URL"],
    [{ URL: "http://ada:s3cret%@a.test/" }, "URL: expected %25"],
    [{ URL: "https://ntfy.sh/s3cret/" }, "URL: expected that it ends with a topic"],
    [{ URL: "http://127.0.0.1:1/ops" }, "the receiver ops has this URL already"],
    [{ Name: "ops" }, 'Name: "ops": another receiver has this name'],
    [{ Name: "http://a.test/s3cret" }, "Name: (a URL): expected at most 64 letters"],
    [{ Format: "teams" }, 'Format: "teams": expected one of json, ntfy, slack, discord'],
    [{ CA: "junk" }, "CA: expected the receiver's root certificate"],
    [{ Heartbeat: true, Deploys: true }, "Deploys: a heartbeat gets no messages"],
    [{ Deploy: true }, '"Deploy": expected one of URL, Name'],
  ])("refuse %j", async (given, message) => {
    const { add, ask, index } = await start();
    await add("ops");
    const before = index();
    const { json } = await ask("POST", RECEIVERS_PATH, { URL: "https://a.test/s3cret", ...given });
    expect(json.message).toContain(message);
    expect(json.message).not.toContain("s3cret");
    expect(index()).toBe(before);
  });

  test("test a receiver, list the result, and remove it", async () => {
    const { add, ok } = await start();
    const { origin, requests } = await receiverForTest((to) => to.writeHead(403).end("no_token"));
    await add("ops", { URL: origin });
    const result = { Delivered: false, Result: "HTTP 403 Forbidden", Answer: "no_token" };
    expect(await ok("POST", `${RECEIVERS_PATH}/ops/test`)).toMatchObject(result);
    expect(JSON.parse(requests[0].body).type).toBe("cluster.test");
    expect(await ok("GET", RECEIVERS_PATH)).toMatchObject([{ LastFailure: result.Result }]);
    await ok("DELETE", `${RECEIVERS_PATH}/ops`);
    await expect(ok("POST", `${RECEIVERS_PATH}/ops/test`)).rejects.toThrow("no receiver is named");
  });
});

describe("the leader", () => {
  test("stores nothing without a receiver, or while nothing changes", async () => {
    const { lead, attempts, index, add } = await start();
    lead();
    const before = index();
    await attempts([web]);
    expect(index()).toBe(before);
    await add("ops");
    expect(await attempts()).toEqual(["ops: started web"]);
    const told = index();
    await attempts([{ ...web, cause: "It has crashed 9 times." }]);
    expect(index()).toBe(told);
  });

  test("sends a task's output, and warnings, only to receivers that want them", async () => {
    const { lead, attempts, add, world } = await start();
    await add("all", { Logs: true });
    await add("pager", { Severity: "critical" });
    lead();
    expect((await attempts([web, problem("db", { severity: "warning" })])).sort()).toEqual([
      "all: started web, started db",
      "pager: started web",
    ]);
    const evidence = world.sent.map(({ name, news }) => [name, news.started[0].evidence]);
    expect(Object.fromEntries(evidence)).toEqual({ all: web.evidence, pager: { exitCode: 3 } });
    expect(await attempts([{ ...web, severity: "warning" }])).toEqual(["all: ended db"]);
  });

  test("repeats only a message that was on its way in an election, with its id", async () => {
    const { lead, attempts, add, world } = await start();
    await add("ops");
    const first = lead();
    await attempts([web]);
    world.answer = () => new Promise(() => {});
    expect(await attempts([web, problem("db")])).toEqual(["ops: started db"]);
    first.abort();
    Object.assign(world, { answer: async () => DELIVERED, isSettled: false });
    lead();
    expect(await attempts([])).toEqual(["ops: started db"]);
    expect(world.sent[2]).toEqual(world.sent[1]);
    world.isSettled = true;
    expect(await attempts([web])).toEqual(["ops: ended db"]);
  });

  test("serves the other receivers while one hangs and one fails, and counts that", async () => {
    const { lead, attempts, add, world, store, courierPorts } = await start();
    for (const name of ["slow", "down", "good"]) await add(name);
    const down = { isDelivered: false, reason: "HTTP 502 Bad Gateway" };
    const answers = { slow: new Promise(() => {}), down, good: DELIVERED };
    world.answer = async (name) => answers[name];
    lead();
    const all = [...(await attempts([web])), ...(await attempts([]))];
    expect(all.filter((one) => !one.startsWith("down")).sort()).toEqual([
      "good: ended web",
      "good: started web",
      "slow: started web",
    ]);
    const views = { read: () => courierPorts.counts };
    const text = await renderFamilies(
      store.view((tx) => notifyMetrics().families(tx, true, 0, views)),
    );
    expect(text).toContain('skep_notifications_sent_total{receiver="good"} 2');
    expect(text).toContain('skep_notifications_failed_total{receiver="down"} 5');
    expect(text).toContain('skep_notifications_failed_attempts{receiver="down"} 5');
  });

  test("tells of each new deploy once if asked, without the values of variables", async () => {
    const { lead, attempts, add, world, deploy, update } = await start();
    await deploy({ Services: [app("web"), app("db")] });
    await add("ops", { Deploys: true });
    await add("quiet");
    const first = lead();
    expect(await attempts()).toEqual([]);
    await deploy({
      Services: [app("web", { Env: ["A=s3cret"] }), app("db", { User: "db", Image: "app:1" })],
    });
    await attempts();
    first.abort();
    await update("shop_db", () => app("db", { User: "db", Image: "app:2" }));
    lead();
    await attempts();
    expect(world.sent.map(({ news }) => news.deploys)).toMatchObject([
      [
        {
          stack: "shop",
          version: 2,
          by: "ada",
          changed: expect.arrayContaining(["shop_web: Env"]),
        },
      ],
      [{ service: "shop_db", version: 3, changed: ["Image app:1 → app:2"] }],
    ]);
  });
});

describe("a manager without a quorum", () => {
  const lost = problem("quorum-lost-7", { kind: "quorum", services: [] });
  const members = (...reachable) =>
    [1, 2, 3, 4, 5].map((raftId) => ({ raftId, reachable: reachable.includes(raftId) }));

  async function manager(given = {}) {
    const cluster = await start();
    await cluster.add("ops");
    const file = join(tempFolder(), "notifications.json");
    const status = { raftId: 2, leader: {}, members: members(2, 3), ...given };
    const consensus = { status: () => status, onStatus: () => ({ close: () => {} }) };
    const boot = async () => {
      const ended = cluster.life();
      const ports = { ...cluster.courierPorts, consensus, problems: cluster.source, file };
      await watchQuorum(ports, ended.signal);
      return ended;
    };
    const told = () => cluster.world.sent.map(({ news }) => briefly(news));
    /** The file is written in real time. */
    const until = (look, expected) =>
      expect.poll(() => cluster.clock.advance(5_000).then(look)).toEqual(expected);
    return { ...cluster, status, file, boot, told, until };
  }

  test("says so without a write to the store, and sends the end after its restart", async () => {
    const { boot, status, world, told, until, attempts, file, index, lead } = await manager();
    const [first, before] = [await boot(), index()];
    lead();
    status.leader = undefined;
    world.problems = [lost];
    await until(told, ["started quorum-lost-7"]);
    await until(() => readFileSync(file, "utf8").includes('"told"'), true);
    first.abort();
    await boot();
    expect(await attempts([])).toEqual([]);
    expect(await attempts([{ ...lost, id: "quorum-lost-8", title: "No leader" }])).toEqual([]);
    world.problems = [];
    status.leader = {};
    await until(told, ["started quorum-lost-7", "ended quorum-lost-7"]);
    expect(index()).toBe(before);
    expect(readFileSync(file, "utf8")).not.toContain("127.0.0.1");
  });

  test("leaves that to a manager with a lower id, as long as it reaches that one", async () => {
    const { boot, status, told, until, attempts, file } = await manager({ members: members(1, 2) });
    await boot();
    status.leader = undefined;
    expect([await attempts([lost]), existsSync(file)]).toEqual([[], false]);
    status.members = members(2);
    await until(told, ["started quorum-lost-7"]);
  });

  test("is like a leader that can't write, which speaks whatever its id", async () => {
    const leader = await manager({ role: "leader", members: members(1, 2, 3) });
    const { boot, source, attempts, told, until, index } = leader;
    const disk = problem("disk", { kind: "failing-disk", lostManagers: ["a"] });
    const before = index();
    source.isStalled = () => false;
    await boot();
    expect(await attempts([disk])).toEqual([]);
    source.isStalled = () => true;
    await until(told, ["started stall-disk"]);
    source.isStalled = () => false;
    await until(told, ["started stall-disk", "ended stall-disk"]);
    expect(index()).toBe(before);
  });

  test("gives the other managers time to boot", async () => {
    const { boot, world, clock, told, until, file } = await manager({ leader: undefined });
    await boot();
    world.problems = [lost];
    await clock.advance(START_GRACE_MS - 1_000);
    expect([told(), existsSync(file)]).toEqual([[], false]);
    await until(told, ["started quorum-lost-7"]);
  });

  test.each([
    ["is damaged", (file) => writeFileSync(file, '{"a": {"problems": 7}}')],
    ["can't be written", (file) => mkdirSync(join(file, "folder"), { recursive: true })],
  ])("says so although its file %s", async (_name, spoil) => {
    const { boot, world, told, until, file } = await manager();
    spoil(file);
    await boot();
    world.problems = [lost];
    await until(told, ["started quorum-lost-7"]);
  });
});

describe("a heartbeat", () => {
  async function startBeating() {
    const cluster = await start();
    const { world, clock, courierPorts, life } = cluster;
    const begunMs = clock.now();
    const seconds: number[] = [];
    const ping = () => {
      seconds.push(Math.round((clock.now() - begunMs) / 1_000));
      return world.answer("beat");
    };
    const beat = (store = cluster.store) => {
      const ended = life();
      startHeartbeats({ ...courierPorts, store, ping }, ended.signal);
      return ended;
    };
    await cluster.add("beat", { Heartbeat: true });
    return { ...cluster, seconds, beat };
  }

  test("is called each minute, also across an election, and gets no message", async () => {
    const { beat, lead, attempts, clock, seconds } = await startBeating();
    const first = beat();
    lead();
    expect(await attempts([web])).toEqual([]);
    first.abort();
    beat();
    await clock.advance(100_000);
    expect(seconds).toEqual([0, 60, 120]);
  });

  test("is not called by a leader whose writes hang", async () => {
    const { beat, store, clock, seconds } = await startBeating();
    const hanging = new Proxy(store, {
      get: (real, name) =>
        name === "update" ? () => new Promise(() => {}) : real[name].bind(real),
    });
    beat(hanging);
    await clock.advance(300_000);
    expect(seconds).toEqual([]);
  });

  test("counts its failures in a row, and keeps its rhythm", async () => {
    const { beat, store, world, clock, seconds, ok } = await startBeating();
    const failures = () => store.view((tx) => [...tx.all("receiver")][0].outbox.failures);
    world.answer = async () => ({ isDelivered: false, reason: "HTTP 404 Not Found" });
    beat();
    await clock.advance(70_000);
    expect(failures()).toBe(2);
    expect(await ok("GET", RECEIVERS_PATH)).toMatchObject([
      { Format: "heartbeat", LastFailure: "HTTP 404 Not Found" },
    ]);
    world.answer = async () => DELIVERED;
    await clock.advance(60_000);
    expect([failures(), seconds]).toEqual([0, [0, 60, 120]]);
  });

  test("is tested with a GET of its URL", async () => {
    const { ok } = await start();
    const { origin, requests } = await receiverForTest();
    const URL = `${origin}/api/push/abc?status=up&msg=OK&ping=`;
    const added = await ok("POST", RECEIVERS_PATH, { URL, Heartbeat: true });
    expect(added).toEqual({ Name: "heartbeat", Format: "heartbeat" });
    expect(await ok("POST", `${RECEIVERS_PATH}/heartbeat/test`)).toMatchObject({ Delivered: true });
    expect(requests).toMatchObject([
      { method: "GET", url: "/api/push/abc?status=up&msg=OK&ping=", body: "" },
    ]);
  });
});
