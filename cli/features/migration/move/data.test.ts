/** Which data and which spec the side that takes over gets. Skep's homes are given by hand. */
import { describe, expect, test } from "vitest";
import { inProd } from "../../../../test/lib/addressed.ts";
import { drive, moveGroup } from "./group-loop.ts";
import { planLines } from "./plan-text.ts";
import { onlyInSkep, withRedeployed } from "./redeployed.ts";
import { troubleOfNodes } from "./refusals.ts";
import { specDigest, started } from "./swarm-spec.ts";
import { FakeClusters, spec } from "./testing.ts";
import { homesFor, refusalOfMove } from "./to-skep.ts";
import { nextToSwarm, planBack, refusalOfBack } from "./to-swarm.ts";

const TIMEOUT_MS = 120_000;
const volume = (Source, Target = "/data") => ({ Type: "volume", Source, Target });
const DB = spec("db", { Mounts: [volume("data")] });

const home = (Name, Node, more = {}) => ({
  Name,
  NodeID: `skep-${Node}`,
  Node,
  State: "ready",
  Services: ["db"],
  ...more,
});

/** The first task of each service runs on b. */
function inSwarm(...specs) {
  return new FakeClusters(specs.map((one) => ({ spec: one, choice: "restart" })));
}

async function inSkep(...specs) {
  const world = inSwarm(...specs);
  expect(await drive(world.ports, "skep", TIMEOUT_MS)).toBeUndefined();
  world.tick(10);
  return world;
}

/** @param disks the volumes of each host */
function factsOf(world, volumes, disks) {
  const facts = world.look();
  const nodes = facts.nodes.map((node) => ({
    ...node,
    engineVolumes: (disks[node.hostname] ?? []).map((one) => (one.Name ? one : { Name: one })),
  }));
  return { ...facts, nodes, volumes };
}

function scaled(side, Replicas) {
  side.spec = { ...side.spec, Mode: { Replicated: { Replicas } } };
}

function hostsBack(facts) {
  return planBack(facts, facts.members[0]).places.map(({ nodeId }) => nodeId.slice(-1));
}

