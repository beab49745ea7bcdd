import { expect, test } from "vitest";
import { app, ok, teamsForTest } from "./testing.ts";

const site = (name, host, stack = "shop", rules = { "skep.http.allow": "10.0.0.0/8" }) =>
  app(name, {}, { Labels: { "skep.http": `${host}:80/admin`, ...rules } }, stack);

test("a team leaves, sees and drops only its own claims", async () => {
  const { admin, jane } = await teamsForTest(["host=shop.test"]);
  await ok(admin.create(site("admin", "pay.test", "billing")));
  await ok(jane.create(site("admin", "shop.test")));
  await ok(admin.send("DELETE", "/services/billing_admin"));
  await ok(jane.send("DELETE", "/services/shop_admin"));
  const places = async (client) =>
    (await ok(client.send("GET", "/skep/v1/http"))).Claims?.map(({ Place }) => Place);
  expect(await places(jane)).toEqual(["shop.test/admin"]);
  const open = await jane.post("/services/create", site("admin", "shop.test", "shop", {}));
  expect(open.json.message).toContain("without its allow list");
  const drop = (place) => jane.send("POST", "/skep/v1/http/claims/drop", { Places: [place] });
  expect((await drop("pay.test/admin")).status).toBe(404);
  await ok(drop("shop.test/admin"));
  expect(await places(admin)).toEqual(["pay.test/admin"]);
});
