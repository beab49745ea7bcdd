/** Advice meets the real rules of a leader here. */
import { expect, test } from "vitest";
import { withAlternatives } from "../../../shared/domain/verdict/problem.ts";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { task } from "../../../test/lib/objects.ts";
import { nodeForTest } from "../../gateway/testing/gateway.ts";
import { CONTAINERS } from "../../image-volumes/containers-driver.ts";
import { finished } from "../../orchestrator/update-status.ts";
import { FEATURES } from "../../process/features.ts";
import { app, shopForTest } from "../stacks/testing.ts";
import { AdviceTrials } from "./advice-driver.ts";

const ROLLBACK = "skep stack rollback shop --to 1";
const PLAIN = "Go back.";
const { signal } = new AbortController();

/** The stack has one version, in which `web` has the variable KEY. No node answers. */
async function shopWithAdvice(...rules) {
  const silent = () => Promise.reject(new Error("it does not answer"));
  const containers = { volumesOf: silent, pathsOf: silent };
  const shop = await shopForTest([...FEATURES, { rules }], {
    read: (key) => (key === CONTAINERS ? containers : undefined),
  });
  const path = "/skep/v1/stacks/shop/variables";
  const set = (Value: string, more = {}) =>
    shop.ok("POST", path, { Set: [{ Name: "KEY", Value }], ...more });
  await set("first", { IsImport: true });
  const { Revision } = await shop.ok("GET", path);
  const Uses = { Services: [{ Name: "shop_web", Environment: [{ Name: "KEY" }] }] };
  const Services = [app("web", { Env: ["KEY=first"] })];
  await shop.deploy({ Services }, { Variables: { Revision, Uses } });
  await shop.store.update((tx) => tx.update("service", finished(shop.service("shop_web"))));
  const [clock, trials, tried] = [new HandClock(), new AdviceTrials(), []];
  shop.store.watch(
    () => undefined,
    ({ changes }) => trials.note(changes, clock.now()),
  );
  const leader = { delay: undefined };
  const rehearse = async (request) => {
    tried.push(request.action);
    await leader.delay;
    return shop.control.writes.rehearse(request, signal);
  };
  const annotate = async (problem) => {
    const ledger = { open: [{ problem }] };
    const ports = { store: shop.store, clock, rehearse };
    return (await trials.annotate(ledger, ports, signal)).open[0].problem;
  };
  const advise = (command: string, more = {}) =>
    annotate({ next: withAlternatives({ text: PLAIN, command }), ...more });
  const textFor = async (command: string, more = {}) => (await advise(command, more)).next.text;
  return { ...shop, clock, tried, leader, set, annotate, advise, textFor };
}

test("a rollback past `skep env set` names the question, and the flag that passes it", async () => {
  const shop = await shopWithAdvice();
  await shop.set("second");
  const index = shop.index();
  const problem = await shop.advise(ROLLBACK);
  const text =
    "Go back. The command asks first: version 1 has an earlier value of KEY, which may be a key " +
    "that has leaked. In a script, add `--accept earlier-variable`.";
  const step = { text, command: ROLLBACK };
  expect(problem.next).toMatchObject({ ...step, alternatives: [step] });
  expect(await shop.annotate(problem)).toEqual(problem);
  expect(shop.index()).toBe(index);
  await shop.ok("POST", "/skep/v1/stacks/shop/rollback?accept=earlier-variable", { To: 1 });
  expect(shop.envOf("shop_web")).toEqual(["KEY=first"]);
});

test("a team's problem names neither the harm nor its flag", async () => {
  const shop = await shopWithAdvice();
  await shop.set("second");
  expect(await shop.textFor(ROLLBACK, { owner: "team" })).toBe("Go back. The command asks first.");
});

test("a rollback without a version is tried with the leader's choice", async () => {
  const shop = await shopWithAdvice();
  await shop.set("second");
  const text = await shop.textFor("skep stack rollback shop --end-steps");
  expect(text).toContain("--accept earlier-variable");
});

test.each([
  [
    "asks",
    "The command asks first: a; b; and 1 more. In a script, add `--accept one --accept two`.",
  ],
  ["refuses", "Skep refuses that now: a; b; and 1 more."],
])("an abort meets every rule, also one that %s", async (verdict, note) => {
  const rule = (id: string, verdict: string, ...texts: string[]) => ({
    id,
    verdict,
    check: ({ intent }) =>
      intent === "rollback" ? texts.map((text) => ({ name: "web", text })) : [],
  });
  const shop = await shopWithAdvice(rule("one", "asks", "a", "b"), rule("two", verdict, "c"));
  await shop.set("second");
  expect(await shop.textFor("skep update abort shop_web")).toBe(`${PLAIN} ${note}`);
});

test.each(["skep service restart shop_web", "skep start shop_web"])(
  "`%s` says that it risks anonymous volumes",
  async (command) => {
    const shop = await shopWithAdvice();
    await shop.store.update((tx) => {
      tx.create("node", nodeForTest("w"));
      const given = { nodeId: "w", slot: 1, state: "failed", desired: "shutdown" };
      const made = task("t", shop.service("shop_web").id, given);
      const container = { containerId: "c", pid: 1, exitCode: 1 };
      tx.create("task", { ...made, status: { ...made.status, container } });
    });
    expect(await shop.textFor(command)).toContain("--accept anonymous-volumes");
  },
);

test("a command that no rule questions keeps its advice, and is not carried out", async () => {
  const shop = await shopWithAdvice();
  await shop.update("shop_web", (spec) => ({ ...spec, Labels: { ...spec.Labels, a: "b" } }));
  const index = shop.index();
  for (const command of [ROLLBACK, "skep update abort gone", "skep logs shop_web"])
    expect(await shop.textFor(command)).toBe(PLAIN);
  expect([shop.index(), shop.tried]).toEqual([index, ["roll-back-stack", "abort-update"]]);
});

test("a command is tried again only after a change, and after a pause", async () => {
  const shop = await shopWithAdvice();
  await shop.update("shop_web", (spec) => ({ ...spec, Labels: { ...spec.Labels, a: "b" } }));
  await shop.clock.advance(1);
  await shop.advise(ROLLBACK);
  await shop.clock.advance(3_600_000);
  expect([await shop.textFor(ROLLBACK), shop.tried.length]).toEqual([PLAIN, 1]);
  await shop.set("second");
  expect(await shop.textFor(ROLLBACK)).toContain("--accept");
  await shop.set("first");
  expect([await shop.textFor(ROLLBACK), shop.tried.length]).toEqual([expect.any(String), 2]);
  await shop.clock.advance(10_000);
  expect(await shop.textFor(ROLLBACK)).toBe(PLAIN);
});

test("a slow trial does not hold the list up, and is not repeated meanwhile", async () => {
  const shop = await shopWithAdvice();
  await shop.set("second");
  const { promise, resolve } = Promise.withResolvers();
  shop.leader.delay = promise;
  const first = shop.textFor(ROLLBACK);
  await shop.clock.advance(60_000);
  expect([await first, await shop.textFor(ROLLBACK)]).toEqual([PLAIN, PLAIN]);
  expect(shop.tried).toHaveLength(1);
  resolve();
  await expect.poll(() => shop.textFor(ROLLBACK)).toContain("--accept");
});
