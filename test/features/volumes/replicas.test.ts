/** Replicas that share a named volume on its home, and those that have one on each node. */
import { describe, expect, test } from "vitest";
import { newCopy } from "../../../manager/volumes/copies.ts";
import { folderVolumeName } from "../../../shared/domain/volumes/folder-volumes.ts";
import { app, mount, nfs } from "./shop.ts";
import { open, web } from "./web-shop.ts";

const SHARED = { "skep.volume": "shared" };
const ONE_WRITER = /replicas would write the volume up on host-.*add the label skep.volume=shared/;
const HOST_PORT = { Ports: [{ TargetPort: 80, PublishedPort: 80, PublishMode: "host" }] };

describe("a first deploy", () => {
  test("by skep up runs all replicas on one home, also after an update and a drain", async () => {
    const shop = await open();
    expect(await shop.up(web(3))).toBe("");
    const home = shop.atHome(3);
    expect(shop.nodes()).toEqual(home);
    expect(await shop.stackDeploy(web(3, { Image: "pg:2" }))).toBe("");
    await shop.cluster.run(30);
    expect([shop.nodes(), shop.problems(), shop.notices()]).toEqual([home, [], []]);
    await shop.cluster.setAvailability(home[0], "drain");
    await shop.cluster.run(30);
    expect(shop.nodes()).toEqual([]);
    expect(shop.cluster.reasonOf("shop_web")).toMatch(/waits for volume up.*skep volume move up/);
  });

  test("that is repeated changes nothing", async () => {
    const shop = await open();
    await shop.up(web(2));
    const before = shop.index();
    await shop.up(web(2));
    expect(shop.index()).toEqual(before);
  });

  test.each([
    ["a limit per node", { Placement: { MaxReplicas: 1 } }],
    [
      "a spread",
      { Placement: { Preferences: [{ Spread: { SpreadDescriptor: "node.labels.a" } }] } },
    ],
    ["a volume for each slot", { mounts: ["up:/up", "own-{{.Task.Slot}}:/own"] }],
    ["the label anywhere", { Labels: { "skep.volume": "anywhere" } }],
  ])("with %s gives each node its own volume", async (_name, options) => {
    const shop = await open();
    expect(await shop.up(web(3, options))).toBe("");
    expect([shop.nodes(), shop.cluster.homes()["up"]]).toEqual([["a", "b", "c"], undefined]);
    expect(shop.notices()).toEqual([]);
  });

  test("under the policy anywhere gives each node its own volume", async () => {
    const shop = await open("anywhere");
    await shop.up(web(3));
    expect(shop.nodes()).toEqual(["a", "b", "c"]);
  });

  test("by stack deploy gives each node its own volume, which skep up leaves so", async () => {
    const shop = await open();
    await shop.stackDeploy(web(3));
    const next = web(3, { Image: "pg:2", mounts: ["up:/up", "more:/more"] });
    expect(await shop.up(next)).toBe("");
    await shop.down();
    expect(await shop.up(next)).toBe("");
    expect([shop.nodes(), shop.cluster.homes()]).toEqual([["a", "b", "c"], {}]);
  });

  test("shares a volume that a single replica gives a home, whoever deploys", async () => {
    const shop = await open();
    expect(await shop.stackDeploy([web(3), app("worker", ["up:/up"])])).toBe("");
    expect([...shop.nodes(), shop.cluster.nodeOf("shop_worker")]).toEqual(shop.atHome(4));
  });

  test("shares a project's data folder, whoever deploys", async () => {
    const shop = await open();
    const name = folderVolumeName("shop", "up", "0123abcd");
    const mounts = [mount(`${name}:/up`, { Labels: { "skep.folder": "up" } })];
    expect(await shop.stackDeploy(web(2, { mounts }))).toBe("");
    expect(shop.nodes()).toEqual(shop.atHome(2, name));
  });

  test.each([
    ["only the deploy's node", ["b"], ["b", "b", "b"]],
    ["another node too", ["b", "c"], ["a", "b", "c"]],
  ])("finds the volume on %s", async (_name, holders, nodes) => {
    const shop = await open();
    for (const id of holders) shop.cluster.machine(id).volumes.set("up", `created:${id}`);
    expect(await shop.up(web(3), { FoundVolumes: { NodeID: "b", Names: ["up"] } })).toBe("");
    expect(shop.nodes()).toEqual(nodes);
  });

  test("ignores a client's claim that its replicas share", async () => {
    const shop = await open();
    await shop.stackDeploy(web(3, { Labels: { "io.skep.shared-home": "true" } }));
    expect(shop.nodes()).toEqual(["a", "b", "c"]);
  });
});