describe("the way back", () => {
  test("takes the place of a slot without a task from its home", async () => {
    const world = await inSkep(DB);
    world.member("db").skep.tasks = [];
    const facts = factsOf(world, [home("data", "c")], { b: ["data"], c: ["data"] });
    expect([refusalOfBack(facts, false), hostsBack(facts)]).toEqual([undefined, ["c"]]);
  });

  test("names a scaling to 0, and the home where --force starts the service", async () => {
    const world = await inSkep(DB);
    scaled(world.member("db").skep, 0);
    world.tick(10);
    const facts = factsOf(world, [home("data", "c")], { b: ["data"], c: ["data"] });
    expect(refusalOfBack(facts, false)).toMatch(
      /Replicas \(1 in the Swarm, 0 in Skep\).*--force\. The Swarm then starts db on c, where/,
    );
    expect([refusalOfBack(facts, true), hostsBack(facts)]).toEqual([undefined, ["c"]]);
  });

  test("takes a service that was deployed again, and names its other spec", async () => {
    const world = await inSkep(DB);
    const member = world.member("db");
    const { skep, swarm } = member;
    const own = { ID: skep.id, Version: { Index: skep.version }, Spec: skep.spec };
    const found = (Spec) => withRedeployed([], [own], [{ ID: swarm.id, Spec }]);
    expect(found(DB)).toEqual([]);
    member.migration = found(swarm.spec)[0].Migration;
    skep.spec = spec("db", { Mounts: [volume("other")] });
    expect(refusalOfBack(world.look(), false)).toContain("older spec: Mounts");
    skep.spec = own.Spec;
    expect(await drive(world.ports, "swarm", TIMEOUT_MS)).toBeUndefined();
    expect(world.member("db").swarm.spec.Mode.Replicated.Replicas).toBe(1);
  });

  test("takes no limit of restarts for a limit of 0", async () => {
    const world = await inSkep(DB);
    const { swarm, skep } = world.member("db");
    const restarting = ({ spec: one }, RestartPolicy) => ({
      ...one,
      TaskTemplate: { ...one.TaskTemplate, RestartPolicy },
    });
    swarm.spec = restarting(swarm, { Condition: "any", MaxAttempts: 0 });
    skep.spec = restarting(skep, { Condition: "any" });
    expect(refusalOfBack(world.look(), false)).toBeUndefined();
  });

  test("says that it ends the backups", async () => {
    const world = await inSkep({ ...DB, Labels: { "skep.backup": "@daily" } });
    expect(planLines(world.look(), "swarm").join()).toContain("no longer backed up");
  });

  test("finds each slot's own volume after a scale-down", async () => {
    const world = await inSkep(spec("db", { replicas: 3, Mounts: [volume("s{{.Task.Slot}}")] }));
    scaled(world.member("db").skep, 1);
    world.tick(10);
    const homes = [home("s1", "b"), home("s2", "a"), home("s3", "c")];
    const facts = factsOf(world, homes, { a: ["s2"], b: ["s1"], c: ["s3"] });
    expect(refusalOfBack(facts, false)).toContain("Replicas (3 in the Swarm, 1 in Skep)");
    expect([refusalOfBack(facts, true), hostsBack(facts)]).toEqual([undefined, ["b", "a", "c"]]);
  });

  test("goes to the home of a volume that only the Swarm's spec still mounts", async () => {
    const world = await inSkep(DB);
    world.member("db").skep.spec = spec("db");
    const facts = factsOf(world, [home("data", "c", { Services: [] })], { c: ["data"] });
    expect(refusalOfBack(facts, false)).toContain("older spec: Mounts");
    expect(hostsBack(facts)).toEqual(["c"]);
  });

  test("hands over the volume that a deploy has given to an image's VOLUME", async () => {
    const world = await inSkep(spec("db"));
    const VolumeOptions = { Labels: { "skep.lasting": "image" } };
    const Mounts = [{ ...volume("db_1", "/uploads"), VolumeOptions }];
    Object.assign(world.member("db").skep, { spec: spec("db", { Mounts }), tasks: [] });
    const facts = factsOf(world, [home("db_1", "c")], { c: ["db_1"] });
    expect(refusalOfBack(facts, false)).toBeUndefined();
    expect(planBack(facts, facts.members[0]).places).toEqual([
      { slot: 1, nodeId: "skep-c", volumes: [{ target: "/uploads", name: "db_1" }] },
    ]);
  });

  test("goes to the only node that has a volume without a home", async () => {
    const world = await inSkep(DB);
    world.member("db").skep.tasks = [];
    expect(hostsBack(factsOf(world, [], { c: ["data"] }))).toEqual(["c"]);
    const both = factsOf(world, [], { a: ["data"], c: ["data"] });
    expect(refusalOfBack(both, true)).toContain("a and c each have one");
  });

  const another = { Name: "data", Labels: { "skep.created-for": "2" } };
  const moving = { State: "moving to a (copying)", Move: { To: "a", Step: "copying" } };
  test.each([
    ["is moving to a", moving, { c: ["data"] }],
    ["is gone from c", {}, { b: ["data"] }],
    ["is not the one that had the data", { Identity: "task:1" }, { c: [another] }],
    ["(node removed)", { NodeID: "gone", State: "node removed" }, {}],
  ])("is refused, also with --force, if the volume %s", async (reason, more, disks) => {
    const world = await inSkep(DB);
    world.member("db").skep.tasks = [];
    expect(refusalOfBack(factsOf(world, [home("data", "c", more)], disks), true)).toContain(reason);
  });

  test("is refused if a slot's volumes are on two nodes", async () => {
    const world = await inSkep(spec("db", { Mounts: [volume("data"), volume("wal", "/wal")] }));
    world.member("db").skep.tasks = [];
    const facts = factsOf(world, [home("data", "a"), home("wal", "c")], {
      a: ["data"],
      c: ["wal"],
    });
    expect(refusalOfBack(facts, true)).toContain("needs volume data on a and volume wal on c");
  });

  test.each([
    ["availability in the Swarm is drain", ({ nodes }) => (nodes[1].spec.Availability = "drain")],
    [
      "constraint node.hostname==a",
      ({ members: [{ swarm }] }) => {
        const Placement = { Constraints: ["node.hostname==a"] };
        swarm.spec = { ...swarm.spec, TaskTemplate: { ...swarm.spec.TaskTemplate, Placement } };
      },
    ],
  ])("stops nothing if the home is closed by the %s", async (reason, change) => {
    const world = await inSkep(DB);
    change(world);
    world.writesLeft = 0;
    expect(await drive(world.ports, "swarm", TIMEOUT_MS, true)).toContain(reason);
  });

  test("replaces a task that somebody has started in the Swarm on another node", async () => {
    const world = await inSkep(DB);
    const { swarm } = world.member("db");
    swarm.spec = DB;
    world.tick(10);
    expect(await drive(world.ports, "swarm", TIMEOUT_MS)).toContain("runs db.1 again on c");
    expect(await drive(world.ports, "swarm", TIMEOUT_MS, true)).toBeUndefined();
    expect(swarm.tasks).toMatchObject([{ NodeID: "swarm-b", Status: { State: "running" } }]);
  });
});

