import { describe, expect, test } from "vitest";
import type { NodeId } from "../../shared/util/ids.ts";
import {
  HEARTBEAT_FAILURE,
  Liveness,
  RunningTime,
  type Sweep,
  UNKNOWN_FAILURE,
} from "./liveness.ts";
import { timingOf } from "./timing.ts";

const ids = (count: number): NodeId[] => Array.from({ length: count }, (_, i) => `n${i}` as NodeId);
const [n0, n1] = ids(2) as [NodeId, NodeId];

function live(count: number): Liveness {
  const liveness = new Liveness(timingOf(undefined, count));
  for (const id of ids(count)) liveness.connect(id, `s-${id}`, 0);
  return liveness;
}

/** Returns which nodes went down, and when. */
function run(liveness: Liveness, from: number, to: number, beating: readonly NodeId[]) {
  const down: [NodeId, number][] = [];
  const brakes: Sweep["brake"][] = [];
  for (let at = from; at <= to; at += 250) {
    if (at % 1_000 === 0) for (const id of beating) liveness.heard(id, `s-${id}`, at);
    const swept = liveness.sweep(at);
    for (const { nodeId } of swept.down) down.push([nodeId, at]);
    if (swept.brake !== undefined) brakes.push(swept.brake);
  }
  return { down, brakes };
}

describe("after a long pause of the leader", () => {
  test("a node whose agent gave up meanwhile has 6 s to come back", () => {
    const liveness = live(3);
    liveness.disconnect(n0, "s-n0", 0);
    liveness.disconnect(n1, "s-n1", 0);
    const beating = ids(3).slice(1);
    run(liveness, 0, 2_500, beating);
    liveness.resume(2_500);
    expect(run(liveness, 2_750, 8_000, beating).down).toEqual([]);
    liveness.connect(n1, "s-n1", 8_000);
    expect(run(liveness, 8_250, 20_000, beating).down).toEqual([[n0, 8_500]]);
  });

  test("further pauses hide a dead node for at most a minute", () => {
    const liveness = live(3);
    const down = [];
    for (let at = 0; at < 100_000; at += 2_000) {
      liveness.resume(at);
      down.push(...run(liveness, at, at + 1_750, ids(3).slice(1)).down);
    }
    expect(down).toEqual([[n0, 63_000]]);
  });
});

describe("with default settings a node is down", () => {
  test("3 s after its last heartbeat", () => {
    const { down } = run(live(3), 0, 10_000, ids(3).slice(1));
    expect(down).toEqual([[n0, 3_000]]);
  });

  test("3 s after its stream broke", () => {
    const liveness = live(3);
    liveness.disconnect(n0, "s-n0", 100);
    const { down } = run(liveness, 250, 10_000, ids(3).slice(1));
    expect(down).toEqual([[n0, 3_250]]);
  });

  test("3 s after its stream broke, also among 10,000 nodes", () => {
    const liveness = live(10_000);
    liveness.disconnect(n0, "s-n0", 100);
    const { down } = run(liveness, 250, 5_000, ids(10_000).slice(1));
    expect(down).toEqual([[n0, 3_250]]);
  });

  test("6 s after a leader change, and unknown after 1 s", () => {
    const liveness = new Liveness(timingOf(undefined, 2));
    liveness.lead([n0, n1], 0);
    liveness.connect(n1, "s-n1", 300);
    expect(liveness.sweep(900).unknown).toEqual([]);
    expect(liveness.sweep(1_000).unknown).toEqual([n0]);
    liveness.heard(n1, "s-n1", 5_000);
    expect(liveness.sweep(5_999).down).toEqual([]);
    expect(liveness.sweep(6_000).down).toEqual([{ nodeId: n0, ...UNKNOWN_FAILURE }]);
  });
});

