import { expect, test } from "vitest";
import { claimStacks } from "../access/writes/owned-stacks.ts";
import { app, shopForTest } from "./testing.ts";

const source = (envFile: string) => ({
  Folder: "/srv/Shop",
  ComposeFiles: ["compose.yaml"],
  EnvFiles: [envFile],
});
const DB = app("db", { Mounts: [{ Type: "volume", Source: "shop_rows", Target: "/rows" }] });

async function open() {
  const shop = await shopForTest();
  const deploy = async (service, Source?) =>
    shop.deploy(
      { Services: [service] },
      { Began: await shop.ok("GET", "/skep/v1/command-start"), Source },
    );
  const check = (stack: string, key: string) => {
    const Services = [
      { Name: `${stack}_${key}`, TaskTemplate: { ContainerSpec: { Image: "app" } } },
    ];
    return shop.ok("POST", `/skep/v1/stacks/${stack}/deploy`, { Spec: { Services }, Check: true });
  };
  return { ...shop, deploy, check };
}

test("a check tells the files of the last deploy that had one of its services", async () => {
  const shop = await open();
  await shop.deploy(app("web"), source("first"));
  await shop.deploy(app("web"), source("second"));
  await shop.deploy(app("tools"), source("tools"));
  await shop.deploy(app("web", { Env: ["A=1"] }));
  await shop.rollBack();
  expect((await shop.check("shop", "web")).LastSource).toEqual(source("second"));
  expect((await shop.check("shop", "new")).LastSource).toBeUndefined();
});

test("a deploy replaces the record of the one before", async () => {
  const shop = await open();
  for (const name of ["first", "second"]) await shop.deploy(app("web"), source(name));
  expect(shop.store.view((tx) => tx.count("stackCommand"))).toBe(1);
});

test("a removed stack without data may come back with other files", async () => {
  const shop = await open();
  await shop.deploy(app("web"), source("first"));
  await shop.ok("DELETE", "/services/shop_web");
  expect((await shop.check("shop", "web")).LastSource).toBeUndefined();
});

test("a new stack hears where its services have data, unless it is a team's", async () => {
  const shop = await open();
  await shop.deploy(DB, source(".env"));
  await shop.deploy(app("web"), source(".env"));
  expect((await shop.check("store", "db")).Namesakes).toEqual([
    { Stack: "shop", Service: "shop_db", Source: source(".env"), Files: [] },
  ]);
  expect((await shop.check("store", "web")).Namesakes).toEqual([]);
  await shop.store.update((tx) => claimStacks(tx, ["store"], () => "team"));
  expect((await shop.check("store", "db")).Namesakes).toEqual([]);
});

test("refuses a source that is too long", async () => {
  const shop = await open();
  await expect(shop.deploy(app("web"), source("x".repeat(20_000)))).rejects.toThrow(/^Source: /);
});
