import { describe, expect, test } from "vitest";
import { app, file, secret } from "../features/stacks/testing.ts";
import { STACK, worldForTest } from "../judge/testing/world.ts";

const at = (Target) => ({ Mounts: [{ Type: "volume", Source: "data", Target }] });
const db = (Image, Env, more = at("/db")) => app("db", { Image, Env, ...more });
const postgres = (password) => db("postgres:17", [`POSTGRES_PASSWORD=${password}`]);
const FROM_FILE = db("mariadb:11", ["MARIADB_PASSWORD_FILE=/run/secrets/key"], {
  ...at("/db"),
  ...secret("shop_key"),
});
const key = (text) => ({ Secrets: [file("key", text)] });

async function running(spec, files) {
  const world = await worldForTest();
  await world.store.update((tx) => tx.raiseLevel());
  await world.up([spec], files);
  await world.written("data");
  return world;
}

const rulesIn = ({ findings = [] }) => findings.map(({ Rule }) => Rule);
const deploy = (world, Services, more = {}) =>
  world.post(`${STACK}/deploy`, "guard=refuse", { Spec: { Services, ...more } });

describe("a variable that a database reads only at its first start", () => {
  test.each([
    ["bitnami/postgresql:17", "POSTGRESQL_PASSWORD", "/db", "ALTER ROLE"],
    ["postgres:17", "POSTGRES_USER", "/db", "ALTER ROLE"],
    ["mysql:8", "MYSQL_ROOT_PASSWORD", "/db", "ALTER USER"],
    ["mongo:8", "MONGO_INITDB_ROOT_PASSWORD", "/db", "changeUserPassword"],
    ["shop-db:1", "POSTGRES_PASSWORD", "/var/lib/postgresql/data", "ALTER ROLE"],
  ])("is a question for %s and %s, without its value", async (image, name, target, step) => {
    const world = await running(db(image, [`${name}=hunter1`], at(target)));
    const answer = await deploy(world, [db(image, [`${name}=hunter2`], at(target))]);
    expect(rulesIn(answer)).toEqual(["database-password"]);
    expect(JSON.stringify(answer)).toContain(step);
    expect(JSON.stringify(answer)).not.toContain("hunter");
  });

  test.each([
    ["a client", "shop:1", {}],
    ["another database", "redis:8", {}],
    ["a dump in the server's image", "postgres:17", { Args: ["pg_dump"] }],
  ])("may change in %s", async (_name, image, more) => {
    const spec = (value) => db(image, [`POSTGRES_PASSWORD=${value}`], { ...at("/db"), ...more });
    expect(await deploy(await running(spec("a")), [spec("b")])).toMatchObject({ status: 200 });
  });

  test("may change until the database has data", async () => {
    const world = await worldForTest();
    await world.up([postgres("a")]);
    expect(await deploy(world, [postgres("b")])).toMatchObject({ status: 200 });
  });

  test("is remembered through the service's removal", async () => {
    const world = await running(postgres("a"));
    await world.ok("DELETE", "/services/shop_db");
    expect(rulesIn(await deploy(world, [postgres("b")]))).toEqual(["database-password"]);
    expect(await deploy(world, [postgres("a")])).toMatchObject({ status: 200 });
  });

  test("is compared by its file's data", async () => {
    const world = await running(db("mariadb:11", ["MARIADB_PASSWORD=a"]));
    expect(await deploy(world, [FROM_FILE], key("a\n"))).toMatchObject({ status: 200 });
    await world.finish();
    expect(rulesIn(await deploy(world, [FROM_FILE], key("b")))).toEqual(["database-password"]);
    const path = `/skep/v1${await world.pathOf("secret", "shop_key")}`;
    const set = await world.post(path, "guard=refuse", file("key", "b"));
    expect(rulesIn(set)).toEqual(["database-password"]);
  });
});
