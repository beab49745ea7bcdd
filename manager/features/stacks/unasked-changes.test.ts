import { describe, expect, test } from "vitest";
import { app, shopForTest } from "./testing.ts";

const pinned = (tag: string, digit: string): string => `${tag}@sha256:${digit.repeat(64)}`;
const ROWS = { Type: "volume", Source: "rows", Target: "/rows" };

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

describe("a deploy whose service keeps an outdated image", () => {
  async function redeploy(name: string, { Env, Check = false, query = "" } = {}) {
    const shop = await shopForTest();
    const db = (more) => app("db", { Image: pinned(name, "1"), Mounts: [ROWS], ...more });
    await shop.deploy({ Services: [db({})] });
    const body = { Spec: { Services: [db({ Env })] }, Outdated: ["shop_db"], Check };
    return shop.ask("POST", `/skep/v1/stacks/shop/deploy${query}`, body);
  }

  test.each(["", "?guard=refuse"])("needs a yes, which a check lists ('%s')", async (query) => {
    const { json } = await redeploy("acme/wiki:1", { Check: true, query });
    expect(json.Refusals).toMatchObject([{ IsGuarded: true }]);
    expect((await redeploy("acme/wiki:1", { query })).status).toBe(400);
  });

  test("needs none for a well-known database, or with another change", async () => {
    expect((await redeploy("bitnami/postgresql:latest")).status).toBe(200);
    expect((await redeploy("acme/wiki:1", { Env: ["A=1"] })).status).toBe(200);
  });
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
