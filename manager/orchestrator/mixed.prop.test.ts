/** What replaces a service's tasks, all at once: updates, canaries, rebalances, drains, failures. */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { seededRng } from "../../shared/util/rng.ts";
import { ModelCluster } from "../../test/lib/model-cluster.ts";
import { parseAction } from "../api/action.ts";
import { NO_BYTES } from "../api/requests.ts";
import { SERVICE_ACTIONS } from "../control/service-actions.ts";
import { SETTLE_MS } from "../features/rebalance/rebalance-loop.ts";
import { FEATURES } from "../process/features.ts";
import { NO_VIEWS } from "../topics/duty-views.ts";

const REPLICAS = 4;
const NODES = ["n1", "n2", "n3"] as const;
const ACTIONS = [
  "rebalance",
  "restart",
  "promote-update",
  "pause-update",
  "resume-update",
  "abort-update",
] as const;

type Fate = "active" | "pause" | "drain" | "down";

type Event =
  | { readonly kind: "steps"; readonly count: number }
  | { readonly kind: "settle" | "update" | "failover" }
  | { readonly kind: "act"; readonly action: (typeof ACTIONS)[number] }
  | { readonly kind: "node"; readonly node: string; readonly fate: Fate }
  | { readonly kind: "scale"; readonly replicas: number };

const steps = fc.record({
  kind: fc.constant("steps" as const),
  count: fc.integer({ min: 1, max: 9 }),
});
const act = fc.record({ kind: fc.constant("act" as const), action: fc.constantFrom(...ACTIONS) });
const change = fc.record({
  kind: fc.constantFrom("settle" as const, "update" as const, "failover" as const),
});
const node = (...fates: readonly Fate[]): fc.Arbitrary<Event> =>
  fc.record({
    kind: fc.constant("node" as const),
    node: fc.constantFrom(...NODES),
    fate: fc.constantFrom(...fates),
  });
const scale = fc.record({
  kind: fc.constant("scale" as const),
  replicas: fc.integer({ min: 0, max: 8 }),
});

interface Setting {
  readonly canary: string | undefined;
  readonly parallelism: number;
  readonly failureRate: number;
  readonly seed: number;
  readonly events: readonly Event[];
}

function setting(
  failureRates: readonly number[],
  ...events: readonly fc.Arbitrary<Event>[]
): fc.Arbitrary<Setting> {
  return fc.record({
    canary: fc.constantFrom(undefined, "1", "50%"),
    parallelism: fc.integer({ min: 0, max: 2 }),
    failureRate: fc.constantFrom(...failureRates),
    seed: fc.integer(),
    events: fc.array(fc.oneof(steps, act, change, ...events), { maxLength: 25 }),
  });
}

test("start-first: without a failure, a service never runs fewer tasks than wanted", async () => {
  await fc.assert(
    fc.property(setting([0], node("active", "pause", "drain")), async (s) => {
      const { counts } = await played(s);
      expect(counts.least).toBe(REPLICAS);
      // The third is the next task of a move that began when its node was drained.
      expect(counts.most).toBeLessThanOrEqual(3);
    }),
    { numRuns: 60 },
  );
});

test("once faults end, each slot has one task, and no new ones come", async () => {
  const events = [node("active", "pause", "drain", "down"), scale];
  await fc.assert(
    fc.property(setting([0, 0.1], ...events), async (s) => {
      const { model, counts } = await played(s);
      model.fate = () => undefined;
      for (const id of NODES) await changeNode(model, id, "active");
      for (const action of ["resume-update", "promote-update"]) {
        await model.run(80, 1_000);
        await ask(model, action);
      }
      await model.run(80, 1_000);
      await model.run(20, SETTLE_MS / 10);
      const { created } = counts;
      await model.run(20, SETTLE_MS / 10);
      expect(counts.created).toBe(created);
      const { spec, updateStatus, rebalance } = model.service("s");
      const wanted = model.tasks("s").filter(isWanted);
      const replicas = spec.Mode?.Replicated?.Replicas ?? 0;
      expect(wanted.map(({ status }) => status.state)).toEqual(Array(replicas).fill("running"));
      expect(new Set(wanted.map(({ slot }) => slot)).size).toBe(replicas);
      expect([undefined, "completed", "rollback_completed"]).toContain(updateStatus?.state);
      expect(rebalance?.state).not.toBe("moving");
    }),
    { numRuns: 30 },
  );
});

