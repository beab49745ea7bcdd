import { describe, expect, test } from "vitest";
import {
  type Attempt,
  BURST,
  compose,
  emptyOutbox,
  INTERVAL_MS,
  MESSAGE_LIFE_MS,
  observe,
  settle,
  waitingOf,
} from "./outbox.ts";
import { briefly, problem } from "./testing.ts";
import { MAX_TRACKED } from "./tracking.ts";

const DOWN: Attempt = { isDelivered: false, reason: "the connection was refused" };

/** Looks once a second, as the courier does. */
function courier(given = {}) {
  const world = {
    now: 1_000_000,
    outbox: emptyOutbox(0),
    answer: { isDelivered: true } as Attempt,
    attempts: [],
    delivered: [],
    /** Returns the messages that were delivered meanwhile. */
    run(seconds: number, problems = [], deploys = []) {
      const before = world.delivered.length;
      for (let second = 0; second < seconds; second++) {
        const now = world.now;
        const list = second === 0 ? deploys : [];
        const situation = { cluster: "prod", problems, deploys: { index: now, list }, ...given };
        world.outbox = compose(observe(world.outbox, situation, now), situation, `m${now}`, now);
        const { pending, retryMs } = world.outbox;
        if (pending !== undefined && retryMs <= now) {
          world.attempts.push({ id: pending.id, at: now });
          if (world.answer.isDelivered) world.delivered.push(pending.news);
          world.outbox = settle(world.outbox, pending.id, world.answer, now);
        }
        world.now += 1_000;
      }
      return world.delivered.slice(before).map(briefly);
    },
  };
  return world;
}

const [web, db] = [problem("web"), problem("db")];

describe("a receiver that answers", () => {
  test("gets one message at a problem's start, and one at its end", () => {
    const { run, delivered } = courier();
    expect(run(600, [web])).toEqual(["started web"]);
    expect(run(600)).toEqual(["ended web"]);
    expect(delivered.map(({ open }) => open)).toEqual([1, 0]);
    expect(delivered[1].ended[0]).toMatchObject({ title: web.title, endedMs: 1_600_000, times: 1 });
  });

  test("gets what happens together in one message", () => {
    const { run } = courier();
    expect([...run(2, [web]), ...run(60, [web, db])]).toEqual(["started web, started db"]);
    expect([...run(2, [web]), ...run(60)]).toEqual(["ended web, ended db"]);
  });

  test("hears of a problem that ended before its start was sent", () => {
    const { run } = courier();
    expect([...run(1, [web]), ...run(60)]).toEqual(["passed web"]);
  });

  test("hears once that a warning has become critical, and not of other changes", () => {
    const { run } = courier();
    const warning = problem("web", { severity: "warning" });
    expect(run(60, [warning])).toEqual(["started web"]);
    expect(run(60, [{ ...warning, cause: "Another one." }])).toEqual([]);
    expect(run(60, [web])).toEqual(["worsened web"]);
    expect([...run(60, [warning]), ...run(60, [web])]).toEqual([]);
  });

  test("hears that a problem has spread to other services, a minute later and in one message", () => {
    const { run, delivered } = courier();
    const of = (...names) => [
      problem("web", { title: names.join(), services: names.map((id) => ({ id })) }),
    ];
    run(60, of("web"));
    expect([...run(30, of("web", "db")), ...run(20, of("web", "db", "api"))]).toEqual([]);
    expect(run(600, of("web", "db", "api"))).toEqual(["worsened web"]);
    expect([...run(90, of("web")), ...run(90, of("web", "db"))]).toEqual([]);
    run(60);
    expect(delivered.at(-1).ended[0].title).toBe("web,db,api");
  });

  test("hears nothing of a lost node's further services, and of its end whatever follows", () => {
    const { run } = courier();
    const node = problem("n1", {
      kind: "lost-node",
      nodes: [{ id: "n1" }],
      services: web.services,
    });
    run(60, [node]);
    expect(run(600, [{ ...node, services: [...web.services, ...db.services] }])).toEqual([]);
    expect(run(60, [web])).toEqual(["started web, ended n1"]);
  });

  test("hears of no end while another problem has taken the place of the first", () => {
    const { run } = courier();
    const missing = problem("missing", { kind: "missing-replicas", services: web.services });
    run(60, [missing]);
    expect(run(600, [web])).toEqual(["started web"]);
    expect(run(60)).toEqual(["ended missing, ended web"]);
  });

  test("gets a few messages about a problem that flaps for an hour, and the count at the end", () => {
    const { run, delivered } = courier();
    for (let at = 0; at < 60; at++) {
      run(30, [problem(`web@${at}`)]);
      run(30);
    }
    run(3_600);
    expect(delivered.map(briefly)).toEqual(
      [0, 1, 2].flatMap((at) => [`started web@${at}`, `ended web@${at}`]),
    );
    expect(delivered.at(-1).ended[0].times).toBe(58);
  });

  test("gets a burst of messages at once, and then one a minute with all that waited", () => {
    const { run, delivered } = courier();
    const all = [];
    for (let at = 0; at < 120; at++) {
      all.push(problem(`p${at}`));
      run(5, all);
    }
    expect(delivered.length).toBe(BURST + Math.floor((600_000 - 4_000) / INTERVAL_MS));
    run(60, all);
    expect(delivered.flatMap(({ started }) => started)).toEqual(all);
  });

  test("gets the critical ones of too many problems first, and is told how many there are", () => {
    const world = courier();
    const many = Array.from({ length: 2_000 }, (_, at) =>
      problem(`p${at}`, { severity: "warning" }),
    );
    world.run(1, many.slice(0, 100));
    world.run(3, [web, ...many]);
    expect(world.delivered[0]).toMatchObject({ open: 2_001, started: { 0: web, length: 50 } });
    expect(world.outbox.problems.length).toBe(MAX_TRACKED);
  });
});