describe("a node stays up", () => {
  test("when it reconnects within the grace period of a broken stream", () => {
    const liveness = live(3);
    liveness.disconnect(n0, "s-n0", 0);
    liveness.connect(n0, "s2", 2_900);
    liveness.heard(n0, "s2", 4_000);
    expect(liveness.sweep(5_000).down.map(({ nodeId }) => nodeId)).not.toContain(n0);
  });

  test("when it is one of 200 among 10,000 whose streams broke, and all are back after 6 s", () => {
    const liveness = live(10_000);
    const [broken, others] = [ids(200), ids(10_000).slice(200)];
    for (const id of broken) liveness.disconnect(id, `s-${id}`, 100);
    expect(run(liveness, 250, 6_000, others).down).toEqual([]);
  });

  test("when its old session closes late", () => {
    const liveness = live(1);
    liveness.connect(n0, "s2", 100);
    liveness.disconnect(n0, "s-n0", 200);
    expect(liveness.sweep(2_900).down).toEqual([]);
  });

  test("for longer when its agent reports that it hung", () => {
    const liveness = live(1);
    liveness.paused(n0, "s-n0", 2_000);
    expect(liveness.sweep(4_999).down).toEqual([]);
    expect(liveness.sweep(5_000).down).toEqual([{ nodeId: n0, ...HEARTBEAT_FAILURE }]);
  });

  test("when the manager process itself was suspended", () => {
    const time = new RunningTime(0, 500);
    const liveness = live(1);
    for (let now = 0; now <= 2_000; now += 250) liveness.sweep(time.at(now));
    expect(liveness.sweep(time.at(62_000)).down).toEqual([]);
    expect(liveness.sweep(time.at(62_250)).down).toEqual([]);
    expect(liveness.sweep(time.at(62_500)).down).toHaveLength(1);
  });

  test("when the wall clock jumps back or ahead", () => {
    const time = new RunningTime(10_000, 500);
    expect(time.at(10_250)).toBe(10_250);
    expect(time.at(4_000)).toBe(10_250);
    expect(time.at(4_250)).toBe(10_500);
    expect(time.at(3_600_000)).toBe(11_000);
  });
});

describe("the brake on mass failures", () => {
  test("lets a minority go down without delay", () => {
    const { down, brakes } = run(live(10), 0, 4_000, ids(10).slice(5));
    expect(down.map(([, at]) => at)).toEqual([3_000, 3_000, 3_000, 3_000, 3_000]);
    expect(brakes).toEqual([]);
  });

  test("marks the missing nodes down 3 s after the others are back", () => {
    const liveness = live(10);
    expect(run(liveness, 0, 4_000, []).down).toEqual([]);
    const after = run(liveness, 4_250, 9_000, ids(10).slice(1));
    expect(after.brakes).toEqual(["released"]);
    expect(after.down).toEqual([[n0, 8_000]]);
  });

  test("keeps the nodes that are heard again a little later than most", () => {
    const liveness = live(10);
    run(liveness, 0, 4_000, []);
    expect(run(liveness, 4_250, 6_000, ids(6)).down).toEqual([]);
    expect(run(liveness, 6_250, 20_000, ids(10)).down).toEqual([]);
  });

  test.each([
    [100, 3_000],
    [400, 14_000],
  ])("%i silent nodes of 1,000 are down after %i ms", (silent, afterMs) => {
    const { down } = run(live(1_000), 0, 20_000, ids(1_000).slice(silent));
    expect(down.map(([, at]) => at)).toEqual(ids(silent).map(() => afterMs));
  });

  test("delays the failure of most nodes by 6 s", () => {
    const { down, brakes } = run(live(10), 0, 20_000, ids(10).slice(7));
    expect(brakes[0]).toBe("engaged");
    expect(brakes).toContain("gave-up");
    expect(down.map(([, at]) => at)).toEqual(Array.from({ length: 7 }, () => 9_000));
  });

  test("engages although the nodes fell silent at different times", () => {
    const liveness = live(12);
    ids(12).forEach((id, i) => {
      liveness.heard(id, `s-${id}`, (i % 4) * 250);
    });
    const { down } = run(liveness, 1_000, 6_000, []);
    expect(down).toEqual([]);
  });

  test("does not apply to most of a few nodes", () => {
    const { down } = run(live(5), 0, 4_000, [n0]);
    expect(down).toHaveLength(4);
  });

  test("engages when every stream breaks because the leader's network failed", () => {
    const liveness = live(10);
    for (const id of ids(10)) liveness.disconnect(id, `s-${id}`, 0);
    expect(run(liveness, 250, 4_000, []).down).toEqual([]);
  });
});

describe("a leader that hears no other node", () => {
  function leading(count: number): Liveness {
    const liveness = new Liveness(timingOf(undefined, count), n0);
    for (const id of ids(count)) liveness.connect(id, `s-${id}`, 0);
    return liveness;
  }

  test.each([2, 3, 10])("waits 15 s more, among %i nodes", (count) => {
    const { down } = run(leading(count), 0, 30_000, [n0]);
    expect(down).toEqual(
      ids(count)
        .slice(1)
        .map((id) => [id, 18_000]),
    );
  });

  test("keeps all that are back within that time, also one after the other", () => {
    const liveness = leading(3);
    expect(run(liveness, 0, 15_750, [n0]).down).toEqual([]);
    expect(run(liveness, 16_000, 17_750, ids(2)).down).toEqual([]);
    expect(run(liveness, 18_000, 30_000, ids(3)).down).toEqual([]);
  });

  test("does not wait while it hears one", () => {
    expect(run(leading(3), 0, 30_000, ids(2)).down).toEqual([["n2", 3_000]]);
  });
});

