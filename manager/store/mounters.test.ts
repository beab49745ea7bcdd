import { expect, test } from "vitest";
import { sharesData, storagesOf } from "../../shared/domain/volumes/storage.ts";
import { mountersNear } from "./mounters.ts";
import { newMeta } from "./new-meta.ts";
import { State } from "./state.ts";

const DEEP = "/a".repeat(20);
const volume = (Source: string, VolumeOptions = {}) => ({ Type: "volume", Source, VolumeOptions });
const folder = (Source: string) => ({
  Type: "bind",
  Source,
  BindOptions: { CreateMountpoint: true },
});
const device = (name: string, Options: object) => volume(name, { DriverConfig: { Options } });

const MOUNTS = {
  data: volume("data"),
  part: volume("data", { Subpath: "inner" }),
  firstSlot: volume("logs-{{.Task.Slot}}"),
  logs: volume("logs-1"),
  srv: folder("/srv"),
  shop: folder("/srv/shop/"),
  blog: { Type: "bind", Source: "/srv/blog" },
  bound: device("bound", { o: "bind", type: "none", device: "/srv/shop/db" }),
  plain: volume("bound"),
  share: device("share", { type: "nfs", o: "addr=nas", device: ":/export" }),
  inShare: device("inner", { type: "nfs", o: "addr=nas", device: ":/export/db" }),
  deep: folder(DEEP),
  deeper: folder(`${DEEP}/b`),
};

const services = Object.entries(MOUNTS).map(([id, mount]) => ({
  id,
  meta: newMeta(),
  spec: { Name: id, TaskTemplate: { ContainerSpec: { Mounts: [{ ...mount, Target: "/data" }] } } },
}));
const state = new State();
for (const service of services) state.put("service", service);
const found = (service): readonly string[] =>
  mountersNear(state, storagesOf(service)[0]).map(({ id }) => id);

test.each(services)("finds every service that shares data with $id", (service) => {
  const [own] = storagesOf(service);
  const sharers = services.filter((other) => {
    const [theirs] = storagesOf(other);
    return sharesData(own, theirs) || sharesData(theirs, own);
  });
  expect(found(service)).toEqual(expect.arrayContaining(sharers.map(({ id }) => id)));
});

test("leaves out the services with a folder beside this one", () => {
  expect(found(state.get("service", "shop"))).toEqual(["bound", "shop", "srv"]);
});
