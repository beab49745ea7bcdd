import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { TaskStatus } from "../../shared/domain/objects.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import { seededRng } from "../../shared/util/rng.ts";
import { ManagerChoice } from "./next-manager.ts";
import { StatusReporter } from "./status-reporter.ts";

const status = (timestampMs: number): TaskStatus => ({
  state: "running",
  timestampMs,
  message: "",
});
const id = (name: string): TaskId => name as TaskId;

describe("choosing a manager", () => {
  const managers = ["a:1", "b:1", "c:1"];

  test("tries each manager immediately, then backs off up to 2 s", () => {
    const choice = new ManagerChoice(managers, seededRng(1));
    const attempts = Array.from({ length: 40 }, () => {
      const attempt = choice.next();
      choice.failed();
      return attempt;
    });
    expect(new Set(attempts.slice(0, 3).map((one) => one?.addr))).toEqual(new Set(managers));
    expect(attempts[0]?.delayMs).toBe(0);
    for (const one of attempts.slice(1, 3)) expect(one?.delayMs).toBeLessThanOrEqual(20);
    for (const one of attempts.slice(3, 6)) expect(one?.delayMs).toBeGreaterThanOrEqual(50);
    for (const one of attempts.slice(30)) {
      expect(one?.delayMs).toBeGreaterThanOrEqual(1_000);
      expect(one?.delayMs).toBeLessThanOrEqual(2_000);
    }
  });

  test.each([0, 3])("follows redirects at once, but slows down in a loop: %i failures", (count) => {
    const choice = new ManagerChoice(managers, seededRng(1));
    for (let i = 0; i < count; i++) choice.failed();
    const delays = Array.from({ length: 5 }, () => {
      choice.redirected("x:1");
      const attempt = choice.next();
      expect(attempt?.addr).toBe("x:1");
      return attempt?.delayMs ?? -1;
    });
    expect(delays.slice(0, 3)).toEqual([0, 0, 0]);
    for (const delay of delays.slice(3)) expect(delay).toBeGreaterThan(0);
  });

  test("tries the next manager after a redirect without a leader", () => {
    const choice = new ManagerChoice(managers, seededRng(1));
    const first = choice.next();
    choice.redirected(undefined);
    expect(choice.next()?.addr).not.toBe(first?.addr);
  });

  test.each([[["b:1", "a:1", "c:1"]], [["a:1", "b:1", "c:1"]], [["b:1", "a:1", "b:1", "c:1"]]])(
    "tries the manager of its join last, once it has learned of %j",
    (learned) => {
      const choice = new ManagerChoice(["a:1"], seededRng(1));
      choice.next();
      choice.know(learned);
      const [first, second, third] = [1, 2, 3].map(() => choice.next()?.addr);
      expect([[first, second].sort(), third]).toEqual([["b:1", "c:1"], "a:1"]);
    },
  );

  test("resets the backoff after a long session", () => {
    const choice = new ManagerChoice(managers, seededRng(1));
    for (let i = 0; i < 20; i++) choice.failed();
    choice.lasted();
    choice.failed();
    expect(choice.next()?.delayMs).toBeLessThanOrEqual(20);
  });

  test("returns nothing without managers", () => {
    expect(new ManagerChoice([], seededRng(1)).next()).toBeUndefined();
  });
});

