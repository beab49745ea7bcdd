import { describe, expect, test } from "vitest";
import { CliError, EXIT } from "../../../base/exit.ts";
import { drive, moveGroup } from "./group-loop.ts";
import { KEEPER_LABEL } from "./places.ts";
import { isNoted, specDigest } from "./swarm-spec.ts";
import { FakeClusters, Killed, spec } from "./testing.ts";
import { refusalOfBack } from "./to-swarm.ts";

const TIMEOUT_MS = 120_000;
const volume = (Source, Target) => ({ Type: "volume", Source, Target });
const SOCKET = { Type: "bind", Source: "/var/run/docker.sock", Target: "/var/run/docker.sock" };
const COUNTS = { db: 1, shards: 3, agent: 3, web: 2, proxy: 1, job: 0 };
const NONE = Object.fromEntries(Object.keys(COUNTS).map((name) => [name, 0]));

function shop() {
  const perSlot = [volume("s{{.Task.Slot}}", "/named"), volume("", "/anonymous")];
  return new FakeClusters([
    {
      choice: "restart",
      spec: spec("db", { Mounts: [volume("data", "/data")] }),
      imageVolumes: ["/wal"],
    },
    { choice: "restart", spec: spec("shards", { replicas: 3, Mounts: perSlot }) },
    { choice: "restart", spec: spec("agent", { Mode: { Global: {} } }), imageVolumes: ["/state"] },
    { choice: "overlap", spec: spec("web", { replicas: 2, Ports: [{ PublishedPort: 80 }] }) },
    { choice: "restart", spec: spec("proxy", { Mounts: [SOCKET] }) },
    { choice: "idle", spec: spec("job", { Mode: { ReplicatedJob: {} } }) },
  ]);
}

const go = (world, to) => drive(world.ports, to, TIMEOUT_MS);

function expectAtRest(world, cluster) {
  world.tick(10);
  expect(world.faults).toEqual([]);
  expect(world.running(cluster)).toEqual(COUNTS);
  expect(world.running(cluster === "skep" ? "swarm" : "skep")).toEqual(NONE);
  for (const { migration, swarm, choice } of world.members) {
    expect(migration.heading).toBeUndefined();
    expect(specDigest(swarm.spec)).toBe(migration.swarmDigest);
    expect(isNoted(swarm.spec)).toBe(cluster === "skep" && choice !== "idle");
  }
  for (const { spec, containers } of world.nodes) {
    expect(spec).toEqual({ Availability: "active", Labels: {} });
    expect(containers.filter(({ Labels }) => KEEPER_LABEL in Labels)).toEqual([]);
  }
}

/** Returns false if the run needed no more than so many writes. */
async function killedAfter(world, writes, run) {
  world.writesLeft = writes;
  const isKilled = await run().then(
    () => false,
    (error) => error instanceof Killed || Promise.reject(error),
  );
  world.writesLeft = Number.POSITIVE_INFINITY;
  return isKilled;
}

test("a failed move shows the log of a service that runs again for a moment", async () => {
  const world = shop();
  world.fails = (cluster, name) => cluster === "skep" && name === "db";
  // Only the look after the decision to go back follows another one at once.
  let lookedAt = "";
  const look = async () => {
    const at = `${world.ports.now()} ${world.writesLeft}`;
    if (at === lookedAt) {
      world.fails = () => false;
      world.tick(10);
      expect(world.running("skep").db).toBe(1);
    }
    lookedAt = at;
    return structuredClone(world.look());
  };
  world.writesLeft = 1_000;
  expect(await moveGroup({ ...world.ports, look }, TIMEOUT_MS)).toMatchObject({ kind: "returned" });
  expect(world.said).toContain("db | its last words");
});

test("a group moves, goes back and moves again with the same volumes", async () => {
  const world = shop();
  for (const to of ["skep", "swarm", "skep"]) {
    expect(await go(world, to)).toBeUndefined();
    expectAtRest(world, to);
  }
  expect(world.member("job")).toMatchObject({ hasEnded: true, swarm: { version: 1 } });
});

test("a proxy stops only when the services that it routes to are healthy", async () => {
  const world = shop();
  const { ports } = world;
  let whenProxyStops: unknown;
  const say = (text) => {
    if (text === "stopping proxy in the Swarm") whenProxyStops = world.running("skep");
  };
  await drive({ ...ports, say }, "skep", TIMEOUT_MS);
  expect(whenProxyStops).toEqual({ ...COUNTS, proxy: 0 });
});

describe.each([0, 20])("after a kill at any write, and %i s without a run", (seconds) => {
  test.each([
    ["skep", "skep"],
    ["skep", "swarm"],
    ["swarm", "swarm"],
    ["swarm", "skep"],
  ])("a group on its way to %s gets to %s", async (first, then) => {
    let writes = 0;
    for (; ; writes++) {
      const world = shop();
      if (first === "swarm") await go(world, "skep");
      if (!(await killedAfter(world, writes, () => go(world, first)))) break;
      world.tick(seconds);
      expect(await go(world, then), `after ${writes} writes`).toBeUndefined();
      expectAtRest(world, then);
    }
    expect(writes).toBeGreaterThan(20);
  });
});

test("runs that are killed again and again, in either direction, lose nothing", async () => {
  for (let seed = 1; seed <= 20; seed++) {
    const world = shop();
    for (let run = 1, state = seed; run <= 8; run++) {
      state = (state * 48_271) % 2_147_483_647;
      await killedAfter(world, state % 29, () => go(world, state % 7 < 4 ? "skep" : "swarm"));
      world.tick(state % 3);
    }
    const to = seed % 2 === 0 ? "skep" : "swarm";
    expect(await go(world, to), `seed ${seed}`).toBeUndefined();
    expectAtRest(world, to);
  }
});

