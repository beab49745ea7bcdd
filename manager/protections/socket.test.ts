/** A limited Docker socket, through the API. */
import { describe, expect, test } from "vitest";
import { apiAccessOf } from "../../shared/domain/labels/api-access.ts";
import { app } from "../features/stacks/testing.ts";
import { clientsForTest, ROLLBACKS } from "./testing.ts";

const SOCKET = "/var/run/docker.sock";
const LIMITED = { "io.skep.api-default": "monitor" };
const FULL = { "skep.api": "full" };
const mounting = (Image: string, sources: readonly string[], Labels = {}, ReadOnly = true) => {
  const Mounts = sources.map((Source, at) => ({
    Type: "bind",
    Source,
    Target: `/${at}`,
    ReadOnly,
  }));
  return app("proxy", { Image, Mounts }, { Labels });
};
const proxy = (Labels: object, ReadOnly = true) =>
  mounting("traefik:v3", [SOCKET], Labels, ReadOnly);

async function proxyForTest() {
  const clients = await clientsForTest();
  const stored = () => clients.service("shop_proxy");
  const finish = () =>
    clients.store.update((tx) => {
      const service = stored();
      tx.update("service", { ...service, history: [1, service.specVersion] });
    });
  const migrate = (Spec: object) =>
    clients.ok("POST", "/skep/v1/migration/services", {
      Spec,
      SwarmID: "theirs",
      SwarmDigest: "d",
    });
  return { ...clients, stored, finish, migrate, access: () => apiAccessOf(stored().spec) };
}

test.each([
  ["skep up's limit", LIMITED],
  ["skep.api=monitor", { "skep.api": "monitor" }],
  ["skep.api=read", { "skep.api": "read" }],
])("a deploy without a label keeps a socket with :ro limited after %s", async (_, labels) => {
  const { up, docker, access } = await proxyForTest();
  await up([proxy(labels)]);
  await docker(proxy({}));
  expect(access()).toBe("monitor");
});

test.each([
  ["the label", proxy({ ...LIMITED, "skep.api": "full" })],
  ["a file without :ro", proxy({}, false)],
  ["an update of the mount", proxy(LIMITED, false)],
])("%s gives the whole API", async (_, spec) => {
  const { up, docker, access } = await proxyForTest();
  await up([proxy(LIMITED)]);
  await docker(spec);
  expect(access()).toBe("full");
});

describe.each(["docker", "skepService", "up"] as const)("through %s", (client) => {
  async function clientForTest() {
    const clients = await proxyForTest();
    const send = (spec: object) => (client === "up" ? clients.up([spec]) : clients[client](spec));
    return { ...clients, send };
  }

  test.each([
    ["traefik:v3", [SOCKET], "monitor"],
    ["mirror.example:5000/prom/prometheus:v3", ["/run/docker.sock"], "monitor"],
    ["gcr.io/cadvisor/cadvisor:v0.49.1", ["/", "/var/run", "/sys", SOCKET], "monitor"],
    ["quay.io/prometheus/node-exporter:v1", ["/", "/run"], "full"],
    ["example/backup:1", ["/", "/run/dbus", "/var/run/postgresql"], "full"],
  ])("%s deploys with %j read-only", async (image, sources, api) => {
    const { send, access } = await clientForTest();
    await send(mounting(image, sources));
    expect(access()).toBe(api);
  });

  test.each([
    ["no mount", mounting("shepherd:1", [])],
    ["a writable mount", mounting("shepherd:1", [SOCKET], {}, false)],
    ["the label for the whole API", mounting("shepherd:1", [SOCKET], FULL)],
  ])("another program that had %s must say which API its :ro needs", async (_, before) => {
    const { send, stored, access } = await clientForTest();
    const refusal = /skep\.api=monitor.*remove :ro or set skep\.api=full/;
    for (const labels of [{}, LIMITED])
      await expect(send(mounting("shepherd:1", [SOCKET], labels))).rejects.toThrow(refusal);
    expect(stored()).toBeUndefined();
    await send(before);
    await expect(send(mounting("shepherd:1", [SOCKET]))).rejects.toThrow(refusal);
    expect(access()).toBe("full");
    await send(mounting("shepherd:1", [SOCKET], { "skep.api": "monitor" }));
    await send(mounting("shepherd:2", [SOCKET]));
    expect(access()).toBe("monitor");
  });

  test.each(["/var/run", "/run/", "/run/podman", "/run/skep"])(
    "a new read-only mount of %s must say that it makes the task root",
    async (folder) => {
      const { send } = await clientForTest();
      const refusal = /would be root on its node.*skep\.api=engine/;
      for (const labels of [{}, { "skep.api": "monitor" }])
        await expect(send(mounting("traefik:v3", [folder], labels))).rejects.toThrow(refusal);
      await send(mounting("traefik:v3", [folder], { "skep.api": "engine" }));
    },
  );

  test.each(["traefik", "shepherd"])("%s from a Swarm keeps the whole API", async (name) => {
    const { migrate, send, access } = await clientForTest();
    await migrate(mounting(`${name}:1`, [SOCKET, "/var/run"]));
    await send(mounting(`${name}:2`, ["/srv", "/run", SOCKET]));
    expect(access()).toBe("full");
  });
});

