/** Database ports and previews in a cluster that still has the last release's level. */

import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { app } from "../../manager/features/stacks/testing.ts";
import { clientsForTest } from "../../manager/protections/testing.ts";
import { storeForTest } from "../../manager/store/testing.ts";

const STACK = "/skep/v1/stacks/shop";
const SETTINGS = { Domain: "preview.test", AuthSecret: "users" };

const publishing = (name, port) =>
  app(name, {}, { EndpointSpec: { Ports: [{ PublishedPort: port, TargetPort: port }] } });

/** Its store refuses every field that the last release lacks. */
async function heldCluster(address = "10.0.0.1") {
  const clients = await clientsForTest(address);
  const { store } = clients;
  const held = storeForTest().store;
  await held.update((tx) => {
    for (const table of ["cluster", "node", "network", "secret"]) {
      for (const object of store.view((from) => [...from.all(table)])) tx.create(table, object);
    }
  });
  await store.restore(clients.index(), Readable.from(held.image().chunks()));
  return { ...clients, rise: () => store.update((tx) => tx.raiseLevel()) };
}

test("a database's port stays open through the rise, and only a later one is private", async () => {
  const { up, rise, service } = await heldCluster();
  await up([publishing("db", 5432)]);
  await rise();
  await up([publishing("db", 5432), publishing("cache", 6379)]);
  expect(service("shop_db").privatePorts).toBeUndefined();
  expect(service("shop_cache").privatePorts).toEqual(["6379:6379/tcp"]);
});

test("a database's port on a public node is refused until the rise", async () => {
  const { up, rise, service } = await heldCluster("203.0.113.7");
  await expect(up([publishing("db", 5432)])).rejects.toThrow("on the nodes' public addresses");
  await rise();
  await up([publishing("db", 5432)]);
  expect(service("shop_db").privatePorts).toEqual(["5432:5432/tcp"]);
});

test("a preview is searched for outside hosts, and only one after the rise is confined", async () => {
  const { ok, up, rise } = await heldCluster();
  await up([app("web")]);
  const open = (Name) => ok("POST", `${STACK}/previews`, { Name });
  const enable = (more) => ok("POST", `${STACK}/preview-settings`, { ...SETTINGS, ...more });
  const values = [{ Name: "SMTP_HOST", Value: "smtp.example.com" }];
  await ok("POST", `${STACK}/variables`, { IsImport: true, Set: values });
  await enable({});
  await expect(open("old")).rejects.toThrow("SMTP_HOST names smtp.example.com");
  await expect(enable({ OpenHosts: ["smtp.example.com"] })).rejects.toThrow("level");
  await enable({ SharedVariables: ["SMTP_HOST"] });
  await open("old");
  await rise();
  await enable({ OpenHosts: ["api.example.com"] });
  expect((await open("old")).IsConfined).toBeUndefined();
  expect((await open("new")).IsConfined).toBe(true);
});