describe("a group that does not become healthy", () => {
  test.each(["db", "web", "proxy"])("goes back by itself if %s fails", async (failing) => {
    const world = shop();
    world.fails = (cluster, name) => cluster === "skep" && name === failing;
    const { kind, reason } = await moveGroup(world.ports, TIMEOUT_MS);
    expect(kind).toBe("returned");
    expect(world.said).toContain(`${failing} | its last words`);
    expect(reason).toMatch(
      new RegExp(
        `${failing} runs 0 of \\d \\(on [abc]: its task ended: exit 1, and starts again\\)`,
      ),
    );
    expectAtRest(world, "swarm");
  });

  test("in the Swarm either can still move to Skep later", async () => {
    const world = shop();
    world.fails = (_cluster, name) => name === "db";
    expect(await moveGroup(world.ports, TIMEOUT_MS)).toMatchObject({ kind: "stuck" });
    world.fails = (cluster, name) => cluster === "swarm" && name === "db";
    expect(await go(world, "skep")).toBeUndefined();
    expectAtRest(world, "skep");
  });
});

describe("nothing is written", () => {
  test.each([
    ["c is down", (world) => Object.assign(world.nodes[2], { trouble: "is down" })],
    [
      "web has changed in the Swarm",
      (world) => Object.assign(world.member("web").swarm, { spec: spec("web") }),
    ],
    [
      "the Swarm is updating db",
      (world) => Object.assign(world.member("db").swarm, { isUpdating: true }),
    ],
    ["in the Swarm, shards runs 2 of 3", (world) => world.member("shards").swarm.tasks.pop()],
    [
      "in the slots 1, 2, 5",
      (world) => Object.assign(world.member("shards").swarm.tasks[2], { Slot: 5 }),
    ],
    [
      "the job job still runs",
      (world) =>
        world
          .member("job")
          .swarm.tasks.push({ DesiredState: "complete", Status: { State: "running" } }),
    ],
  ])("if the reason is: %s", async (reason, change) => {
    const world = shop();
    change(world);
    world.writesLeft = 0;
    const outcome = await moveGroup(world.ports, TIMEOUT_MS);
    expect(outcome.kind).toBe("refused");
    expect(outcome.reason).toContain(reason);
  });
});

test("neither cluster starts a database whose node stops answering after its stop", async () => {
  const world = shop();
  const home = world.nodes.find(({ volumes }) => volumes.has("data"));
  const say = (text) => {
    if (text.startsWith("stopping db")) home.trouble = "is down";
  };
  const outcome = await moveGroup({ ...world.ports, say }, TIMEOUT_MS);
  expect(outcome).toMatchObject({
    kind: "stuck",
    after: expect.stringContaining(`${home.hostname} is down`),
  });
  expect([world.running("skep").db, world.running("swarm").db]).toEqual([0, 0]);
  delete home.trouble;
  expect(await go(world, "swarm")).toBeUndefined();
  expectAtRest(world, "swarm");
});

test("a task that the Swarm replaces before its stop ends the move", async () => {
  const world = shop();
  await killedAfter(world, 5, () => go(world, "skep"));
  const [task] = world.member("db").swarm.tasks;
  task.DesiredState = "remove";
  world.tick(10);
  const { kind, reason } = await moveGroup(world.ports, TIMEOUT_MS);
  expect([kind, reason]).toEqual([
    "returned",
    "the Swarm has started another task of db meanwhile",
  ]);
  expect(world.member("db").swarm.version).toBe(1);
});

test("a database does not stop if its tag names another image by now", async () => {
  const world = shop();
  const home = world.nodes.find(({ volumes }) => volumes.has("data"));
  home.containers.find(({ Mounts }) => Mounts[0]?.Name === "data").ImageID = "older";
  const { kind, reason } = await moveGroup(world.ports, TIMEOUT_MS);
  expect([kind, reason]).toEqual(["returned", expect.stringContaining("no longer the image")]);
  expect(world.member("db").swarm.version).toBe(1);
  expectAtRest(world, "swarm");
});

test("the Swarm's old failures neither place a slot nor end the way back", async () => {
  const world = shop();
  await go(world, "skep");
  const Status = { State: "failed", Timestamp: "2026-01-01T00:00:00Z" };
  const old = [1, 2, 3].map((Slot) => ({
    Slot,
    NodeID: "swarm-a",
    DesiredState: "shutdown",
    Status,
  }));
  Object.assign(world.member("shards").swarm, { tasks: old, updatedAt: "2026-01-02T00:00:00Z" });
  expect(await go(world, "swarm")).toBeUndefined();
  expectAtRest(world, "swarm");
});

test("a write whose answer is lost is not done twice", async () => {
  const world = shop();
  const { ports } = world;
  const write = async (one) => {
    await ports.write(one);
    throw new CliError(EXIT.unavailable, "no answer");
  };
  for (const to of ["skep", "swarm"]) {
    expect(await drive({ ...ports, write }, to, TIMEOUT_MS)).toBeUndefined();
    expectAtRest(world, to);
  }
});

test("the way back to an older spec needs --force", async () => {
  const world = shop();
  await go(world, "skep");
  expect(refusalOfBack(world.look(), false)).toBeUndefined();
  world.member("web").skep.spec = spec("web", { replicas: 2, Labels: { version: "2" } });
  expect(refusalOfBack(world.look(), false)).toMatch(/^web changed in Skep after the move/);
  expect(refusalOfBack(world.look(), true)).toBeUndefined();
});
