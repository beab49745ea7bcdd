/** The volumes of an image's `VOLUME`, with the managers' own duties and a model of the disks. */

import { describe, expect, test } from "vitest";
import { removeService } from "../../../manager/control/service-writes.ts";
import { deployStack } from "../../../manager/features/stacks/deploy.ts";
import { rollBackStack } from "../../../manager/features/stacks/rollback.ts";
import { rolledBackService } from "../../../manager/orchestrator/next-spec.ts";
import { FEATURES } from "../../../manager/process/features.ts";
import { DutyViews } from "../../../manager/topics/duty-views.ts";
import { withPresentVolumes } from "../../../manager/volumes/lasting-mounts.ts";
import { firstNameOf } from "../../../shared/domain/volumes/image-volumes.ts";
import { mountsOf } from "../../../shared/domain/volumes/kept-mounts.ts";
import { lastingName } from "../../../shared/node/lasting-name.ts";
import { newId } from "../../../shared/util/ids.ts";
import { seededRng } from "../../../shared/util/rng.ts";
import { MoveCluster } from "../../lib/move-cluster.ts";
import { newReview } from "../../lib/review.ts";

const USUAL = lastingName("shop_db", "/data", "1");
const ANONYMOUS = "a".repeat(64);
const PLACEHOLDER = {
  Type: "volume",
  Source: lastingName("shop_db", "/data", "{{.Task.Slot}}"),
  Target: "/data",
};

function db({
  Replicas = 1,
  Labels = {},
  UpdateConfig,
  Mode,
  Name = "shop_db",
  ...container
} = {}) {
  const TaskTemplate = { ContainerSpec: { Image: "db:1", ...container } };
  return { Name, Labels, UpdateConfig, Mode: Mode ?? { Replicated: { Replicas } }, TaskTemplate };
}

async function shopIn(policy?: "anywhere") {
  const cluster = await MoveCluster.start(policy);
  const rng = seededRng(3);
  const act = async (action, document) => {
    const now = cluster.clock.now();
    const context = {
      now,
      subject: "shop",
      client: "",
      review: newReview({ now, guard: "accept" }),
      features: FEATURES,
      newId: () => newId(rng),
    };
    const { answer } = await cluster.store.update((tx) =>
      action(JSON.parse(JSON.stringify(document)))(tx, now, { ...context, views: new DutyViews() }),
    );
    await cluster.run(8);
    return [...answer.Refusals, ...answer.Warnings].map(({ Message }) => Message).join("\n");
  };
  const service = (name = "shop_db") =>
    cluster.store.view((tx) => tx.by("service", "name", name)[0]);
  const running = () => cluster.tasks("shop_db").filter(({ status }) => status.state === "running");
  /** As `skep up`, with what skepd has seen. */
  const up = (
    spec = db(),
    { Paths = ["/data"], Volumes = {}, mode = "keep", others = [] } = {},
  ) => {
    const task = running()[0] ?? cluster.tasks("shop_db").at(-1);
    const Container = task && Volumes !== null ? { TaskID: task.id, Volumes } : undefined;
    return act(deployStack, {
      Spec: { Services: [spec, ...others] },
      AnonymousVolumes: mode,
      SeenVolumes: { shop_db: { Paths: Paths ?? undefined, Container } },
    });
  };
  return {
    cluster,
    service,
    running,
    up,
    /** As a client that knows nothing of lasting mounts. */
    deploy: (spec = db()) => act(deployStack, { Spec: { Services: [spec] } }),
    rollBack: () => act(rollBackStack, {}),
    remove: async () => {
      await cluster.store.update((tx) => removeService(tx, service().id, FEATURES));
      await cluster.run(4);
    },
    volumes: (name?: string) => mountsOf(service(name).spec).map(firstNameOf),
    ids: () => running().map(({ id }) => id),
  };
}

/** A service whose task has an anonymous volume at /data. */
async function oldShop(spec = db()) {
  const shop = await shopIn();
  await shop.deploy(spec);
  const node = shop.cluster.nodesOf("shop_db")[0];
  shop.cluster.machine(node).volumes.set(ANONYMOUS, "created:1");
  return {
    ...shop,
    node,
    adopt: (next = spec) => shop.up(next, { Volumes: { "/data": ANONYMOUS } }),
  };
}