describe("the status reporter", () => {
  test("sends one batch at a time, and merges newer updates", () => {
    const reporter = new StatusReporter();
    reporter.note(id("a"), status(1));
    expect(reporter.next()).toEqual({ seq: 1, updates: [["a", status(1), []]] });
    reporter.note(id("a"), status(2));
    reporter.note(id("b"), status(3));
    reporter.note(id("a"), status(4));
    expect(reporter.next()).toBeUndefined();
    reporter.acknowledge(1);
    const updates = [
      ["a", status(4), []],
      ["b", status(3), []],
    ];
    expect(reporter.next()).toEqual({ seq: 2, updates });
  });

  test("lets progress wait, and sends it along with the next result", () => {
    const reporter = new StatusReporter();
    expect(reporter.delayMs).toBeUndefined();
    reporter.note(id("a"), { ...status(1), state: "starting" });
    expect(reporter.delayMs).toBeGreaterThan(0);
    reporter.note(id("b"), { ...status(2), state: "rejected" });
    expect(reporter.delayMs).toBe(0);
    expect(reporter.next()?.updates).toHaveLength(2);
    reporter.note(id("c"), { ...status(3), state: "preparing" });
    expect(reporter.delayMs).toBeUndefined();
    reporter.acknowledge(1);
    expect(reporter.delayMs).toBeGreaterThan(0);
  });

  test("lets a result wait if it is told so, until a result comes that may not", () => {
    const reporter = new StatusReporter();
    reporter.note(id("a"), status(1), false);
    expect(reporter.delayMs).toBeGreaterThan(0);
    reporter.note(id("b"), status(2));
    expect(reporter.delayMs).toBe(0);
    expect(reporter.next()?.updates).toHaveLength(2);
  });

  test("keeps the time of each skipped state, once", () => {
    const reporter = new StatusReporter();
    const [preparing, ready] = [
      { ...status(1), state: "preparing" },
      { ...status(5), state: "ready" },
    ] as const;
    for (const one of [preparing, preparing, ready, status(9)]) reporter.note(id("a"), one);
    reporter.next();
    reporter.reconnect();
    reporter.catchUp(
      [[id("a"), status(9)]],
      [{ id: id("a"), status: { ...status(1), message: "old" } }],
    );
    expect(reporter.next()?.updates).toEqual([["a", status(9), [preparing, ready]]]);
  });

  test("sends a new leader only the statuses that it lacks", () => {
    const reporter = new StatusReporter();
    const current = ["known", "behind", "removed"].map((name) => [id(name), status(9)] as const);
    reporter.catchUp(current, [
      { id: id("known"), status: { ...status(9), timestampMs: 1 } },
      { id: id("behind"), status: { ...status(9), state: "assigned" } },
    ]);
    expect(reporter.next()?.updates.map(([task]) => task)).toEqual(["behind"]);
  });

  test("ignores an acknowledgement from an earlier session", () => {
    const reporter = new StatusReporter();
    reporter.note(id("a"), status(1));
    reporter.next();
    reporter.reconnect();
    expect(reporter.next()).toMatchObject({ seq: 2 });
    reporter.acknowledge(1);
    expect(reporter.next()).toBeUndefined();
  });

  test("delivers every task's newest status despite lost messages", async () => {
    const event = fc.oneof(
      fc.record({ kind: fc.constant("note" as const), task: fc.constantFrom("a", "b", "c") }),
      fc.record({ kind: fc.constantFrom("send" as const, "deliver" as const, "break" as const) }),
    );
    await fc.assert(
      fc.property(fc.array(event, { maxLength: 60 }), (events) => {
        const reporter = new StatusReporter();
        const newest = new Map<string, number>();
        const manager = new Map<string, number>();
        let wire: ReturnType<StatusReporter["next"]>;
        const deliver = (): void => {
          for (const [task, { timestampMs }] of wire?.updates ?? []) manager.set(task, timestampMs);
          if (wire !== undefined) reporter.acknowledge(wire.seq);
          wire = undefined;
        };
        events.forEach((one, time) => {
          if (one.kind === "note") {
            newest.set(one.task, time);
            reporter.note(id(one.task), status(time));
          } else if (one.kind === "send") wire ??= reporter.next();
          else if (one.kind === "deliver") deliver();
          else {
            wire = undefined;
            reporter.reconnect();
          }
        });
        deliver();
        for (wire = reporter.next(); wire !== undefined; wire = reporter.next()) deliver();
        expect(manager).toEqual(newest);
      }),
    );
  });
});
