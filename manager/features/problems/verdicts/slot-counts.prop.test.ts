import * as fc from "fast-check";
import { expect, test } from "vitest";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { node, service, task } from "../../../../test/lib/objects.ts";
import { storeForTest } from "../../../store/testing.ts";
import { Verdicts } from "./verdicts.ts";

const WEB = service("web", { Mode: { Replicated: { Replicas: 4 } } });

const step = fc.oneof(
  fc.record({
    kind: fc.constant("task"),
    id: fc.nat(9),
    nodeId: fc.constantFrom("a", "b", ""),
    state: fc.constantFrom("pending", "starting", "running", "running", "failed", "complete"),
    desiredState: fc.constantFrom("running", "running", "shutdown", "remove"),
  }),
  fc.record({ kind: fc.constantFrom("remove", "count", "count"), id: fc.nat(9) }),
  fc.record({ kind: fc.constant("node"), state: fc.constantFrom("ready", "down") }),
);

async function counting() {
  const { store } = storeForTest({ clock: new HandClock() });
  await store.update((tx) => {
    tx.create("service", WEB);
    for (const id of ["a", "b"]) tx.create("node", node(id));
  });
  const verdicts = new Verdicts();
  store.watch(
    () => undefined,
    ({ changes }) => {
      for (const change of changes) verdicts.apply(change);
    },
  );
  const countBy = (one: Verdicts) => {
    const { replicas } = store.view((tx) => one.standingOf(tx, WEB));
    return replicas;
  };
  return { store, verdicts, countBy };
}

function write(tx, { kind, id, nodeId, state, desiredState }): void {
  const known = tx.get("task", `t${id}`);
  if (kind === "remove" && known) tx.remove("task", known.id);
  if (kind === "node") {
    const { status, ...rest } = tx.get("node", "a");
    tx.update("node", { ...rest, status: { ...status, state } });
  }
  if (kind !== "task") return;
  const status = { state, timestampMs: id, message: "" };
  const fields = { id: `t${id}`, slot: 1 + (id % 4), nodeId, status, desiredState };
  if (known) tx.update("task", { ...known, ...fields });
  else tx.create("task", { ...task(fields.id, WEB.id), ...fields });
}

test("counting only the changed slots gives what a count from scratch gives", async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40, size: "max" }), async (steps) => {
      const { store, verdicts, countBy } = await counting();
      for (const one of steps) {
        if (one.kind === "count") expect(countBy(verdicts)).toEqual(countBy(new Verdicts()));
        else await store.update((tx) => write(tx, one));
      }
    }),
    { numRuns: 50 },
  );
});

test("a node that joins a network has nothing counted again", async () => {
  const { store, verdicts, countBy } = await counting();
  countBy(verdicts);
  const attachments = [{ networkId: "n", addresses: ["10.0.0.2/24"], aliases: [] }];
  await store.update((tx) => tx.update("node", { ...tx.get("node", "a"), attachments }));
  expect(verdicts.isCounted(WEB.id)).toBe(true);
});