describe("a new service", () => {
  test("gets no volume at a scratch path, unless a removed service has kept one there", async () => {
    const shop = await shopIn();
    const [seen, kept] = [{ Paths: ["/tmp"] }, [lastingName("shop_db", "/tmp", "1")]];
    expect([await shop.up(db(), seen), shop.volumes()]).toEqual(["", []]);
    await shop.up(db({ Env: ["A=1"], Labels: { "skep.image-volumes": "keep" } }), seen);
    await shop.up(db({ Env: ["A=2"] }), seen);
    expect(shop.volumes()).toEqual(kept);
    await shop.remove();
    expect(await shop.up(db(), seen)).toMatch(
      /a removed service .* left in \/tmp. To start afresh/,
    );
    expect(shop.volumes()).toEqual(kept);
  });

  test("is told once what changes, and keeps its volume with every client", async () => {
    const shop = await shopIn();
    expect(await shop.up()).toMatch(/VOLUME \/data .* waits .* drained.* stop-first.*=discard/);
    const { specVersion } = shop.service();
    expect([await shop.up(), shop.service().specVersion]).toEqual(["", specVersion]);
    await shop.deploy(db({ Env: ["A=1"] }));
    await shop.up(db({ Image: "db:2" }), { Paths: [] });
    expect([shop.volumes(), shop.cluster.wrong]).toEqual([[USUAL], []]);
  });

  test.each([
    ["inside it", [{ Type: "volume", Source: "v", Target: "/data/in" }], {}, ["v", USUAL]],
    ["at it", [{ Type: "volume", Source: "v", Target: "/data/" }], {}, ["v"]],
    ["of the engine's options", [], { "skep.engine-options": '{"Tmpfs":{"/data":"rw"}}' }, []],
  ])("with a mount %s", async (_, Mounts, Labels, volumes) => {
    const shop = await shopIn();
    await shop.up(db({ Mounts, Labels }));
    expect(shop.volumes()).toEqual(volumes);
  });

  test.each([
    ["several replicas", { Replicas: 2 }],
    ["a global service", { Mode: { Global: {} } }],
    ["a job", { Mode: { ReplicatedJob: {} } }],
    ["the label", { Labels: { "skep.image-volumes": "discard" } }],
  ])("gets no volume with %s", async (_, spec) => {
    const shop = await shopIn();
    expect([await shop.up(db(spec)), shop.volumes()]).toEqual(["", []]);
  });

  test.each([undefined, "anywhere"])(
    "follows a drain and waits for a dead node: %s",
    async (policy) => {
      const { cluster, up } = await shopIn(policy);
      await up(db({ UpdateConfig: { Order: "start-first" } }));
      const first = cluster.nodeOf("shop_db");
      await up(db({ UpdateConfig: { Order: "start-first" }, Env: ["A=1"] }));
      await cluster.setAvailability(first, "drain");
      await cluster.run(20);
      const second = cluster.nodeOf("shop_db");
      expect([second === first, cluster.machine(first).mostWriters]).toEqual([false, 1]);
      await cluster.setState(second, "down");
      await cluster.run(60);
      expect([cluster.nodesOf("shop_db"), cluster.wrong]).toEqual([[second], []]);
    },
  );

  test("does not move a volume that the user has named", async () => {
    const { cluster, up } = await shopIn();
    const Mounts = [{ Type: "volume", Source: "v", Target: "/v" }];
    expect(await up(db({ Mounts }))).not.toContain("drained");
    await cluster.setAvailability(cluster.nodeOf("shop_db"), "drain");
    await cluster.run(20);
    expect([cluster.moves(), cluster.nodesOf("shop_db")]).toEqual([[], []]);
  });

  test("keeps the first slot when it is scaled up and down, also while that waits", async () => {
    const { cluster, up, ids } = await shopIn();
    await up();
    const [before, node] = [ids(), cluster.nodeOf("shop_db")];
    await up(db({ Replicas: 3 }));
    expect([ids().length, ids()[0], Object.keys(cluster.homes())]).toEqual([3, before[0], [USUAL]]);
    await cluster.setAvailability(node, "drain");
    await cluster.run(8);
    await up();
    await cluster.run(20);
    expect(cluster.machine(cluster.nodeOf("shop_db")).volumesInUse()).toEqual([USUAL]);
  });

  test("is told where the data stay when it mounts something else", async () => {
    const shop = await shopIn();
    await shop.up();
    const Mounts = [{ Type: "volume", Source: "v", Target: "/data" }];
    expect(await shop.up(db({ Mounts }))).toContain(`stay in the volume ${USUAL}`);
  });

  test("goes back to an image without the VOLUME with no mount over its files", async () => {
    const shop = await shopIn();
    await shop.up(db(), { Paths: [] });
    await shop.up(db({ Image: "db:2" }));
    await shop.rollBack();
    expect(shop.volumes()).toEqual([]);
  });
});

