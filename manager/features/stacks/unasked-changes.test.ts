import { describe, expect, test } from "vitest";
import { NODE_ID } from "../../gateway/testing/gateway.ts";
import { newMeta } from "../../store/new-meta.ts";
import { app, shopForTest } from "./testing.ts";

const pinned = (tag: string, digit: string): string => `${tag}@sha256:${digit.repeat(64)}`;
const ROWS = { Type: "volume", Source: "rows", Target: "/rows" };
const login = (entry: object) => ({ RegistryAuth: { shop_db: btoa(JSON.stringify(entry)) } });
const LOGIN = login({ username: "ada", password: "s3cret" });

/** Sends the second spec as `docker stack deploy` does. Returns the refusal, or nothing. */
async function dockerUpdate(before, after, query = "") {
  const shop = await shopForTest();
  await shop.stockDeploy(before);
  const { id, meta } = shop.service("shop_db");
  const index = shop.index();
  const path = `/services/${id}/update?version=${meta.versionIndex}${query}`;
  const { status, json } = await shop.ask("POST", path, after);
  expect(shop.index() === index).toBe(status !== 200);
  return status === 200 ? "" : json.message;
}

test("a check without a guard lists what needs a yes, and its deploy is refused", async () => {
  const shop = await shopForTest();
  const db = (digit: string) => ({
    Services: [app("db", { Image: pinned("postgres:latest", digit), Mounts: [ROWS] })],
  });
  await shop.deploy(db("1"));
  const moved = { Spec: db("2"), GuardedTags: ["shop_db"] };
  const send = (query: string, Check: boolean) =>
    shop.ask("POST", `/skep/v1/stacks/shop/deploy${query}`, { ...moved, Check });
  expect((await send("", true)).json.Refusals).toMatchObject([{ IsGuarded: true }]);
  expect((await send("?guard=refuse", true)).json.Refusals).toMatchObject([{ IsGuarded: true }]);
  expect((await send("", false)).status).toBe(400);
});

describe("a tag that has moved", () => {
  async function redeploy(tag: string, { Mounts = [ROWS], guard = "refuse", ...rest } = {}) {
    const shop = await shopForTest();
    await shop.deploy({ Services: [app("db", { Image: pinned(tag, "1"), Mounts })] });
    const before = shop.index();
    const Spec = { Services: [app("db", { Image: pinned(tag, "2"), Mounts })] };
    const body = { Spec, GuardedTags: ["shop_db"], ...rest };
    const { text } = await shop.ask("POST", `/skep/v1/stacks/shop/deploy?guard=${guard}`, body);
    return { text, isStored: shop.index() !== before };
  }

  test.each([
    ["postgres:latest", {}],
    ["postgres:alpine3.20", {}],
    ["mysql:lts-oraclelinux9", {}],
    ["reg.example:5000/db:stable", {}],
    ["postgres:latest", { Mounts: [{ Type: "volume", Target: "/rows" }] }],
    ["postgres:latest", LOGIN],
    ["bitnami/postgresql:latest", LOGIN],
    ["reg.example/db:latest", login({ serveraddress: "reg.example" })],
  ])("is refused for %s with %j", async (tag, more) => {
    expect(await redeploy(tag, more)).toEqual({
      text: expect.stringMatching(/shop_db has data.* has moved.*pull_policy.*--pull always/),
      isStored: false,
    });
  });

  test.each([
    ["postgres:17", {}],
    ["postgres:17.2-alpine3.20", {}],
    ["timescale/timescaledb:latest-pg17", {}],
    ["prom/prometheus:v3", {}],
    ["nginx:latest", { Mounts: [] }],
    ["nginx:latest", { Mounts: [{ ...ROWS, ReadOnly: true }] }],
    ["acme/shop:latest", LOGIN],
    ["reg.example/postgres:main", LOGIN],
    ["postgres:latest", { GuardedTags: [] }],
  ])("simply deploys for %s with %j", async (tag, more) => {
    expect(await redeploy(tag, more)).toEqual({
      text: expect.not.stringContaining("has moved"),
      isStored: true,
    });
  });

  test("deploys with a warning after a yes", async () => {
    expect(await redeploy("postgres:latest", { guard: "accept" })).toEqual({
      text: expect.stringContaining("has moved"),
      isStored: true,
    });
  });

  test.each([
    [
      "postgres:latest",
      {},
      /--resolve-image changed.*service update --image postgres:latest shop_db/,
    ],
    ["postgres:latest", { Runtime: "container" }, /^$/],
    ["postgres:17", {}, /^$/],
    ["shop:latest", {}, /^$/],
  ])("the docker CLI's %s with %j", async (tag, TaskTemplate, answer) => {
    const Labels = { "com.docker.stack.image": tag };
    const db = (digit) =>
      app("db", { Image: pinned(tag, digit), Mounts: [ROWS] }, { Labels, TaskTemplate });
    expect(await dockerUpdate(db("1"), db("2"))).toMatch(answer);
  });
});