describe("a service that only Skep has", () => {
  const Labels = { "com.docker.stack.namespace": "s" };
  const on = (...ids) => ({ Networks: ids.map((Target) => ({ Target })) });

  async function beside(other) {
    const world = await inSkep({ ...DB, Labels, ...on("1", "2") });
    return { ...world.look(), networks: { 1: "host", 2: "edge" }, onlyInSkep: [other] };
  }

  test.each([
    ["stack", { Labels }],
    ["network", on("2")],
    ["volume", { Mounts: [volume("data")] }],
  ])("is named on the way back of a group whose %s it shares", async (_tie, more) => {
    const facts = await beside(spec("new", more));
    expect(refusalOfBack(facts, false)).toMatch(
      /^the Swarm can't take back new, .*service rm new.*--force/,
    );
    expect(inProd(refusalOfBack(facts, false))).toContain("skep --context prod service rm new");
    expect(refusalOfBack(facts, true)).toBeUndefined();
    expect(planLines(facts, "swarm").at(-1)).toContain("new  stays in Skep");
  });

  test("is not the namesake that somebody has created in the Swarm", () => {
    const names = ["moved", "held", "added", "replaced"];
    const skep = names.map((ID) => ({ ID, Version: { Index: 1 }, Spec: spec(ID) }));
    const swarm = ["moved", "added", "replaced"].map((name) => ({ ID: name, Spec: spec(name) }));
    const imported = [
      { ID: "moved", Migration: { swarmId: "moved", stage: "serving" } },
      { ID: "held", Migration: { swarmId: "gone", stage: "held" } },
      { ID: "replaced", Migration: { swarmId: "gone too", stage: "serving" } },
    ];
    expect(onlyInSkep(imported, skep, swarm)).toEqual([spec("added"), spec("replaced")]);
  });

  test("holds up no group with which it shares only the host's network", async () => {
    expect(refusalOfBack(await beside(spec("new", on("1"))), false)).toBeUndefined();
  });
});

