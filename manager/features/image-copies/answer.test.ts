import { expect, test } from "vitest";
import { imageKey, TASK_KEY } from "../../../shared/features/image-copies/topics.ts";
import { specRevisionId } from "../../../shared/util/ids.ts";
import { answerQuestion } from "./answer.ts";

const Mounts = [{ Type: "volume", Source: "data", Target: "/data" }];
const specWith = (more) => ({
  TaskTemplate: { ContainerSpec: { Image: "db:1", Mounts }, ...more },
});
const nodeOf = (id) => ({
  id,
  role: "manager",
  spec: {},
  description: {},
  status: { state: "ready" },
});
const taskOn = (nodeId, specVersion, state) => ({
  id: `on-${nodeId}`,
  serviceId: "db",
  slot: 1,
  nodeId,
  specVersion,
  desiredState: "running",
  meta: { createdMs: specVersion },
  status: { state },
});
const held = (id, more = {}) => ({ id, digests: [], namedMs: 1, isLocal: false, ...more });

/** The replica moves from a to b. Under its tag, c holds another image. */
function answer({ reported = { a: held("own") }, change = {}, asker = "b", away = "", ranImages }) {
  const tasks = [taskOn("a", 1, "running"), taskOn("b", 2, "preparing")];
  const rows = {
    node: ["a", "b", "c"].map(nodeOf),
    task: tasks,
    service: [{ id: "db", ranImages }],
    specRevision: [{}, change].map((more, at) => ({
      id: specRevisionId("db", at + 1),
      spec: specWith(more),
    })),
  };
  const tx = {
    get: (table, id) => rows[table].find((row) => row.id === id),
    all: (table) => rows[table] ?? [],
    by: () => tasks,
  };
  const image = imageKey("db:1");
  const holdings = new Map([
    [`${TASK_KEY}on-a`, new Map(Object.entries(reported))],
    [image, new Map([["c", held("tag's")]])],
  ]);
  const view = { holdings, isConnected: (id) => id !== away };
  return answerQuestion(tx, view, { node: nodeOf(asker), image, tried: [], movedTaskId: "on-b" });
}

const [OWN, OF_TAG] = [{ held: held("own") }, { held: held("tag's") }];

test.each([
  ["its last task's image, and not another service's", {}, OWN],
  ["that image, also while the old node is away", { away: "a" }, OWN],
  ["that image after a new constraint", { change: { Placement: { Constraints: ["x==y"] } } }, OWN],
  ["no image after a forced update", { change: { ForceUpdate: 1 } }, {}],
  [
    "no image that was built on the old node",
    { reported: { a: held("own", { isLocal: true }) } },
    {},
  ],
  ["the image that ran last under its tag, if the old node names none", { reported: {} }, OF_TAG],
  ["no image that a third node claims for its last task", { reported: { c: held("own") } }, OF_TAG],
  ["to wait until the old node has reported", { reported: {}, away: "a" }, { isIncomplete: true }],
  [
    "the stored image, also after a forced update",
    { change: { ForceUpdate: 1 }, ranImages: [{ specVersion: 1, image: "db:1@stored" }] },
    { held: expect.objectContaining({ digests: ["stored"] }) },
  ],
  ["nothing through another node", { asker: "c" }, {}],
])("a moved replica is told %s", (_, how, expected) => {
  expect(answer(how)).toEqual(expected);
});
