import { expect, test, vi } from "vitest";
import { Connections } from "./connections-loop.ts";

const VIRTUAL = "0201000A";
const line = (port, { to = VIRTUAL, state = "02", retries = 2 } = {}) =>
  `   0: 0901000A:${8000 + port} ${to}:1538 ${state} 00000001:00000000 01:00000064 0000000${retries}     0        0 4711\n`;
const answered = (port) => line(500 + port, { state: "06", retries: 0 });

/** The tasks share a network with db, which has the address 10.0.1.2 and a task at 10.0.1.3. */
function start(count = 1) {
  const world = { backends: ["db.1"], table: "", segments: 0, now: 0 };
  const tasks = Array.from({ length: count }, (_, pid) => ({
    pid,
    overlay: {},
    member: { networkId: "back", taskName: "web.1" },
  }));
  const model = {
    servicesOn: () => [{ name: "db", virtualIps: [{ networkId: "back", addr: "10.0.1.2" }] }],
    backends: () => world.backends.map((taskId) => ({ taskId, addresses: ["10.0.1.3"] })),
  };
  const socketTables = vi.fn(async (_pid) => world.table);
  const probe = new Connections({
    clock: { now: () => world.now },
    model,
    socketTables,
    retransmittedSegments: () => world.segments,
  });
  const sample = async (table) => {
    world.table = table;
    world.now += 10_000;
    if (table !== "") world.segments++;
    return [...(await probe.round(tasks)).values()];
  };
  return { world, sample, socketTables };
}

test.each([
  ["a virtual address", (at) => line(at)],
  ["a task", (at) => line(at, { to: "0301000A" })],
  ["a mapped address", (at) => line(at, { to: `0000000000000000FFFF0000${VIRTUAL}` })],
  ["a service that answers only some", (at) => line(at, { retries: 4 }) + answered(at)],
])(
  "unanswered attempts to reach %s fail from the third round until they stop",
  async (_, table) => {
    const { sample } = start();
    for (const at of [1, 2]) expect(await sample(table(at))).toEqual([]);
    expect(await sample(table(3))).toMatchObject([
      { about: ["db.1"], detail: "task web.1 gets no answer from port 5432 of db" },
    ]);
    expect(await sample("")).toHaveLength(1);
    expect(await sample("")).toEqual([]);
  },
);

test("a late answer to a waiting attempt ends the failure", async () => {
  const { sample } = start();
  for (const at of [1, 2, 3]) await sample(line(at));
  expect(await sample(answered(3) + line(4))).toEqual([]);
});

test("an answer ends the failure, even while an old attempt still waits", async () => {
  const { sample } = start();
  for (const at of [1, 2, 3]) await sample(line(at));
  expect(await sample(line(3, { retries: 6 }) + answered(4))).toEqual([]);
});

test.each([
  ["an address outside the cluster", (at) => line(at, { to: "010200C0" })],
  ["one attempt that is bound to a task that has left", () => line(1)],
  ["attempts that have just begun", (at) => line(at, { retries: 0 })],
  ["a burst", (at) => (at < 2 ? line(at) : "")],
  ["a busy server", (at) => line(at) + answered(at)],
  ["a service without a ready task", line, () => []],
  ["a deploy", line, (at) => [`db.${at >> 1}`]],
])("nothing fails for %s", async (_, table, backends = () => ["db.1"]) => {
  const { world, sample } = start();
  for (let at = 0; at < 8; at++) {
    world.backends = backends(at);
    expect(await sample(table(at))).toEqual([]);
  }
});

test("tables are read only after a retransmission, and a few at a time in turn", async () => {
  const { sample, socketTables } = start(30);
  await sample("");
  expect(socketTables).not.toHaveBeenCalled();
  for (let at = 0; at < 5; at++) await sample(answered(at));
  expect(socketTables.mock.calls.flat()).toEqual([...Array(30).keys()]);
});
