import { expect, test } from "vitest";
import { earlyChecksIn } from "./early-checks.ts";

const Labels = { "com.docker.stack.namespace": "shop", "skep.start.timeout": "10m" };
const on = (Source: string) => ({
  Labels,
  TaskTemplate: { ContainerSpec: { Mounts: [{ Type: "volume", Source, Target: "/data" }] } },
});
const OLD = { serviceId: "s", slot: 1, specVersion: 1, status: { state: "running" } };
const NEW = { ...OLD, specVersion: 2, status: { state: "assigned" } };
const ENDED = { status: { state: "shutdown" }, milestonesMs: [0, 1, 2, 3, 4, 5, 6] };

test.each([
  ["an update", {}, true],
  ["an update whose old task has stopped", { old: ENDED }, true],
  ["a first start", { service: {} }, false],
  ["a restart after the update", { service: { updateStatus: { completedMs: 1 } } }, false],
  ["a slot that has never run", { old: { ...ENDED, milestonesMs: [0, 1, 2, 3, 4] } }, false],
  ["a new slot", { old: { slot: 2 } }, false],
  ["another volume", { spec: on("other") }, false],
  ["a service of docker stack deploy", { spec: { ...on("data"), Labels: {} } }, false],
])("decides whether %s is checked early", (_, given, expected) => {
  const { old, spec = on("data"), service = { updateStatus: { state: "updating" } } } = given;
  const tx = {
    get: (kind: string) => (kind === "service" ? service : { spec: on("data") }),
    by: (kind: string) => (kind === "task" ? [{ ...OLD, ...old }, NEW] : []),
  };
  expect(earlyChecksIn(tx)(NEW, spec)).toBe(expected);
});

const MOVED = { step: "starting", volumes: [{ name: "data" }] };
const RESTORED = { step: "keeping", volumes: [{ name: "data", snapshot: { id: "1" } }] };
const STATELESS = { Labels };
const TWO_VOLUMES = {
  Labels,
  TaskTemplate: {
    ContainerSpec: { Mounts: ["data", "other"].map((Source) => ({ Type: "volume", Source })) },
  },
};

test.each([
  ["the task of a moved volume", { move: MOVED, earlier: [{ ...OLD, ...ENDED }] }, true],
  ["the task of a moved volume that no task has set up", { move: MOVED }, false],
  ["a first start on a restored volume", { move: RESTORED }, true],
  ["a later start on that volume", { move: { ...RESTORED, startedMs: 1 } }, false],
  ["a start after a restore has failed", { move: { ...RESTORED, step: "failed" } }, false],
  ["a start with a restored and a new volume", { move: RESTORED, spec: TWO_VOLUMES }, false],
  ["a first start without volumes", { spec: STATELESS }, false],
  ["a restart on the same node", { spec: STATELESS, earlier: [{ ...OLD, ...ENDED }] }, false],
  ["a replica from another node", { spec: STATELESS, earlier: [{ ...OLD, nodeId: "b" }] }, true],
  ["such a replica whose volume has not come along", { earlier: [{ ...OLD, nodeId: "b" }] }, false],
  ["a preview's task without volumes", { spec: STATELESS, preview: {} }, true],
  ["a preview's task with an empty volume", { preview: {} }, false],
])("decides whether %s is checked early", (_, given, expected) => {
  const { move, earlier = [], spec = on("data"), preview } = given;
  const rows = (key: string) => ({
    task: [...earlier, NEW],
    volumeMove: move && key === "data" ? [move] : [],
    ownedStack: [{ preview }],
  });
  const tx = { get: () => ({ owner: "shop" }), by: (kind, _index, key) => rows(key)[kind] };
  expect(earlyChecksIn(tx)(NEW, spec)).toBe(expected);
});