describe("a service that runs with an anonymous volume", () => {
  test.each([
    ["of its image", db()],
    ["of its file", db({ Mounts: [{ Type: "volume", Target: "/data" }] })],
  ])("%s keeps its task, which moves with it", async (_, spec) => {
    const { cluster, adopt, ids, node, volumes } = await oldShop(spec);
    const before = ids();
    expect(await adopt()).toContain(ANONYMOUS);
    expect([ids(), volumes(), cluster.homes()]).toEqual([
      before,
      [ANONYMOUS],
      { [ANONYMOUS]: node },
    ]);
    await cluster.setAvailability(node, "drain");
    await cluster.run(20);
    expect(cluster.machine(cluster.nodeOf("shop_db")).volumesInUse()).toEqual([ANONYMOUS]);
  });

  test("keeps it when the file begins to list the path", async () => {
    const { adopt, volumes } = await oldShop();
    await adopt(db({ Mounts: [PLACEHOLDER] }));
    expect(volumes()).toEqual([ANONYMOUS]);
  });

  test("is not restarted for a VOLUME that its container lacks", async () => {
    const { ids, up, volumes } = await oldShop();
    const before = ids();
    await up();
    expect([ids(), volumes()]).toEqual([before, []]);
    await up(db({ Env: ["A=1"] }));
    expect(volumes()).toEqual([USUAL]);
  });

  test.each([{ "/data": ANONYMOUS }, null])(
    "does not run again after its end: %j",
    async (Volumes) => {
      const spec = db();
      spec.TaskTemplate.RestartPolicy = { Condition: "on-failure" };
      const { cluster, node, up, volumes } = await oldShop(spec);
      cluster.machine(node).endAll(0);
      await cluster.run(4);
      await up(spec, { Volumes });
      expect(cluster.tasks("shop_db").map(({ status }) => status.state)).toEqual(["complete"]);
      expect(volumes()).toEqual(Volumes ? [ANONYMOUS] : []);
    },
  );

  test("keeps it in a deploy that replaces the task, and in rollbacks", async () => {
    const { cluster, adopt, deploy, ids, rollBack, service, volumes } = await oldShop();
    await deploy(db({ Image: "db:2" }));
    const before = ids();
    await adopt(db({ Image: "db:3" }));
    expect([ids().length, ids()[0] === before[0]]).toEqual([1, false]);
    const back = rolledBackService({ ...service(), previousSpec: db() }, undefined, 0);
    expect(mountsOf(back.service.spec).map(firstNameOf)).toEqual([ANONYMOUS]);
    await rollBack();
    expect([service().spec.TaskTemplate.ContainerSpec.Image, volumes()]).toEqual([
      "db:2",
      [ANONYMOUS],
    ]);
    expect(cluster.machine(cluster.nodeOf("shop_db")).volumesInUse()).toEqual([ANONYMOUS]);
  });

  test("keeps it when its container is removed, and finds it in the next stack", async () => {
    const { cluster, adopt, node, remove, up, volumes } = await oldShop();
    await adopt();
    const machine = cluster.machine(node);
    const kept: unknown[] = [];
    machine.remove = async (id, _signal, keepsVolumes) => {
      kept.push(keepsVolumes);
      machine.containers.delete(id);
    };
    await remove();
    await up();
    expect([kept, volumes(), cluster.nodeOf("shop_db")]).toEqual([[true], [ANONYMOUS], node]);
  });

  test("in another slot than the first keeps its task, and never shares the volume", async () => {
    const { cluster, deploy, ids, running, up } = await oldShop(db({ Replicas: 3 }));
    await cluster.setState(running()[0].nodeId, "down");
    await deploy();
    const [{ id, slot, nodeId }] = running().filter(
      ({ desiredState }) => desiredState === "running",
    );
    await cluster.setState(running()[0].nodeId, "ready");
    await cluster.run(8);
    cluster.machine(nodeId).volumes.set(ANONYMOUS, "created:1");
    await up(db(), { Volumes: { "/data": ANONYMOUS } });
    expect([slot > 1, ids()]).toEqual([true, [id]]);
    await up(db({ Replicas: 3 }));
    await cluster.run(30);
    const inUse = ["a", "b", "c"].flatMap((node) => cluster.machine(node).volumesInUse());
    expect(inUse.toSorted()).toEqual(["", "", ANONYMOUS]);
  });

  test.each(["keep", "renew"])("in another slot gets a new volume too: %s", async (mode) => {
    const { cluster, deploy, running, service, up, volumes } = await oldShop(db({ Replicas: 3 }));
    const inUse = () => ["a", "b", "c"].flatMap((node) => cluster.machine(node).volumesInUse());
    const first = running()[0].nodeId;
    await cluster.setState(first, "down");
    await deploy();
    await cluster.setState(first, "ready");
    await cluster.run(8);
    await up(db({ Image: "db:2" }), { mode });
    const [name] = volumes();
    expect([running()[0].slot > 1, inUse()]).toEqual([true, [name]]);
    await up(db({ Image: "db:3" }));
    const scaled = { ...service().spec, Mode: { Replicated: { Replicas: 3 } } };
    await deploy(scaled);
    await cluster.run(20);
    expect(inUse().toSorted()).toEqual(["", "", name]);
    const back = withPresentVolumes(scaled, service().spec);
    expect(mountsOf(back)).toEqual(mountsOf(service().spec));
  });

  test("holds up no deploy that leaves it unchanged while its node does not answer", async () => {
    const { adopt, ids, up, volumes } = await oldShop();
    const before = ids();
    expect([await up(db(), { Volumes: null }), ids(), volumes()]).toEqual(["", before, []]);
    await adopt();
    expect([ids(), volumes()]).toEqual([before, [ANONYMOUS]]);
  });

  test.each([
    [
      "its node does not answer",
      null,
      /has not said which volume .* \/data.* data, give the service/,
    ],
    ["its node names another service's volume", { "/data": "payroll" }, /expected an anonymous/],
  ])("is not deployed if %s", async (_, Volumes, refusal) => {
    const { ids, up, volumes } = await oldShop();
    const before = ids();
    expect(await up(db({ Env: ["A=1"] }), { Volumes })).toMatch(refusal);
    expect([ids(), volumes()]).toEqual([before, []]);
  });

  async function stoppedShop(hasUncheckedVolumes: boolean) {
    const shop = await oldShop();
    const stopped = {
      ...shop.service(),
      stoppedMs: 1,
      ...(hasUncheckedVolumes && { hasUncheckedVolumes }),
    };
    await shop.cluster.store.update((tx) => tx.update("service", stopped));
    await shop.cluster.run();
    return shop;
  }

  test("is not started by a deploy until its node answers, after a stop without it", async () => {
    const { cluster, node, running, up, adopt, volumes } = await stoppedShop(true);
    const refusal = /has not said which volume the last task/;
    await cluster.setState(node, "down");
    expect(await up(db(), { Volumes: null })).toMatch(refusal);
    expect(await up(db(), { Volumes: null, Paths: null })).toMatch(refusal);
    await cluster.setState(node, "ready");
    expect(await up(db(), { Volumes: null })).toMatch(refusal);
    await adopt();
    expect([running().map((task) => task.nodeId), volumes()]).toEqual([[node], [ANONYMOUS]]);
  });

  test("keeps it after a stop without its node and an update", async () => {
    const { cluster, node, running, adopt, volumes } = await stoppedShop(true);
    await cluster.restart("shop_db");
    await adopt();
    expect([running().map((task) => task.nodeId), volumes()]).toEqual([[node], [ANONYMOUS]]);
  });

  test("is started by a deploy without its node, after any other stop", async () => {
    const { cluster, node, running, up } = await stoppedShop(false);
    await cluster.setState(node, "down");
    await up(db(), { Volumes: null });
    expect(running()).toHaveLength(1);
  });
});

