import { expect, test } from "vitest";
import { app, NETWORK, shopForTest } from "./testing.ts";

const labelsOf = (stack: string) => ({ "com.docker.stack.namespace": stack });
const attached = (alias: string, networks: readonly string[]) => ({
  TaskTemplate: { Networks: networks.map((Target) => ({ Target, Aliases: [alias] })) },
});
const member = (name: string, ...networks: readonly string[]) =>
  app(name, {}, attached(name, networks));
const WARNING = {
  Kind: "service",
  Name: "shop_web",
  Message:
    "the name db means shop_db, and hides the db of the network pg_default. To reach that one, connect to pg_db",
};

/** The network `pg_default` has the service `STACK_db`. Returns a function that deploys `shop`. */
async function beside(stack: string) {
  const shop = await shopForTest();
  const network = { Name: "pg_default", Driver: "overlay", Labels: labelsOf("pg") };
  await shop.ok("POST", "/networks/create", network);
  const spec = member("db", "pg_default");
  await shop.stockDeploy({ ...spec, Name: `${stack}_db`, Labels: labelsOf(stack) });
  return async (...Services) => (await shop.deploy({ Networks: [NETWORK], Services })).Warnings;
}

const WEB = member("web", "shop_default", "pg_default");
const DB = member("db", "shop_default");

test.each([
  ["joins the network beside its own db", [DB, WEB], [WARNING]],
  ["puts its own db on the network too", [member("db", "pg_default"), WEB], [WARNING]],
  ["spells the name otherwise", [app("db", {}, attached("DB", ["shop_default"])), WEB], [WARNING]],
  ["has no db", [WEB], []],
  ["has a db that the joining service does not reach", [DB, member("web", "pg_default")], []],
  ["does not join", [DB, member("web", "shop_default")], []],
])("the deploy of a stack that %s", async (_what, services, warnings) => {
  const deploy = await beside("pg");
  expect(await deploy(...services)).toEqual(warnings);
});

test("a deploy warns once, also when it adds only the db", async () => {
  const deploy = await beside("pg");
  expect([await deploy(WEB), await deploy(WEB, DB), await deploy(WEB, DB)]).toEqual([
    [],
    [WARNING],
    [],
  ]);
});

test("another guest of the network may have the same name", async () => {
  const deploy = await beside("blog");
  expect(await deploy(DB, WEB)).toEqual([]);
});