function changeNode(model: ModelCluster, id: string, fate: Fate): Promise<void> {
  return model.changeNode(id, ({ spec, status }) => ({
    spec: { ...spec, Availability: fate === "down" ? "active" : fate },
    status: { ...status, state: fate === "down" ? "down" : "ready" },
  }));
}

/** Some actions are refused, depending on the service's state. */
async function ask(model: ModelCluster, action: string): Promise<void> {
  const request = { serviceId: "s", action, argumentsJson: NO_BYTES, client: "" };
  const ofFeatures = FEATURES.map(({ serviceActions = {} }) => serviceActions);
  const run = parseAction([SERVICE_ACTIONS, ...ofFeatures], request);
  const context = { now: model.clock.now(), client: "", features: FEATURES, views: NO_VIEWS };
  const service = model.service("s");
  await model.store.update((tx) => run(tx, service, context)).catch(() => {});
  await model.clock.advance(0);
}

function specOf(s: Setting, replicas: number, image: number): ServiceSpec {
  const config = { Order: "start-first", Parallelism: s.parallelism } as const;
  return {
    Name: "web",
    Labels: { "skep.rebalance": "auto", ...(s.canary && { "skep.update.canary": s.canary }) },
    TaskTemplate: { ContainerSpec: { Image: `web:${image}` }, RestartPolicy: { Delay: 1e9 } },
    Mode: { Replicated: { Replicas: replicas } },
    UpdateConfig: config,
    RollbackConfig: config,
  };
}

async function played(s: Setting) {
  const model = new ModelCluster();
  for (const id of NODES) await model.addNode(id);
  await model.start();
  let [replicas, image] = [REPLICAS, 1];
  await model.createService("s", specOf(s, replicas, image));
  await model.run(6);
  const rng = seededRng(s.seed);
  model.fate = () => (rng.fraction() < s.failureRate ? "failed" : undefined);
  const counts = watch(model);
  for (const e of s.events) {
    if (e.kind === "steps") await model.run(e.count);
    else if (e.kind === "settle") await model.run(12, SETTLE_MS / 10);
    else if (e.kind === "failover") await model.failOver();
    else if (e.kind === "act") await ask(model, e.action);
    else if (e.kind === "node") await changeNode(model, e.node, e.fate);
    else {
      if (e.kind === "scale") replicas = e.replicas;
      else image += 1;
      await model.changeService("s", () => specOf(s, replicas, image));
    }
  }
  return { model, counts };
}

interface Counts {
  /** Slots with a running task. */
  least: number;
  /** Tasks of one slot that were wanted at once. */
  most: number;
  created: number;
}

function watch(model: ModelCluster): Counts {
  const counts: Counts = { least: REPLICAS, most: 1, created: 0 };
  model.store.watch(
    () => {},
    ({ changes }) => {
      counts.created += changes.filter((c) => c.table === "task" && c.kind === "create").length;
      const tasks = model.tasks("s");
      const running = tasks.filter(({ status }) => status.state === "running");
      counts.least = Math.min(counts.least, new Set(running.map(({ slot }) => slot)).size);
      const wanted = new Map<number, number>();
      for (const { slot } of tasks.filter(isWanted)) wanted.set(slot, (wanted.get(slot) ?? 0) + 1);
      counts.most = Math.max(counts.most, ...wanted.values());
    },
  );
  return counts;
}