describe("a way back that an earlier run has begun", () => {
  const marked = (Name, task) => ({ Name, Labels: { "skep.created-for": task } });
  const next = (facts) => nextToSwarm(facts, () => 0);

  /** Skep's tasks have ended, and the Swarm has started none. */
  async function begun(one = DB) {
    const world = await inSkep(one);
    const db = world.member("db");
    db.migration = { ...planBack(world.look(), db), stage: "held" };
    world.tick(10);
    return world;
  }

  test.each([
    ["is gone from b", {}, { c: ["data"] }],
    ["is not the one that had the data", { Identity: "task:1" }, { b: [marked("data", "2")] }],
    ["(disputed)", { State: "disputed" }, { b: ["data"] }],
  ])("starts nothing if the volume %s", async (reason, more, disks) => {
    const facts = factsOf(await begun(), [home("data", "b", more)], disks);
    const step = next(facts);
    expect(step.kind).toBe("fail");
    expect(step.reason).toContain(reason);
    expect(inProd(step.reason)).toContain("skep --context prod volume forget");
  });

  test("starts no further slot once a volume is gone", async () => {
    const world = await begun(spec("db", { replicas: 2, Mounts: [volume("s{{.Task.Slot}}")] }));
    const { swarm } = world.member("db");
    swarm.spec = started(swarm.spec, 1);
    const facts = factsOf(world, [home("s1", "b"), home("s2", "c")], { b: ["s1"] });
    expect(next(facts).reason).toContain("volume s2 is gone from c");
  });

  /** The Swarm's node b belongs to a node of Skep with another id now. */
  function rejoined(world, homes, disks) {
    world.nodes[1].id = "new";
    return factsOf(world, homes, disks);
  }
  const placesIn = (step) => step.writes[0].changes[0].Migration.places.map((one) => one.nodeId);

  test("leaves the Swarm's task running on the machine of a removed node", async () => {
    const world = await begun();
    const { swarm } = world.member("db");
    swarm.spec = started(swarm.spec, undefined, "swarm-b");
    world.tick(10);
    const facts = rejoined(world, [home("data", "b", { State: "node removed" })], { b: ["data"] });
    expect(placesIn(next(facts))).toEqual(["new"]);
  });

  test("starts a service again that the Swarm keeps on a node that is gone", async () => {
    const world = await begun();
    const { swarm } = world.member("db");
    swarm.spec = started(swarm.spec, undefined, "gone");
    expect(await drive(world.ports, "swarm", TIMEOUT_MS)).toBeUndefined();
    expect(swarm.tasks).toMatchObject([{ NodeID: "swarm-b" }]);
  });

  test("gives a replica of a shared name another node only with --force", async () => {
    const world = await begun(spec("db", { replicas: 2, Mounts: [volume("data")] }));
    const facts = rejoined(world, [], { b: ["data"], c: ["data"] });
    expect(next(facts).reason).toContain("db.1 had its data on a node that was removed");
    expect(placesIn(nextToSwarm(facts, () => 0, true))).toEqual(["new", "skep-c"]);
  });

  test.each([
    ["replicated", spec("db"), ["skep-a"]],
    ["global", spec("db", { Mode: { Global: {} } }), ["skep-a", "skep-c"]],
  ])("needs no removed node for a %s service without data", async (_mode, one, places) => {
    expect(placesIn(next(rejoined(await begun(one), [], {})))).toEqual(places);
  });

  test("starts nothing on a node that has left the Swarm", async () => {
    const facts = factsOf(await begun(), [home("data", "b")], { b: ["data"] });
    facts.nodes[1].swarmId = undefined;
    expect(next(facts).reason).toContain("on b, which is not in the Swarm");
  });

  /** The node b is down, and a new node of that name answers. */
  async function withNamesake(machine) {
    const homes = [home("data", "b", { State: "node down" })];
    const facts = factsOf(await begun(), homes, { b: ["data"] });
    const [a, b, c] = facts.nodes;
    const down = { id: b.id, hostname: "b", machine: "1", trouble: "is down" };
    const nodes = [a, { ...down, containers: [], takenOver: [] }, { ...b, id: "new", machine }, c];
    return { ...facts, nodes };
  }

  test("goes on where the home's machine has joined again", async () => {
    const facts = await withNamesake("1");
    expect(troubleOfNodes(facts)).toBeUndefined();
    const [{ spec: written }] = next(facts).writes;
    expect(written.TaskTemplate.Placement.Constraints).toEqual(["node.id==swarm-b"]);
  });

  test.each(["2", undefined])("takes no namesake for the home (machine %s)", async (machine) => {
    const facts = await withNamesake(machine);
    expect(troubleOfNodes(facts)).toContain("`skep node rm skep-b`");
    expect(next(facts)).toMatchObject({ kind: "wait", text: expect.stringContaining("b is down") });
  });
});