test("a yes limits the socket of an unknown program, and a step needs none", async () => {
  const [asked, step] = [await proxyForTest(), await proxyForTest()];
  await asked.up([mounting("shepherd:1", [SOCKET])], "accept");
  const job = mounting("busybox:1", [SOCKET]);
  job.TaskTemplate.ContainerSpec.Labels = { "skep.step-of": "shop_web" };
  await step.up([job]);
  expect([asked.access(), step.access()]).toEqual(["monitor", "monitor"]);
});

test("a new step may have the read-only folder of sockets that its service has", async () => {
  const { migrate, up } = await proxyForTest();
  const service = mounting("shepherd:1", ["/var/run"]);
  const stepWith = (folders: readonly string[]) => {
    const step = { ...mounting("shepherd:1", folders), Name: "shop_proxy-pre-start-1" };
    step.TaskTemplate.ContainerSpec.Labels = { "skep.step-of": "shop_proxy" };
    return step;
  };
  await migrate(service);
  const refusal = /pre-start-1 would be root on its node, because the sockets in \/run\/podman/;
  await expect(up([service, stepWith(["/var/run", "/run/podman"])])).rejects.toThrow(refusal);
  await up([service, stepWith(["/var/run"])]);
});

test.each(ROLLBACKS.filter((way) => way !== "a failed update"))(
  "%s keeps the limit, and so does the next update",
  async (way) => {
    const { up, docker, finish, rollbacks, stored, access } = await proxyForTest();
    await up([proxy({ "skep.api": "full" }, false)]);
    await up([proxy(LIMITED)]);
    await finish();
    await rollbacks[way]("shop_proxy");
    expect(access()).toBe("monitor");
    await docker({ ...stored().spec, Mode: { Replicated: { Replicas: 2 } } });
    expect(access()).toBe("monitor");
  },
);

test("a rollback says that the limit stays", async () => {
  const { up, finish, rollbacks } = await proxyForTest();
  await up([proxy(FULL)]);
  await up([proxy(LIMITED)]);
  await finish();
  const { Warnings } = await rollbacks["docker service rollback"]("shop_proxy");
  expect(Warnings.join()).toContain("set skep.api=full");
});

test.each(["docker service rollback", "a failed update"])(
  "%s returns to the running tasks' socket while the limit's own update is unfinished",
  async (way) => {
    const { up, rollbacks, access } = await proxyForTest();
    await up([proxy(FULL)]);
    await up([proxy(LIMITED)]);
    await rollbacks[way]("shop_proxy");
    expect(access()).toBe("full");
  },
);