describe("a second writer", () => {
  const RANGE = { "skep.scale": "1..3", "skep.scale.cpu": "0.5" };

  test("is refused for every client, and even with a yes", async () => {
    const shop = await open();
    await shop.up(web(1));
    const before = shop.index();
    expect(await shop.up(web(2), { guard: "accept" })).toMatch(ONE_WRITER);
    expect(await shop.stackDeploy(web(2))).toMatch(ONE_WRITER);
    expect(await shop.up(web(1, { Labels: RANGE }))).toMatch(ONE_WRITER);
    await expect(shop.scale(2)).rejects.toThrow(ONE_WRITER);
    expect(shop.index()).toEqual(before);
  });

  test.each([
    ["no replica", (shop) => shop.scale(0)],
    ["a removal", (shop) => shop.down()],
  ])("is refused after %s too", async (_name, pause) => {
    const shop = await open();
    await shop.up(web(1));
    await pause(shop);
    expect(await shop.up(web(2))).toMatch(ONE_WRITER);
  });

  test("of a database is refused in a rollback, which shares once the label allows it", async () => {
    const shop = await open();
    await shop.up(web(2, { Image: "postgres" }));
    await shop.up(web(1, { Image: "postgres" }));
    expect((await shop.rollBack("refuse")).refused).toMatch(ONE_WRITER);
    await expect(shop.rollBackService()).rejects.toThrow(ONE_WRITER);
    await shop.up(web(2, { Image: "postgres", Labels: SHARED }));
    await shop.scale(1);
    await shop.rollBackService();
    expect(shop.nodes()).toEqual(shop.atHome(2));
  });

  test("is refused for readers that begin to write beside a single writer", async () => {
    const shop = await open();
    const writer = app("cms", ["up:/up"], { Image: "cms" });
    await shop.up([writer, web(2, { mounts: ["up:/up:ro"] })]);
    expect(await shop.up([writer, web(2)])).toMatch(ONE_WRITER);
  });

  test("is told to keep the label follow", async () => {
    const shop = await open();
    await shop.up(web(1, { Labels: { "skep.volume": "follow" } }));
    await expect(shop.scale(2)).rejects.toThrow("skep.volume=shared,follow");
    expect(await shop.up(web(2, { Labels: { "skep.volume": "Follow, shared" } }))).toBe("");
    expect(shop.nodes()).toEqual(shop.atHome(2));
  });

  test.each([
    ["with the label shared", { Labels: SHARED }, "data"],
    ["that only reads", { mounts: ["up:/up:ro"] }, "data"],
    ["of an empty volume", {}, "none"],
  ])("%s starts beside the first, which keeps running", async (_name, options, kind) => {
    const shop = await open();
    if (kind === "none") shop.contents.set("up", { kind });
    await shop.up(web(1, options));
    const [first] = shop.cluster.tasks("shop_web");
    expect(await shop.stackDeploy(web(3, options))).toBe("");
    expect([shop.nodes(), shop.cluster.tasks("shop_web")[0]]).toEqual([shop.atHome(3), first]);
  });

  test.each([
    ["with a folder of its own", "/srv/up-{{.Task.Slot}}:/up"],
    ["with a volume of its own", "up-{{.Task.Slot}}:/up"],
    ["on a share", mount("up:/up", nfs(":/up"))],
  ])("%s needs no label", async (_name, one) => {
    const shop = await open();
    await shop.up(web(1, { mounts: [one] }));
    expect([await shop.up(web(2, { mounts: [one] })), shop.problems()]).toEqual(["", []]);
  });

  test("of the autoscaler is refused for a folder beside a shared volume", async () => {
    const shop = await open();
    const spec = web(1, { Labels: RANGE, mounts: ["up:/up", "/srv/pg:/db"] });
    expect(await shop.up(spec)).toContain("folder /srv/pg");
  });

  test("of the autoscaler runs on the home", async () => {
    const shop = await open();
    expect(await shop.up(web(1, { Labels: RANGE, Placement: { MaxReplicas: 3 } }))).toBe("");
    await shop.pin(3);
    expect(shop.nodes()).toEqual(shop.atHome(3));
    await expect(shop.pin(4)).rejects.toThrow("max_replicas_per_node is 3");
  });
});

