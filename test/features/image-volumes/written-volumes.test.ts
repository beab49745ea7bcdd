/** Anonymous volumes through Docker's API, with the real managers' duties and agents on virtual time. */
import { describe, expect, test } from "vitest";
import { exposedVolumes } from "../../../manager/features/backup-places/exposed.ts";
import { imageVolumeNotices } from "../../../manager/features/image-volumes/notices.ts";
import { keepWritten } from "../../../manager/image-volumes/written.ts";
import { leftDataOf } from "../../../manager/volumes/mounts/separated.ts";
import { MAX_PATHS } from "../../../shared/domain/volumes/image-volumes.ts";
import { DataCluster } from "../volumes/data-model/data-cluster.ts";
import { Terminal } from "../volumes/data-model/terminal.ts";

const START_FIRST = { UpdateConfig: { Order: "start-first" } };

function db({ Image = "db:1", Env = [], Mounts = [], Replicas = 1, ...more } = {}) {
  const Placement = { Constraints: ["node.role==worker"] };
  const TaskTemplate = { ContainerSpec: { Image, Env, Mounts }, Placement };
  return { Name: "db", Mode: { Replicated: { Replicas } }, TaskTemplate, ...more };
}

/** The images `db:*` have a `VOLUME` at `path`. A task writes only when the test says so. */
async function running(spec = db(), policy?: "anywhere", path = "/data") {
  const cluster = await DataCluster.start(policy);
  cluster.writeOnce = () => {};
  for (const { machine } of cluster.hosts)
    machine.volumesOfImage = (image) => (image.startsWith("db:") ? [path] : []);
  const { api } = new Terminal(cluster);
  const send = async (path: string, body?: object, method = "POST") => {
    await cluster.during(api.call(path, { method, body }));
    await cluster.run(20);
  };
  const service = () => cluster.store.view((tx) => tx.by("service", "name", "db")[0]);
  const containers = () =>
    cluster.hosts.flatMap((host) =>
      [...host.machine.containers]
        .filter(([, { state }]) => state === "running")
        .map(([id, { mounts }]) => ({ id, host, volume: mounts[0]?.Source })),
    );
  const folderOf = ({ host, volume }) => host.machine.folderOf(volume);
  const write = (one = containers()[0]) => cluster.ledger.write(one.volume, folderOf(one));
  await cluster.run(1);
  await send("/services/create", spec);
  return {
    cluster,
    send,
    service,
    containers,
    write,
    /** The number of writes that each running task has. */
    writes: () => containers().map((one) => (one.volume ? folderOf(one).writes.size : 0)),
    volumeCount: () => cluster.hosts.flatMap(({ machine }) => [...machine.engineVolumes]).length,
    update: (next: object, version = service().meta.versionIndex, query = "") =>
      send(`/services/db/update?version=${version}${query}`, next),
    remove: () => send("/services/db", undefined, "DELETE"),
    async crash() {
      for (const { id, host } of containers()) host.machine.end(id, 1);
      await cluster.run(20);
    },
    /** The task writes while it is being stopped, as Redis does. */
    writeAtStop(one = containers()[0]) {
      const { machine } = one.host;
      const stop = machine.stop.bind(machine);
      machine.stop = async (id) => {
        await stop(id);
        if (id === one.id) write(one);
      };
    },
  };
}