describe("a move", () => {
  test.each([
    ["Skep last had its data on c", [home("data", "c")], { b: ["data"], c: ["data"] }],
    [
      "is not the one that had the data",
      [home("data", "b", { Identity: "task:1" })],
      { b: ["data"] },
    ],
  ])("is refused, also with --force, if %s", (reason, homes, disks) => {
    expect(refusalOfMove(factsOf(inSwarm(DB), homes, disks), true)).toContain(reason);
  });

  test("goes on once the outdated home is forgotten", () => {
    const forgotten = home("data", "", { NodeID: "", State: "no home yet" });
    const facts = factsOf(inSwarm(DB), [forgotten], { b: ["data"], c: ["data"] });
    expect(refusalOfMove(facts)).toBeUndefined();
  });

  test("needs --force if two services have volumes of one name on two nodes", () => {
    const Placement = { Constraints: ["node.id==swarm-c"] };
    const other = { ...DB, Name: "other", TaskTemplate: { ...DB.TaskTemplate, Placement } };
    const facts = factsOf(inSwarm(DB, other), [], { b: ["data"], c: ["data"] });
    expect(refusalOfMove(facts)).toContain("(db on b, other on c)");
    expect(refusalOfMove(facts, true)).toBeUndefined();
  });

  test("names all that --force would give up", () => {
    const Mounts = [volume("cache"), volume("data")];
    const world = inSwarm(spec("db", { replicas: 0, Mounts }));
    scaled(world.member("db").skep, 1);
    const facts = factsOf(world, [], { a: ["cache", "data"], c: ["cache", "data"] });
    expect(refusalOfMove(facts)).toMatch(/db has another spec.*volume cache.*volume data/);
    expect(refusalOfMove(facts, true)).toBeUndefined();
  });

  test("finds the volumes of a service without tasks, unless several nodes have one", () => {
    const world = inSwarm(spec("db", { replicas: 0, Mounts: [volume("s{{.Task.Slot}}")] }));
    expect(homesFor(factsOf(world, [], { a: ["s2"], c: ["s1"] }), world.member("db"))).toEqual([
      { Name: "s1", NodeID: "skep-c" },
      { Name: "s2", NodeID: "skep-a" },
    ]);
    expect(refusalOfMove(factsOf(world, [], { a: ["s1"], c: ["s1"] }))).toContain("db on a and c");
  });

  test("keeps the anonymous volume of a service that went back, and has no task now", async () => {
    const anonymous = spec("db", { Mounts: [volume("")] });
    const world = await inSkep(anonymous);
    const db = world.member("db");
    const { Mounts } = db.skep.spec.TaskTemplate.ContainerSpec;
    await drive(world.ports, "swarm", TIMEOUT_MS);
    scaled(db.swarm, 0);
    world.tick(10);
    // The import has created the service again.
    db.skep.spec = { ...anonymous, Mode: db.swarm.spec.Mode };
    db.migration = { stage: "held", places: [], swarmDigest: specDigest(db.swarm.spec) };
    expect(await drive(world.ports, "skep", TIMEOUT_MS)).toBeUndefined();
    expect(db.skep.spec.TaskTemplate.ContainerSpec.Mounts).toEqual(Mounts);
  });

  test.each([
    ["overlap", 2],
    ["idle", 0],
  ])("drops the pin that a deploy to Skep has left (%s)", async (choice, replicas) => {
    const web = spec("web", { replicas });
    const world = new FakeClusters([{ spec: web, choice }]);
    const { skep } = world.member("web");
    skep.spec = { ...web, TaskTemplate: { ContainerSpec: { Image: "app:latest@sha256:1" } } };
    expect(await moveGroup(world.ports, TIMEOUT_MS)).toEqual({ kind: "moved" });
    expect(skep.spec).toEqual(web);
  });

  test("does not run the spec that a forced way back has left in Skep", async () => {
    const world = await inSkep(DB);
    const ContainerSpec = { ...DB.TaskTemplate.ContainerSpec, Image: "app:2" };
    world.member("db").skep.spec = { ...DB, TaskTemplate: { ContainerSpec } };
    expect(await drive(world.ports, "swarm", TIMEOUT_MS, true)).toBeUndefined();
    const named = expect.stringContaining("Image (app in the Swarm, app:2 in Skep)");
    const { kind, reason } = await moveGroup(world.ports, TIMEOUT_MS);
    expect([kind, reason]).toEqual(["refused", named]);
    expect(inProd(reason)).toContain("skep --context prod migrate import");
    expect(await moveGroup(world.ports, TIMEOUT_MS, true)).toEqual({ kind: "moved" });
    expect(refusalOfBack(world.look(), false)).toEqual(named);
  });
});

describe("a deploy in Skep", () => {
  const secret = (SecretID, Name = "key") => ({ SecretID, SecretName: "key", File: { Name } });
  const Mounts = [volume("data"), volume("wal", "/wal")];
  const withContainer = (container, more = {}) =>
    spec("db", {
      TaskTemplate: {
        ContainerSpec: { Image: "app", Mounts, Secrets: [secret("1")], ...container },
      },
      ...more,
    });

  test.each([
    ["sorts the mounts", withContainer({ Mounts: Mounts.toReversed() })],
    ["pins the image", withContainer({ Image: "app:latest@sha256:1" })],
    ["spells a secret's path", withContainer({ Secrets: [secret("1", "/run/secrets/key")] })],
    ["adds its own labels", withContainer({}, { Labels: { "skep.start.timeout": "10m" } })],
  ])("is no change if it only %s", async (_what, next) => {
    const world = await inSkep(withContainer({}));
    world.member("db").skep.spec = next;
    expect(refusalOfBack(world.look(), false)).toBeUndefined();
  });

  test.each([
    ["Env", withContainer({ Env: ["A=1"] })],
    ["Labels", withContainer({}, { Labels: { "skep.backup": "@daily" } })],
    ["the data of its secrets", withContainer({ Secrets: [secret("2")] })],
  ])("is named if it changes %s", async (what, next) => {
    const world = await inSkep(withContainer({}));
    world.member("db").skep.spec = next;
    expect(refusalOfBack(world.look(), false)).toContain(`older spec: ${what}`);
  });

  test("is named if the node has another image under the Swarm's name", async () => {
    const world = await inSkep(DB);
    const [, node] = world.nodes;
    for (const container of node.containers) container.ImageID = "newer";
    node.images = { app: "old layers", newer: "new layers" };
    expect(refusalOfBack(world.look(), false)).toContain(
      "on b, app is not the image that Skep runs",
    );
  });
});