describe.each([
  ["that the node makes", {}],
  ["of the project", { "skep.paths": '{"/srv/pg":{"Node":"b"}}' }],
  ["that the deploy has found", { "skep.paths": '{"/srv/pg":{"Node":"b","Found":true}}' }],
])("a folder %s", (_name, notes) => {
  const REFUSAL = /2 replicas would write the folder \/srv\/pg on host-.*skep.volume=shared[^=]*$/;
  const db = (replicas, labels = {}) =>
    web(replicas, { mounts: ["/srv/pg:/db"], Labels: { ...notes, ...labels } });

  test("gets a second writer only with the label shared", async () => {
    const shop = await open();
    await shop.up(db(1));
    const [home] = shop.nodes();
    await expect(shop.scale(2)).rejects.toThrow(REFUSAL);
    expect(await shop.up(db(2), { guard: "accept" })).toMatch(REFUSAL);
    await shop.scale(0);
    expect(await shop.up(db(2))).toMatch(REFUSAL);
    await shop.down();
    expect(await shop.up(db(2))).toMatch(REFUSAL);
    expect([await shop.up(db(2, SHARED)), shop.nodes()]).toEqual(["", [home, home]]);
  });

  test("takes replicas while it has no data, and after that as many as it had", async () => {
    const shop = await open();
    await shop.up(db(1));
    shop.contents.set("/srv/pg", { kind: "none" });
    expect(await shop.up(db(2))).toBe("");
    shop.contents.clear();
    await shop.scale(0);
    await shop.up(db(0, { other: "label" }));
    await shop.scale(3);
    await shop.scale(0);
    await shop.down();
    expect([await shop.up(db(2)), shop.nodes().length]).toEqual(["", 2]);
  });

  test("keeps the replicas of its first deploy through a time without any", async () => {
    const shop = await open();
    await shop.up(db(2));
    await shop.scale(0);
    await shop.scale(2);
    await shop.down();
    expect([await shop.up(db(2)), shop.nodes().length]).toEqual(["", 2]);
  });
});

test("a share gets a second server of a known database only with the label shared", async () => {
  const shop = await open();
  const db = (replicas, Labels?) =>
    web(replicas, { mounts: [mount("up:/db", nfs(":/db"))], Image: "postgres:17", Labels });
  await shop.up(db(1));
  await expect(shop.scale(2)).rejects.toThrow("2 replicas would write the volume up, which has");
  await shop.down();
  expect(await shop.up(db(2))).toContain("skep.volume=shared");
  expect(await shop.up(db(2, SHARED))).toBe("");
});

