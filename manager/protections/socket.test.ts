/** A limited Docker socket, through the API. */
import { expect, test } from "vitest";
import { apiAccessOf } from "../../shared/domain/labels/api-access.ts";
import { app } from "../features/stacks/testing.ts";
import { clientsForTest, ROLLBACKS } from "./testing.ts";

const SOCKET = "/var/run/docker.sock";
const LIMITED = { "io.skep.api-default": "monitor" };
const proxy = (Labels: object, ReadOnly = true) =>
  app(
    "proxy",
    { Mounts: [{ Type: "bind", Source: SOCKET, Target: SOCKET, ReadOnly }] },
    { Labels },
  );

async function proxyForTest() {
  const clients = await clientsForTest();
  const stored = () => clients.service("shop_proxy");
  const finish = () =>
    clients.store.update((tx) => {
      const service = stored();
      tx.update("service", { ...service, history: [1, service.specVersion] });
    });
  return { ...clients, stored, finish, access: () => apiAccessOf(stored().spec) };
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

test("the docker CLI's own service keeps the whole API", async () => {
  const { docker, access } = await proxyForTest();
  await docker(proxy({}));
  await docker(proxy({ team: "shop" }));
  expect(access()).toBe("full");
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
  await up([proxy({})]);
  await up([proxy(LIMITED)]);
  await finish();
  const { Warnings } = await rollbacks["docker service rollback"]("shop_proxy");
  expect(Warnings.join()).toContain("set skep.api=full");
});

test.each(["docker service rollback", "a failed update"])(
  "%s returns to the running tasks' socket while the limit's own update is unfinished",
  async (way) => {
    const { up, rollbacks, access } = await proxyForTest();
    await up([proxy({})]);
    await up([proxy(LIMITED)]);
    await rollbacks[way]("shop_proxy");
    expect(access()).toBe("full");
  },
);