describe("a single replica that has written its anonymous volume", () => {
  test.each([
    ["of its image", db()],
    ["of its spec", db({ Image: "app", Mounts: [{ Type: "volume", Target: "/own" }] })],
  ])("%s keeps it through a crash, an update, a rollback and a removal", async (_, spec) => {
    const { crash, remove, send, service, update, write, writes } = await running(spec);
    write();
    await crash();
    await update({ ...spec, TaskTemplate: { ...spec.TaskTemplate, ForceUpdate: 1 } });
    await update(spec, service().meta.versionIndex, "&rollback=previous");
    expect(writes()).toEqual([1]);
    await remove();
    await send("/services/create", spec);
    expect(writes()).toEqual([1]);
  });

  test("keeps its task, also when a client sends the spec that it read before", async () => {
    const { cluster, containers, service, update, write } = await running();
    const [before, read] = [containers(), service()];
    write();
    await cluster.run(3);
    expect(cluster.homes()).toEqual({ [before[0].volume]: before[0].host.nodeId });
    await update(read.spec, read.meta.versionIndex);
    expect(containers()[0].id).toBe(before[0].id);
  });

  test.each([
    ["an update", {}],
    ["an update that starts first", START_FIRST],
  ])("as it stops for %s gives it to the new version", async (_, more) => {
    const { containers, service, update, writeAtStop, writes } = await running(db(more));
    writeAtStop();
    await update(db({ ...more, Image: "db:2" }));
    const [{ id, host }] = containers();
    expect([writes(), host.machine.containers.get(id).image]).toEqual([[1], "db:2"]);
    expect(service().updateStatus.state).toBe("completed");
  });

  test("as it is removed gives it to the next service of that name and program", async () => {
    const { remove, send, writeAtStop, writes } = await running();
    writeAtStop();
    await remove();
    await send("/services/create", db());
    expect(writes()).toEqual([1]);
    await remove();
    await send("/services/create", db({ Image: "web" }));
    expect(writes()).toEqual([0]);
  });

  test("while skepd was away keeps it after a reboot", async () => {
    const { cluster, containers, write, writes } = await running();
    const [{ host }] = containers();
    await host.killSkepd();
    write();
    host.machine.powerOff();
    await host.startSkepd();
    await cluster.run(30);
    expect(writes()).toEqual([1]);
  });

  test("as it ended keeps it, although skepd restarts before the leader hears of that", async () => {
    const { cluster, containers, remove, write, writes } = await running();
    const [{ id, host }] = containers();
    const notes = () => host.machine.disk.namesIn("/var/lib/skep/volume-transfers/written");
    host.isCutOff = true;
    write();
    host.machine.end(id, 1);
    await cluster.run(2);
    await host.powerOff();
    await host.startSkepd();
    await cluster.run(30);
    expect([writes(), notes()]).toEqual([[1], [id]]);
    await remove();
    expect(notes()).toEqual([]);
  });

  test("while it was cut off gets it back with its node", async () => {
    const { cluster, containers, write, writes } = await running();
    const [{ host }] = containers();
    host.isCutOff = true;
    write();
    await cluster.run(90);
    expect(writes().toSorted()).toEqual([0, 1]);
    host.isCutOff = false;
    await cluster.run(90);
    expect(writes()).toEqual([1]);
  });

  test("while it was cut off is a problem if its successor has written too", async () => {
    const { cluster, containers, write } = await running();
    const [{ host, volume }] = containers();
    host.isCutOff = true;
    await cluster.run(90);
    for (const one of containers()) write(one);
    await cluster.run(3);
    host.isCutOff = false;
    await cluster.run(90);
    const records = cluster.store.view((tx) => [...tx.all("mountRecord")]);
    expect(records).toMatchObject([{ state: "left", name: volume, target: "/data" }]);
  });

  test("as one of two keeps it when it is the only one", async () => {
    const { cluster, containers, crash, update, write, writes } = await running(
      db({ Replicas: 2 }),
    );
    for (const one of containers()) write(one);
    await cluster.run(10);
    expect(cluster.homes()).toEqual({});
    await update(db());
    await crash();
    expect(writes()).toEqual([1]);
  });

  test("is not replaced by an empty one under another name in its stack", async () => {
    const Labels = { "com.docker.stack.namespace": "shop" };
    const { cluster, remove, send, write } = await running(db({ Labels }));
    write();
    await cluster.run(3);
    await remove();
    await send("/services/create", db({ Labels, Name: "web", Image: "nginx" }));
    await expect(send("/services/create", db({ Labels, Name: "pg" }))).rejects.toThrow("/data");
  });

  test("as it is renamed is a problem of its successor, and of no other service", async () => {
    const Labels = { "com.docker.stack.namespace": "shop" };
    const { cluster, containers, send, writeAtStop } = await running(db({ Labels }));
    const [old] = containers();
    writeAtStop(old);
    await send("/services/create", db({ Labels, Name: "second", Env: ["ROLE=second"] }));
    const stopped = Promise.withResolvers();
    const { stop } = old.host.machine;
    old.host.machine.stop = (id) => stopped.promise.then(() => stop(id));
    const { api } = new Terminal(cluster);
    await cluster.during(api.call("/services/db", { method: "DELETE" }));
    for (const body of [db({ Labels, Name: "pg" }), db({ Labels, Name: "web", Image: "nginx" })])
      await cluster.during(api.call("/services/create", { method: "POST", body }));
    stopped.resolve();
    await cluster.run(20);
    const left = cluster.store.view((tx) =>
      [...tx.all("service")].flatMap((service) => leftDataOf(tx, service)),
    );
    expect(left).toMatchObject([{ service: "pg", target: "/data", name: old.volume }]);
  });

  test("is refused a mount that would leave the data", async () => {
    const { update, write } = await running();
    write();
    const Mounts = [{ Type: "volume", Source: "other", Target: "/data" }];
    await expect(update(db({ Mounts }))).rejects.toThrow("nothing was changed");
  });
});

describe("an empty volume that an update renews", () => {
  const VolumeOptions = { Labels: { "skep.lasting": "image" } };
  const Mounts = [{ Type: "volume", Source: "db_data", Target: "/data", VolumeOptions }];

  /** The old task writes as it stops. `filesOf` says what an image has at /data. */
  async function updated(filesOf) {
    const db1 = await running(db({ ...START_FIRST, Mounts }));
    for (const { machine } of db1.cluster.hosts) machine.filesOfImage = filesOf;
    db1.writeAtStop();
    await db1.update(db({ ...START_FIRST, Image: "db:2" }));
    await db1.cluster.run(30);
    const records = db1.cluster.store.view((tx) => [...tx.all("mountRecord")]);
    return { ...db1, records };
  }

  test("is mounted again if the old task writes it as it stops", async () => {
    const { containers, records, writes } = await updated(() => "none");
    const [{ id, host }] = containers();
    expect([writes(), host.machine.containers.get(id).image, records]).toEqual([[1], "db:2", []]);
  });

  test("is reported as left instead if it would hide the new image's files", async () => {
    const { records, writes } = await updated((image) => ({ digest: image }));
    expect(writes()).toEqual([0]);
    expect(records).toMatchObject([{ state: "left", name: "db_data" }]);
  });
});