describe("a tag that has moved since a removal", () => {
  const LATEST = "postgres:latest";
  const db = (
    Image: string,
    { name = "db", Mounts = [ROWS], written = Image.split("@")[0] } = {},
  ) => app(name, { Image, Mounts }, { Labels: { "com.docker.stack.image": written } });

  async function removed(tag = LATEST) {
    const shop = await shopForTest();
    await shop.deploy({ Services: [db(pinned(tag, "1"))] });
    const home = { nodeId: NODE_ID, hostname: "m1", engine: "", identity: "", used: true };
    await shop.store.update((tx) =>
      tx.create("volumeHome", { id: "rows", meta: newMeta(), ...home }),
    );
    await shop.ok("DELETE", "/services/shop_db");
    const up = (spec, rest = {}) =>
      shop.deploy({ Services: [spec] }, { GuardedTags: [spec.Name], ...rest });
    return { ...shop, up };
  }

  test.each(["db", "renamed"])("is refused for %s, until it keeps its image", async (name) => {
    const shop = await removed();
    const before = shop.index();
    await expect(shop.up(db(pinned(LATEST, "2"), { name }))).rejects.toThrow(/has moved/);
    expect(shop.index()).toBe(before);
    const { LastImages } = await shop.up(db("postgres", { name }), { Check: true });
    expect(LastImages).toEqual({ [`shop_${name}`]: pinned(LATEST, "1") });
    await shop.up(db(LastImages[`shop_${name}`], { name }));
    expect(shop.service(`shop_${name}`)).toBeDefined();
  });

  test.each([
    ["the newest was asked for", LATEST, LATEST, { GuardedTags: [] }],
    ["the tag names a major version", "postgres:17", "postgres:17", {}],
    ["the file has another tag", LATEST, "postgres:alpine", {}],
    ["the image is the team's own", "acme/db:latest", "acme/db:latest", LOGIN],
  ])("simply deploys if %s", async (_, before, after, rest) => {
    const shop = await removed(before);
    await shop.up(db(pinned(after, "2")), rest);
    expect(shop.service("shop_db")).toBeDefined();
  });

  test.each(["1", "2"])(
    "is refused for the docker CLI, until its file names image %s",
    async (digit) => {
      const shop = await removed();
      const { json } = await shop.ask("POST", "/services/create", db(pinned(LATEST, "2")));
      const written = pinned(LATEST, digit);
      expect(json.message).toContain(`with image: ${written}`);
      expect(shop.service("shop_db")).toBeUndefined();
      await shop.stockDeploy(db(written, { written }));
      expect(shop.service("shop_db")).toBeDefined();
    },
  );
});

describe("a running credential", () => {
  const env = (...Env: string[]) => app("db", { Env });
  const command = (text: string) => app("db", { Args: text.split(" ") });

  test.each([
    [env("DB_PASSWORD=s3cret"), env("DB_PASSWORD=")],
    [env("API_KEY=s3cret"), env("API_KEY")],
    [env("URL=pg://app:s3cret/+@db"), env("URL=pg://:@db")],
    [env("DSN=Host=db;Password=s3cret;Port=1"), env("DSN=Host=db;Password=;Port=1")],
    [command("redis --requirepass s3cret --port 1"), command("redis --requirepass --port 1")],
    [command("serve --token=s3cret"), command("serve --token=")],
  ])("can't be emptied by the docker CLI (%#)", async (before, after) => {
    const refusal = await dockerUpdate(before, after);
    expect(refusal).toMatch(/of shop_db would lose its password.*(--env-rm|out of the command)/);
    expect(refusal).not.toContain("s3cret");
    expect(await dockerUpdate(before, after, "&guard=accept")).toBe("");
  });

  test.each([
    ["another value", env("DB_PASSWORD=s3cret"), env("DB_PASSWORD=other")],
    ["its removal", env("DB_PASSWORD=s3cret"), env()],
    ["a move into a file", env("PASSWORD=s3cret"), env("PASSWORD=", "PASSWORD_FILE=/run/pw")],
    ["one that was always empty", env("TOKEN=", "A=1"), env("TOKEN=", "A=2")],
    ["a new empty one", env(), env("TOKEN=")],
    ["other empty values", env("KEYBOARD=de", "KEY_FILE=/k"), env("KEYBOARD=", "KEY_FILE=")],
    ["a URL without a login", env("URL=pg://app:s3cret@db"), env("URL=pg://db")],
    ["a command without the option", command("redis --requirepass s3cret"), command("redis")],
  ])("does not stand in the way of %s", async (_what, before, after) => {
    expect(await dockerUpdate(before, after)).toBe("");
  });

  test("can't be emptied by a deploy of the stack, unless its client has checked the variables", async () => {
    const shop = await shopForTest();
    await shop.deploy({ Services: [env("TOKEN=s3cret")] });
    const body = { Spec: { Services: [env("TOKEN=")] } };
    const path = "/skep/v1/stacks/shop/deploy";
    expect((await shop.ask("POST", path, body)).text).toContain("would lose its password");
    expect(shop.envOf("shop_db")).toEqual(["TOKEN=s3cret"]);
    expect((await shop.ask("POST", `${path}?guard=refuse`, body)).text).toContain("would lose");
    await shop.ok("POST", `${path}?guard=refuse`, { ...body, ChecksVariables: true });
    expect(shop.envOf("shop_db")).toEqual(["TOKEN="]);
  });
});