describe("a receiver that fails", () => {
  const pauses = ({ attempts }) =>
    attempts.slice(1).map(({ at }, index) => (at - attempts[index].at) / 1_000);

  test.each([
    ["is down", DOWN, [2, 4, 8, 16, 32, 64, 128, 256, 300, 300]],
    ["refuses", { ...DOWN, isRefused: true }, [30, 60, 120, 240, 480, 900, 900]],
    ["asks for a pause", { ...DOWN, retryAfterMs: 90_000 }, [90, 90, 90]],
  ])("gets the same message again after a pause if it %s", (_name, answer, expected) => {
    const world = courier();
    world.answer = answer;
    world.run(3_000, [web]);
    expect(pauses(world).slice(0, expected.length)).toEqual(expected);
    expect(new Set(world.attempts.map(({ id }) => id)).size).toBe(1);
  });

  test("is tried again after an hour, however long a pause it asks for", () => {
    const world = courier();
    world.answer = { ...DOWN, retryAfterMs: Number.POSITIVE_INFINITY };
    world.run(4_000, [web]);
    expect(pauses(world)).toEqual([3_600]);
  });

  test("gets the waiting message, and then one with what it has missed", () => {
    const world = courier();
    world.answer = DOWN;
    world.run(60, [web]);
    world.run(60, [db]);
    world.run(60, [problem("cache")]);
    world.answer = { isDelivered: true };
    expect(world.run(600, [problem("cache")])).toEqual([
      "started web",
      "started cache, ended web, passed db",
    ]);
    expect(waitingOf(world.outbox)).toBe(0);
  });

  test("gets no start that is more than an hour out of date", () => {
    const world = courier();
    world.answer = DOWN;
    world.run(60, [web]);
    world.run(MESSAGE_LIFE_MS / 1_000 + 600);
    world.answer = { isDelivered: true };
    expect(world.run(600)).toEqual(["passed web"]);
  });

  test("gets a count of the deploys and problems for which there was no room", () => {
    const world = courier();
    world.answer = DOWN;
    const deploy = (version) => ({ service: "web", version, atMs: world.now, changed: [] });
    for (let round = 0; round < 7; round++) {
      const numbers = Array.from({ length: 100 }, (_, at) => round * 100 + at);
      world.run(
        1,
        numbers.map((at) => problem(`p${at}`)),
        numbers.map(deploy),
      );
    }
    world.answer = { isDelivered: true };
    world.run(60);
    const counts = world.delivered.map(
      (told) => told.started.length + told.passed.length + told.deploys.length + told.omitted,
    );
    expect(counts.reduce((sum, count) => sum + count)).toBe(1_400);
  });
});

test("nothing waits for the clock of an earlier leader that was a day ahead", () => {
  const world = courier();
  world.now += 86_400_000;
  world.run(60, [web]);
  world.run(1, [db]);
  world.now -= 86_400_000;
  expect(world.run(120, [db])).toEqual(["started db, ended web"]);
});

describe("an outage within a lasting problem", () => {
  const lost = (...outages) =>
    problem("b", { kind: "lost-node", impact: { summary: "db", outlook: "", outages } });

  test("is told once when it ends, and once when another begins", () => {
    const world = courier();
    const down = { service: "db", startedMs: world.now };
    expect(world.run(20, [lost(down)])).toEqual(["started b"]);
    const back = { ...down, endedMs: world.now };
    expect(world.run(100, [lost(back)])).toEqual(["improved b"]);
    const web = { service: "web", startedMs: world.now };
    expect(world.run(100, [lost(back, web)])).toEqual(["worsened b"]);
    expect(world.run(20)).toEqual(["ended b"]);
  });

  test("needs no message of its own if it ends before the first one", () => {
    const world = courier();
    const down = { service: "db", startedMs: world.now };
    world.run(2, [lost(down)]);
    expect(world.run(100, [lost({ ...down, endedMs: world.now })])).toEqual(["started b"]);
  });
});