test("a node can't make up any number of volumes that an ending task has left", async () => {
  const { cluster, containers, service, write } = await running();
  const [{ id }] = containers();
  const { specVersion } = service();
  write();
  await cluster.run(3);
  const left = await cluster.store.update((tx) => {
    tx.update("task", { ...tx.get("task", id), specVersion, desiredState: "shutdown" });
    for (let n = 0; n < 100; n++) keepWritten(tx, id, { "/data": String(n).padStart(64, "0") });
    return [...tx.all("mountRecord")];
  });
  expect(left).toHaveLength(MAX_PATHS);
});

test.each([
  ["waits for its node with data", true, 0],
  ["fails over without data", false, 1],
])("a single replica %s", async (_, hasData, count) => {
  const { cluster, containers, write } = await running();
  if (hasData) write();
  await cluster.run(2);
  await containers()[0].host.powerOff();
  await cluster.run(120);
  expect(containers()).toHaveLength(count);
});

test.each([
  ["the label", db({ Labels: { "skep.image-volumes": "discard" } }), undefined],
  ["the policy anywhere", db(), "anywhere"],
  ["two replicas", db({ Replicas: 2 }), undefined],
])("the data end with their task under %s", async (_, spec, policy) => {
  const { containers, crash, remove, volumeCount, write, writes } = await running(spec, policy);
  for (const one of containers()) write(one);
  await crash();
  expect(new Set(writes())).toEqual(new Set([0]));
  await remove();
  expect(volumeCount()).toBe(0);
});

test("the volumes without data go with their containers, also beside one that is kept", async () => {
  const { cluster, remove, update, volumeCount, write } = await running(db({ Image: "app" }));
  for (const { machine } of cluster.hosts) machine.volumesOfImage = () => ["/data", "/code"];
  await update(db());
  write();
  await update(db({ Image: "db:2" }));
  await remove();
  expect(volumeCount()).toBe(1);
});

const noticesOf = ({ store, clock }) =>
  store.view((tx) => imageVolumeNotices({ tx, now: clock.now() })).map(({ text }) => text);

describe("a scratch VOLUME", () => {
  const KEEP = { Labels: { "skep.image-volumes": "keep" } };

  test("ties no service, and leaves no volume behind", async () => {
    const shop = await running(db(), undefined, "/var/cache/app");
    shop.write();
    await shop.crash();
    expect([shop.writes(), shop.cluster.homes()]).toEqual([[0], {}]);
    shop.write();
    await shop.update(db({ Replicas: 2 }));
    expect(shop.containers()).toHaveLength(2);
    await shop.remove();
    expect(shop.volumeCount()).toBe(0);
  });

  test("is kept from the moment that a label asks, and until the label discard", async () => {
    const shop = await running(db(), undefined, "/tmp");
    shop.write();
    await shop.update(db(KEEP));
    await shop.crash();
    expect([shop.writes(), noticesOf(shop.cluster)]).toEqual([[1], []]);
    await shop.update(db({ Env: ["A=1"] }));
    expect([shop.writes(), noticesOf(shop.cluster)]).toEqual([
      [1],
      [expect.stringMatching(/^db keeps its image's VOLUME \/tmp.* skep.image-volumes=discard/)],
    ]);
    await shop.update(db({ Labels: { "skep.image-volumes": "discard" } }));
    expect([shop.writes(), noticesOf(shop.cluster)]).toEqual([[0], []]);
  });
});

test("the status says for an hour that a new service has a removed one's data", async () => {
  const { cluster, remove, send, write } = await running();
  write();
  await cluster.run(3);
  expect(noticesOf(cluster)).toEqual([]);
  await remove();
  await send("/services/create", db());
  expect(noticesOf(cluster)).toEqual([
    expect.stringMatching(
      /^db: .* left in \/data.* `skep service rm db` and `skep volume rm \w{64}`/,
    ),
  ]);
  const later = { store: cluster.store, clock: { now: () => cluster.clock.now() + 3_600_000 } };
  expect(noticesOf(later)).toEqual([]);
});

test("the VOLUME of several replicas lacks a backup once one of them has written it", async () => {
  const { cluster, write } = await running(db({ Replicas: 2 }));
  const exposed = () => cluster.store.view((tx) => exposedVolumes(tx, [])).map(({ name }) => name);
  expect(exposed()).toEqual([]);
  write();
  await cluster.run(3);
  expect(exposed()).toEqual(["db's /data"]);
});
