import { describe, expect, test } from "vitest";
import { planServers, usedTasks, wantedServers, weightsOf } from "./plan-servers.ts";
import { poolOf } from "./wanted.ts";

const member = (taskId, more = {}) => ({
  taskId,
  addresses: ["10.0.0.5"],
  hostAddr: "",
  hostPorts: [],
  ready: true,
  ...more,
});
const view = (members, more = {}) => ({
  pool: poolOf("shop:80:http"),
  isOrdered: true,
  members,
  ...more,
});
const server = (taskId, more = {}) => ({
  name: `${taskId}:10.0.0.5:80`,
  isEnabled: true,
  isUp: true,
  isSilent: false,
  weight: 1,
  open: 0,
  unchangedSeconds: 100,
  ...more,
});
const verbs = (commands) => commands.map(({ line }) => line.split(" b0/")[0]);

describe("a ready task", () => {
  const DISABLED = { isEnabled: false, isUp: false, weight: 0 };
  test.each([
    ["is added", [], ["add server", "enable health", "enable server"]],
    ["needs nothing once it is there", [server("a")], []],
    ["is left to its checks while it is down", [server("a", { isUp: false })], []],
    ["gets its weight back", [server("a", { weight: 0, open: 3 })], ["set weight"]],
    ["is enabled again", [server("a", DISABLED)], ["set weight", "enable health", "enable server"]],
  ])("%s", (_name, observed, expected) => {
    const { join, leave } = planServers("b0", view([member("a")]), observed);
    expect([verbs(join), leave]).toEqual([expected, []]);
  });

  test("is reached at its host's port if it is a process", () => {
    const hostPorts = [{ protocol: "tcp", targetPort: 80, publishedPort: 31_000 }];
    const process = member("a", { addresses: [], hostAddr: "2001:db8::1", hostPorts });
    const [wanted] = wantedServers(view([process]), []);
    expect(wanted.address).toBe("[2001:db8::1]:31000");
    expect(usedTasks([server("a", { name: wanted.name })])).toEqual([
      { taskId: "a", host: "2001:db8::1", port: 31_000 },
    ]);
  });
});

describe("a task that is not ready", () => {
  const leaving = [member("a", { ready: false })];
  const busy = { weight: 0, open: 2 };
  const disabled = { weight: 0, isEnabled: false, isUp: false };
  test.each([
    ["gets no more requests", leaving, { open: 2 }, ["set weight"]],
    ["finishes its requests", leaving, busy, []],
    ["finishes them after it has closed its port", leaving, { ...busy, isUp: false }, []],
    ["keeps them after one silent check", leaving, { ...busy, isSilent: true }, []],
    [
      "loses them if its node is dead",
      leaving,
      { ...busy, isUp: false, isSilent: true },
      ["shutdown sessions server"],
    ],
    [
      "loses them if it is down and gone",
      [],
      { ...busy, isUp: false },
      ["shutdown sessions server"],
    ],
    ["is disabled without requests", leaving, { weight: 0 }, ["disable server"]],
    ["stays for a moment", leaving, { ...disabled, unchangedSeconds: 1 }, []],
    ["is removed", leaving, disabled, ["del server"]],
  ])("%s", (_name, members, state, expected) => {
    const { join, leave, isDraining } = planServers("b0", view(members), [server("a", state)]);
    expect([join, verbs(leave), isDraining]).toEqual([[], expected, true]);
  });
});

describe("a canary", () => {
  test("gets its share to within half a point, beside up to 20 tasks", () => {
    for (let percent = 0; percent <= 100; percent++) {
      for (const [canaries, stables] of [
        [1, 1],
        [1, 20],
        [2, 1],
        [3, 7],
        [5, 5],
      ]) {
        const { canary, stable } = weightsOf(percent, canaries, stables);
        const share = (100 * canary * canaries) / (canary * canaries + stable * stables);
        expect(Math.max(canary, stable)).toBeLessThanOrEqual(256);
        // The weights end at 256, so one task can't get more than 93 % beside 20 others.
        if (stables < 20 || percent <= 92) expect(Math.abs(share - percent)).toBeLessThan(0.5);
      }
    }
  });

  test("with a share of 0% takes over from tasks that are down", () => {
    const canary = { tasks: ["b"], percent: 0 };
    const weights = (observed) =>
      wantedServers(view([member("a"), member("b")], { canary }), observed).map(
        (one) => one.weight,
      );
    expect([weights([]), weights([server("a", { isUp: false })])]).toEqual([
      [1, 0],
      [1, 1],
    ]);
  });

  test("gets its weight before the others lose theirs", () => {
    const whole = view([member("a"), member("b")], { canary: { tasks: ["b"], percent: 100 } });
    const { join } = planServers("b0", whole, [server("a"), server("b", { weight: 0 })]);
    expect(join.map(({ line }) => line)).toEqual([
      "set weight b0/b:10.0.0.5:80 1",
      "set weight b0/a:10.0.0.5:80 0",
    ]);
  });
});

describe("a new task of a sticky site", () => {
  const sticky = view([member("a"), member("b")], { sticky: true });
  const fresh = { weight: 0, unchangedSeconds: 1 };
  test.each([
    ["gets no new visitors at first", [server("a")], 0],
    ["still gets none after a second", [server("a"), server("b", fresh)], 0],
    ["gets them after two", [server("a"), server("b", { ...fresh, unchangedSeconds: 2 })], 1],
    ["gets them at once if the other task is down", [server("a", { isUp: false })], 1],
    ["gets them at once in a new process", [], 1],
  ])("%s, and a cookie can name it", (_name, observed, weight) => {
    expect(wantedServers(sticky, observed)[1].weight).toBe(weight);
    const { join, isSettling } = planServers("b0", sticky, observed);
    expect(isSettling).toBe(weight === 0);
    expect(join.some(({ line }) => /^add map pins.* b:10.0.0.5:80$/.test(line))).toBe(true);
  });
});
