import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Task } from "../../shared/domain/objects.ts";
import { node, service, task } from "../../test/lib/objects.ts";
import { Scheduling } from "../../test/lib/scheduling.ts";

const SPREAD = {
  Placement: { Preferences: [{ Spread: { SpreadDescriptor: "node.labels.rack" } }] },
};
const NODES = Array.from({ length: 7 }, (_, at) =>
  node(`n${at}`, { labels: { rack: String(at % 3) } }),
);
const SERVICES = [
  service("plain"),
  service("spread", { TaskTemplate: SPREAD }),
  service("limited", { TaskTemplate: { Placement: { MaxReplicas: 2 } } }),
];

const name = fc.constantFrom(...SERVICES.map(({ id }) => id));
const step = fc.oneof(
  fc.record({
    kind: fc.constant("start" as const),
    of: name,
    count: fc.integer({ min: 1, max: 5 }),
  }),
  fc.record({ kind: fc.constant("stop" as const), at: fc.nat(30) }),
  fc.record({ kind: fc.constant("node" as const), at: fc.nat(NODES.length - 1) }),
);

/** A plan on another manager, and the next leader, must choose as this one does. */
test("a view's history does not matter, only its state", async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 20 }), name, (steps, last) => {
      const old = new Scheduling({ nodes: NODES, services: SERVICES, tasks: [] });
      let made = 0;
      const start = (of: string, count: number): readonly Task[] =>
        Array.from({ length: count }, () => task(`t${made++}`, of, { slot: made }));
      for (const one of steps) {
        if (one.kind === "start") for (const each of start(one.of, one.count)) old.put(each);
        if (one.kind === "node") old.view.putNode(NODES[one.at] as (typeof NODES)[number]);
        const ended = one.kind === "stop" ? [...old.tasks.values()][one.at] : undefined;
        if (ended !== undefined) {
          old.put({
            ...ended,
            desiredState: "shutdown",
            status: { ...ended.status, state: "shutdown" },
          });
        }
        old.run();
      }
      const tasks = [...old.tasks.values()];
      const fresh = new Scheduling({ nodes: [...NODES].reverse(), services: SERVICES, tasks });
      const next = start(last, 4);
      for (const scheduling of [old, fresh]) {
        for (const each of next) scheduling.put(each);
        scheduling.run();
      }
      expect(next.map(({ id }) => fresh.nodeOf(id))).toEqual(next.map(({ id }) => old.nodeOf(id)));
    }),
  );
});