describe("an image that no node could read", () => {
  test("finds the volume of the removed service", async () => {
    const { up, remove, volumes } = await shopIn();
    await up();
    await remove();
    await up(db(), { Paths: null });
    expect(volumes()).toEqual([USUAL]);
  });
});

describe("a renewal", () => {
  test.each([
    ["an image's VOLUME", db()],
    ["a file's anonymous volume", db({ Mounts: [PLACEHOLDER] })],
  ])("gives %s a new volume, which later deploys and stacks keep", async (_, spec) => {
    const { remove, up, volumes } = await shopIn();
    await up(spec);
    expect(await up(spec, { mode: "renew" })).toContain(`stay in the volume ${USUAL}`);
    const renewed = volumes();
    expect(renewed).toEqual([expect.stringMatching(/^shop_db_\w{8}_\w{8}_1$/)]);
    await up(spec);
    await remove();
    await up(spec);
    expect(volumes()).toEqual(renewed);
  });

  test("reaches the services that borrow the volume", async () => {
    const { up, volumes } = await shopIn();
    const others = [db({ Name: "shop_reader", Mounts: [{ ...PLACEHOLDER, Source: USUAL }] })];
    await up(db({ Mounts: [PLACEHOLDER] }), { others });
    await up(db({ Mounts: [PLACEHOLDER] }), { others, mode: "renew" });
    expect([volumes("shop_reader"), volumes()[0] === USUAL]).toEqual([volumes(), false]);
  });

  test("replaces several replicas only if they have anonymous volumes", async () => {
    const { ids, up } = await shopIn();
    await up(db({ Replicas: 2 }));
    const before = ids();
    await up(db({ Replicas: 2 }), { mode: "renew", Paths: [] });
    expect(ids()).toEqual(before);
    await up(db({ Replicas: 2 }), { mode: "renew" });
    expect(ids()).not.toContain(before[0]);
  });
});
