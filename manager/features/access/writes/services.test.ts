import { describe, expect, test } from "vitest";
import { STACK_LABEL } from "../../../../shared/domain/service-labels.ts";
import { NODE_ID } from "../../../gateway/testing/gateway.ts";
import { ownerOfVolume } from "../../../store/owners.ts";
import { app, bind, denied, ok, teamsForTest, volume } from "./testing.ts";

const SOCKET = bind("/var/run/docker.sock");
const PORT = { EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 8080 }] } };
const ANONYMOUS = "a".repeat(64);

const lasting = (name) =>
  volume(name, {
    Target: "/bin",
    VolumeOptions: { Labels: { [STACK_LABEL]: "shop", "skep.lasting": "image" } },
  });

describe("an anonymous volume of a service that the caller may not change", () => {
  const container = { TaskID: "t", Volumes: { "/var/lib/db": ANONYMOUS } };

  async function running(spec) {
    const { admin, jane, named, store } = await teamsForTest();
    await ok(admin.deploy({ Services: [spec] }));
    const { id: serviceId } = named("service", "shop_web");
    const status = { state: "running", timestampMs: 0, message: "" };
    const lists = { networks: [], endpointPorts: [], assignedGeneric: [] };
    const place = { serviceId, serviceName: "shop_web", slot: 1, nodeId: NODE_ID, specVersion: 1 };
    const task = { id: "t", meta: {}, ...place, desiredState: "running", status, ...lists };
    await store.update((tx) => tx.create("task", task));
    return {
      jane,
      keep: () => jane.post("/skep/v1/services/shop_web/keep-volumes", container),
      owner: () => store.view((tx) => ownerOfVolume(tx, ANONYMOUS)),
    };
  }

  test("is kept on the caller's word if the service only has a port", async () => {
    const { keep, owner } = await running(app("web", {}, PORT));
    await ok(keep());
    expect(owner()).toBe("owner1");
  });

  test("is kept only on skepd's word if the service reaches its node", async () => {
    const spec = app("web", { Mounts: [SOCKET] });
    const { jane, keep, owner } = await running(spec);
    expect(await denied(keep())).toContain("--socket full");
    const brought = app("web", { Mounts: [SOCKET, lasting(ANONYMOUS)] });
    await denied(jane.update(brought));
    const ofOther = { shop_other: { Container: { TaskID: "u", Volumes: { "/bin": ANONYMOUS } } } };
    await denied(jane.deploy({ Services: [brought] }, { SeenVolumes: ofOther }));
    expect(owner()).toBeUndefined();
    const SeenVolumes = { shop_web: { Paths: ["/var/lib/db"], Container: container } };
    await ok(jane.deploy({ Services: [spec] }, { AnonymousVolumes: "keep", SeenVolumes }));
    expect(owner()).toBe("owner1");
  });
});

test("new code fills no new volume that a rollback would give to the admin's spec", async () => {
  const { admin, jane } = await teamsForTest();
  await ok(admin.create(app("web", { Mounts: [SOCKET] })));
  const Mounts = [lasting("shop_fresh")];
  const message = await denied(jane.update(app("web", { Mounts, Command: ["sh"] })));
  expect(message).toContain("share the volume shop_fresh");
  await ok(jane.update(app("web", { Mounts })));
});

test("an admin's name leads to a team's upload only within the team's grants", async () => {
  const { admin, client, login } = await teamsForTest();
  const Image = `proxy:3@sha256:${ANONYMOUS}`;
  const byName = client("root", undefined, [Image]);
  const proxy = (rest) => app("proxy", { Image, Mounts: [SOCKET], ...rest });
  await ok(byName.create(app("proxy", { Image }, PORT)));
  for (const { message } of [
    await byName.update(proxy()),
    await byName.deploy({ Services: [proxy()] }),
    await byName.create({ ...proxy(), Name: "shop_second" }),
  ]) {
    expect(message).toContain(`To run it, name ${Image}`);
  }
  await ok(admin.update(proxy()));
  await ok(byName.update(proxy({ Env: ["A=1"] })));
  await login("jane", "deploy", ["shop"], ["socket=full"]);
  await ok(byName.create({ ...proxy(), Name: "shop_second" }));
});

test("a check passes an admin's unchanged service without its digest, and a deploy does not", async () => {
  const { admin, jane } = await teamsForTest();
  const web = (Image, Mounts) => ({ Services: [app("web", { Image, Mounts })] });
  const mounts = [SOCKET, volume("shop_data")];
  await ok(admin.deploy(web(`app:1@sha256:${ANONYMOUS}`, mounts)));
  const refusals = async (spec) => (await ok(jane.deploy(spec, { Check: true }))).Refusals;
  expect(await refusals(web("app:1", mounts))).toEqual([]);
  expect(await refusals(web("app:1", mounts.slice(1)))).toEqual([]);
  expect(await refusals(web("app:2", mounts))).toHaveLength(1);
  expect(await denied(jane.deploy(web("app:1", mounts)))).toContain("--socket full");
});
