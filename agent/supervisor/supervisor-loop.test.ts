import { expect, test } from "vitest";
import { backoffMs } from "../../shared/util/backoff.ts";
import { HandClock, settle } from "../../test/lib/hand-clock.ts";
import { type Child, type ChildEvents, Supervisor } from "./supervisor-loop.ts";

const GRACE_MS = 10_000;

class FakeChild implements Child {
  readonly events: ChildEvents<string>;
  readonly heard: string[] = [];

  constructor(events: ChildEvents<string>) {
    this.events = events;
  }

  askToStop(): void {
    this.heard.push("stop");
  }

  kill(): void {
    this.heard.push("kill");
  }
}

/** Supervises children that do only what the test says. The exit "done" is no crash. */
class Bench {
  readonly clock = new HandClock();
  readonly children: FakeChild[] = [];
  readonly exits: [exit: string, delayMs: number | undefined][] = [];
  readonly supervisor = new Supervisor<FakeChild, string>({
    clock: this.clock,
    restartDelayMs: (crashes, exit) =>
      exit === "done" ? undefined : backoffMs({ firstMs: 100, mostMs: 400 }, crashes),
    onExit: (exit, delayMs) => this.exits.push([exit, delayMs]),
  });
  canLaunch = true;

  readonly launch = (events: ChildEvents<string>): FakeChild => {
    if (!this.canLaunch) throw new Error("no thread left");
    const child = new FakeChild(events);
    this.children.push(child);
    return child;
  };

  keep(): this {
    this.supervisor.keep(this.launch, String);
    return this;
  }

  get last(): FakeChild {
    const child = this.children.at(-1);
    if (child === undefined) throw new Error("no child was launched");
    return child;
  }

  /** Crashes the child, and waits until the next one has started. */
  async crash(): Promise<void> {
    this.last.events.exited("crashed");
    await this.clock.advance(this.supervisor.restartAt - this.clock.now());
  }

  get delays(): readonly (number | undefined)[] {
    return this.exits.map(([, delayMs]) => delayMs);
  }
}

test("a child is up once it says that it is ready", () => {
  const { supervisor, last } = new Bench().keep();
  expect(supervisor.phase).toBe("starting");
  last.events.ready();
  expect(supervisor.phase).toBe("up");
  expect(supervisor.child).toBe(last);
});

test("starts a crashed child again after its pause, and no sooner", async () => {
  const { supervisor, clock, children, last } = new Bench().keep();
  last.events.exited("crashed");
  await clock.advance(99);
  expect([supervisor.phase, supervisor.child, children.length]).toEqual(["resting", undefined, 1]);
  await clock.advance(1);
  expect([supervisor.phase, children.length]).toEqual(["starting", 2]);
});

test("counts crashes in a row, and counts anew after a child has run for a minute", async () => {
  const bench = new Bench().keep();
  for (let crash = 0; crash < 4; crash++) await bench.crash();
  await bench.clock.advance(59_999);
  await bench.crash();
  await bench.clock.advance(60_000);
  await bench.crash();
  await bench.crash();
  expect(bench.delays).toEqual([100, 200, 400, 400, 400, 100, 200]);
});

test("counts an error and the exit that follows it as one crash", async () => {
  const { clock, children, exits, last } = new Bench().keep();
  last.events.exited("error");
  last.events.exited("crashed");
  await clock.advance(1_000);
  expect(exits).toEqual([["error", 100]]);
  expect(children).toHaveLength(2);
});

test("does not restart a child that has ended for good", async () => {
  const { supervisor, clock, children, last } = new Bench().keep();
  last.events.exited("done");
  await clock.advance(60_000);
  expect([supervisor.phase, children.length]).toEqual(["absent", 1]);
});

test("throws if the first launch fails, and treats a later failure as a crash", async () => {
  const bench = new Bench();
  bench.canLaunch = false;
  expect(() => bench.keep()).toThrow("no thread left");
  expect(bench.supervisor.phase).toBe("absent");
  bench.canLaunch = true;
  bench.keep().canLaunch = false;
  await bench.crash();
  expect(bench.exits.at(-1)).toEqual(["Error: no thread left", 200]);
  bench.canLaunch = true;
  await bench.clock.advance(200);
  expect(bench.children).toHaveLength(2);
});

test("leaves the restart to a caller that starts the child once, but counts its crashes", async () => {
  const bench = new Bench();
  const { supervisor, clock } = bench;
  supervisor.start(bench.launch).events.exited("crashed");
  expect(supervisor.restartAt).toBe(clock.now() + 100);
  await clock.advance(60_000);
  expect([supervisor.phase, bench.children.length]).toEqual(["resting", 1]);
  supervisor.start(bench.launch).events.exited("crashed");
  expect(bench.delays).toEqual([100, 200]);
});

test("does not kill or restart a child that stops when it is asked to", async () => {
  const { supervisor, clock, children, exits, last } = new Bench().keep();
  const stopped = supervisor.stop(GRACE_MS);
  last.events.ready();
  expect(supervisor.phase).toBe("stopping");
  last.events.exited("terminated");
  await stopped;
  await clock.advance(2 * GRACE_MS);
  expect([supervisor.phase, children.length, last.heard]).toEqual(["absent", 1, ["stop"]]);
  expect(exits).toEqual([["terminated", undefined]]);
});

test("kills a child after its grace period, and waits for its exit", async () => {
  const { supervisor, clock, last } = new Bench().keep();
  let isStopped = false;
  void supervisor.stop(GRACE_MS).then(() => {
    isStopped = true;
  });
  await clock.advance(GRACE_MS - 1);
  expect(last.heard).toEqual(["stop"]);
  await clock.advance(1);
  expect([last.heard, isStopped]).toEqual([["stop", "kill"], false]);
  last.events.exited("killed");
  await settle();
  expect(isStopped).toBe(true);
});

test("a stop cancels the restart of a resting child", async () => {
  const { supervisor, clock, children, last } = new Bench().keep();
  last.events.exited("crashed");
  await supervisor.stop(GRACE_MS);
  await clock.advance(60_000);
  expect([supervisor.phase, children.length]).toEqual(["absent", 1]);
});

test("a child that is still stopping does not disturb the next one", async () => {
  const bench = new Bench().keep();
  const { supervisor, clock, last: old } = bench;
  const stopped = supervisor.stop(GRACE_MS);
  const next = bench.keep().last;
  old.events.ready();
  await clock.advance(GRACE_MS);
  old.events.exited("killed");
  await stopped;
  expect([old.heard, next.heard, bench.exits]).toEqual([["stop", "kill"], [], []]);
  expect(supervisor.phase).toBe("starting");
  expect(supervisor.child).toBe(next);
});

test("a released child keeps running, and is not replaced when it exits", async () => {
  const { supervisor, clock, children, exits, last } = new Bench().keep();
  expect(supervisor.release()).toBe(last);
  last.events.exited("crashed");
  await clock.advance(60_000);
  expect([supervisor.phase, children.length, last.heard, exits]).toEqual(["absent", 1, [], []]);
});