describe("replicas that share", () => {
  test.each([
    ["more of them", (shop) => shop.scale(3)],
    ["none of them", (shop) => shop.scale(0)],
    ["a removal", (shop) => shop.down()],
    ["none of them and a removal", (shop) => shop.scale(0).then(shop.down)],
  ])("need no label after %s", async (_name, pause) => {
    const shop = await open();
    await shop.up(web(2));
    const home = shop.atHome(2);
    await pause(shop);
    expect(await shop.stackDeploy(web(2))).toBe("");
    expect([shop.nodes(), shop.problems()]).toEqual([home, []]);
  });

  test("stay on the home when they go back to the version of a single replica", async () => {
    const shop = await open();
    await shop.up(web(1));
    await shop.up(web(2, { Image: "pg:2", Labels: SHARED }));
    await shop.cluster.run(30);
    await shop.returnTo(1);
    await shop.cluster.run(30);
    expect(shop.nodes()).toEqual(shop.atHome(2));
  });

  test("start a new task first in an update", async () => {
    const shop = await open();
    const spec = (Image) => ({ ...web(2, { Image }), UpdateConfig: { Order: "start-first" } });
    await shop.up(spec("pg:1"));
    await shop.up(spec("pg:2"), { seconds: 0 });
    const counts = new Set();
    for (let step = 0; step < 200; step++) {
      await shop.cluster.run(0.1);
      counts.add(shop.nodes().length);
    }
    expect([Math.min(...counts), shop.nodes()]).toEqual([2, shop.atHome(2)]);
  });

  test.each([
    ["a limit per node", { Placement: { MaxReplicas: 1 } }, "max_replicas_per_node is 1"],
    ["a port in host mode", { EndpointSpec: HOST_PORT }, "the port 80 in host mode"],
  ])("are refused with %s, unless the volume may be anywhere", async (_name, options, why) => {
    const shop = await open();
    await shop.up(web(1, { ...options, Labels: SHARED }));
    await expect(shop.scale(2)).rejects.toThrow(why);
    expect(await shop.up(web(2, { ...options, Labels: { "skep.volume": "anywhere" } }))).toBe("");
    expect(new Set(shop.nodes()).size).toBe(2);
  });

  test("are not begun for slots whose own volumes are on several nodes", async () => {
    const shop = await open();
    const mounts = ["conf:/conf:ro", "own-{{.Task.Slot}}:/own"];
    shop.contents.set("conf", { kind: "none" });
    for (const replicas of [3, 1, 3]) expect(await shop.up(web(replicas, { mounts }))).toBe("");
    expect(shop.nodes()).toEqual(["a", "b", "c"]);
  });
});

test("a global service that would split a volume is told of the label that accepts that", async () => {
  const shop = await open();
  await shop.up(web(1));
  await shop.down();
  const global = (Labels?) => ({ ...web(1, { Labels }), Mode: { Global: {} } });
  expect(await shop.up(global())).toMatch(/not all see the same data.*skep.volume=anywhere/);
  expect(await shop.up(global({ "skep.volume": "anywhere" }))).toBe("");
});

describe("replicas with a volume on each node", () => {
  test("get no home from a time without any, also beside another such service", async () => {
    const shop = await open();
    const both = (first, second) => [web(first), app("api", ["up:/up"], { Replicas: second })];
    await shop.stackDeploy(both(2, 2));
    for (const counts of [
      [0, 2],
      [0, 0],
      [2, 0],
      [2, 2],
    ])
      expect([await shop.up(both(...counts)), shop.problems()]).toEqual(["", []]);
    expect(shop.cluster.homes()).toEqual({});
  });

  test("are told how to share it when they ask for a backup", async () => {
    const shop = await open();
    await shop.stackDeploy(web(2));
    const refusal = await shop.up(web(2, { Labels: { "skep.backup": "manual" } }));
    expect(refusal).toMatch(/first run one replica.*skep.volume=shared/);
  });

  test("are refused once another service has written the volume alone", async () => {
    const shop = await open();
    await shop.stackDeploy(web(2));
    await shop.scale(0);
    await shop.cluster.create("load", app("load", ["up:/in"], { Image: "load" }));
    await shop.cluster.run(4);
    await shop.cluster.remove("load");
    await expect(shop.scale(2)).rejects.toThrow(ONE_WRITER);
  });

  test("are guarded if the last one is away from the home's data", async () => {
    const shop = await open();
    await shop.up(web(1));
    const [home] = shop.nodes();
    await shop.up(web(2, { Labels: { "skep.volume": "anywhere" } }));
    await shop.cluster.setAvailability(home, "drain");
    await shop.cluster.run();
    expect(await shop.up(web(2))).toContain("not all see the same data");
    await shop.scaleUnchecked(2, { Labels: { "com.docker.stack.namespace": "shop" } });
    expect(await shop.up(web(1))).toContain("skep service scale shop_web=0");
    await shop.scale(0);
    await shop.cluster.setAvailability(home, "active");
    expect([await shop.up(web(1)), shop.nodes()]).toEqual(["", [home]]);
  });
});