describe("when all nodes come to a new leader", () => {
  /** Connects `arriving(second)` each second. Returns which nodes went down, and when. */
  function lead(count: number, arriving: (second: number) => readonly NodeId[]) {
    const liveness = new Liveness(timingOf(undefined, count));
    liveness.lead(ids(count), 0);
    return Array.from({ length: 40 }).flatMap((_, second) => {
      const at = 1_000 * second;
      for (const id of arriving(second)) liveness.connect(id, `s-${id}`, at);
      return run(liveness, at, at + 750, ids(count)).down;
    });
  }

  test("none goes down while it waits for its turn; a dead one half that time later", () => {
    const alive = ids(1_000).slice(1);
    const down = lead(1_000, (second) => alive.slice(50 * second, 50 * (second + 1)));
    expect(down).toEqual([[n0, 28_500]]);
  });

  test("the missing ones are unknown only once the others have stopped coming", () => {
    const liveness = new Liveness(timingOf(undefined, 10));
    liveness.lead(ids(10), 0);
    const unknown = Array.from({ length: 30 }).flatMap((_, step) => {
      const at = 500 * step;
      if (step > 0 && step < 10) liveness.connect(`n${step}` as NodeId, "session", at);
      return liveness.sweep(at).unknown.map((id) => [id, at]);
    });
    expect(unknown).toEqual([[n0, 5_500]]);
  });

  test("keeps a node that needs two more attempts than the others", () => {
    const others = ids(1_000).slice(1);
    const arriving = (second: number): readonly NodeId[] =>
      second === 26 ? [n0] : others.slice(50 * second, 50 * (second + 1));
    expect(lead(1_000, arriving)).toEqual([]);
  });

  test("none goes down while all of them still ask a follower for the leader", () => {
    expect(lead(1_000, (second) => (second === 20 ? ids(1_000) : []))).toEqual([]);
  });

  test("a thousand that never come are down after 30 s", () => {
    const down = lead(1_000, () => []);
    expect(down.map(([, at]) => at)).toEqual(ids(1_000).map(() => 30_000));
  });

  test("a node that reconnects again and again does not hide a dead one", () => {
    const down = lead(10, (second) => (second === 1 ? ids(10).slice(1) : [n1]));
    expect(down).toEqual([[n0, 6_000]]);
  });

  test("none goes down when the crowd has given up its first sessions, and comes again", () => {
    const all = ids(1_000);
    const liveness = new Liveness(timingOf(undefined, all.length));
    liveness.lead(all, 0);
    const down = Array.from({ length: 30 }).flatMap((_, second) => {
      const at = 1_000 * second;
      if (second === 2) for (const id of all) liveness.connect(id, "late", at);
      if (second === 3) for (const id of all) liveness.disconnect(id, "late", at);
      const arriving = second < 5 ? [] : all.slice(110 * (second - 5), 110 * (second - 4));
      for (const id of arriving) liveness.connect(id, `s-${id}`, at);
      return run(liveness, at, at + 750, all).down;
    });
    expect(down).toEqual([]);
  });

  test("none goes down when the crowd is back, falls silent, and is heard again one by one", () => {
    const all = ids(1_000);
    const liveness = new Liveness(timingOf(undefined, all.length));
    liveness.lead(all, 0);
    const down = Array.from({ length: 30 }).flatMap((_, second) => {
      const at = 1_000 * second;
      if (second === 2) for (const id of all) liveness.connect(id, `s-${id}`, at);
      return run(liveness, at, at + 750, all.slice(0, Math.max(0, 110 * (second - 4)))).down;
    });
    expect(down).toEqual([]);
  });

  test("a node whose every stream breaks hides a dead one for three attempts only", () => {
    const liveness = new Liveness(timingOf(undefined, 10));
    liveness.lead(ids(10), 0);
    const down = Array.from({ length: 30 }).flatMap((_, second) => {
      const at = 1_000 * second;
      if (second === 1) for (const id of ids(10).slice(2)) liveness.connect(id, `s-${id}`, at);
      if (second % 2 === 1) liveness.connect(n1, "short", at);
      else liveness.disconnect(n1, "short", at);
      return run(liveness, at, at + 750, ids(10)).down;
    });
    expect(down).toEqual([[n0, 8_000]]);
  });
});

describe("heartbeat timing", () => {
  test.each([
    ["the default period of 5 s gives one each second", undefined, 10, 1_000],
    ["a longer period is divided by five", 30e9, 10, 6_000],
    ["a very short period gives 100 ms", 1e6, 10, 100],
    ["a large cluster has fewer heartbeats", undefined, 5_000, 2_000],
    ["one more node rarely changes the period", undefined, 5_100, 2_000],
  ])("%s", (_, periodNs, nodes, periodMs) => {
    const timing = timingOf(periodNs, nodes);
    expect(timing).toMatchObject({ periodMs, timeoutMs: 3 * periodMs });
  });
});