describe("a volume that an earlier release has split", () => {
  async function split() {
    const shop = await open();
    await shop.up(web(1));
    await shop.scaleUnchecked(2);
    return shop;
  }

  test("is a problem, and the first replica waits for its data and is the last to go", async () => {
    const shop = await split();
    const { cluster } = shop;
    const [home] = shop.atHome(1);
    expect(shop.problems()).toMatchObject([{ title: expect.stringMatching(/^shop_web.2 runs/) }]);
    await cluster.setAvailability(home, "drain");
    await cluster.run(30);
    expect(shop.nodes()).toHaveLength(1);
    const first = cluster.tasks("shop_web").findLast(({ slot }) => slot === 1);
    expect(first.status.err).toMatch(/waits for volume up.*scale shop_web=1/);
    await shop.up(web(1));
    await cluster.setAvailability(home, "active");
    await cluster.run();
    expect([shop.nodes(), cluster.homes(), shop.problems()]).toEqual([[home], { up: home }, []]);
  });

  test.each([
    ["an update", (shop) => shop.up(web(2, { Labels: SHARED }))],
    ["no replica", (shop) => shop.scale(0)],
    ["a removal", (shop) => shop.down()],
    ["its acceptance and a removal", (shop) => shop.accept("shop_web").then(shop.down)],
  ])("stays on each node after %s", async (_name, step) => {
    const shop = await split();
    await step(shop);
    expect(await shop.up(web(3))).toBe("");
    expect(shop.nodes()).toEqual(["a", "b", "c"]);
  });

  test.each([
    ["by scaling", split],
    ["in its first deploy", () => open().then((shop) => shop.stackDeploy(web(2)).then(() => shop))],
  ])("%s has a notice, whose steps keep the replica that gets the files", async (_name, make) => {
    const shop = await make();
    const { nodeId } = shop.cluster.tasks("shop_web")[0];
    expect(shop.notices()).toEqual([
      expect.stringMatching(
        /`docker cp shop_web.2:\/up\/. - \| docker cp - shop_web.1:\/up`.*scale shop_web=1.*=shared/,
      ),
    ]);
    await shop.scale(1);
    expect(await shop.up(web(2, { Labels: SHARED }))).toBe("");
    expect([shop.nodes(), shop.notices(), shop.problems()]).toEqual([[nodeId, nodeId], [], []]);
  });

  /** Removes the stack, and records the other node's volume as that node's list does. */
  async function remove(shop, isByEarlierRelease) {
    const nodeId = ["a", "b"].find((id) => id !== shop.atHome(1)[0]);
    await shop.down();
    await shop.cluster.store.update((tx) => {
      const copy = { id: "copy", volume: "up", name: "up", role: "other", nodeId, hostname: "h" };
      tx.create(
        "volumeCopy",
        newCopy(copy, (id) => tx.get("node", id)),
      );
      if (!isByEarlierRelease) return;
      for (const { writers, ...record } of [...tx.all("mountRecord")]) {
        if (record.state === "split") tx.remove("mountRecord", record.id);
        else tx.update("mountRecord", record);
      }
    });
  }

  test("and removed is not reduced to the home's data", async () => {
    const shop = await split();
    await remove(shop, true);
    expect(await shop.up(web(3, { Labels: SHARED }))).toMatch(
      /not all see the same data.*volume=anywhere/,
    );
    expect(await shop.up(web(3), { guard: "accept" })).toBe("");
    expect(shop.nodes()).toEqual(["a", "b", "c"]);
  });

  test("is shared after a merge and a removal, although its copies stay", async () => {
    const shop = await split();
    await shop.scale(1);
    await remove(shop, false);
    expect([await shop.up(web(2, { Labels: SHARED })), shop.nodes()]).toEqual(["", shop.atHome(2)]);
  });

  test("is shared from the next change on if no replica has left the home", async () => {
    const shop = await open();
    await shop.up(web(1, { on: "b" }));
    await shop.scaleUnchecked(2);
    const running = () => [
      shop.cluster.store.view((tx) => tx.by("service", "name", "shop_web")[0].specVersion),
      shop.cluster.tasks("shop_web"),
    ];
    const before = running();
    // This deploy notes that the count is now the file's, and leaves the spec.
    await shop.up(web(2, { on: "b" }));
    expect(running()).toEqual(before);
    expect(await shop.up(web(3))).toBe("");
    await shop.cluster.run(30);
    expect(shop.nodes()).toEqual(["b", "b", "b"]);
  });
});
