import { expect, test } from "vitest";
import { app, denied, ok, teamsForTest } from "./testing.ts";

const ALL = "host=*.corp.example";
const PAY = "host=pay.corp.example";

/** `pay/api` stands for `pay.corp.example:80/api`. */
function site(name, places, stack = "shop") {
  const routes = places.split(",").map((one) => one.replace(/^[^/]+/, "$&.corp.example:80"));
  return app(name, {}, { Labels: { "skep.http": routes.join() } }, stack);
}

async function serving(others, own, grants = []) {
  const teams = await teamsForTest([ALL, ...grants]);
  await ok(teams.admin.create(site("pay", others, "billing")));
  if (own) await ok(teams.admin.create(site("old", own)));
  return teams;
}

/** A row has another stack's places, those of the team, and its new one. */
test.for([
  ["pay", "", "pay/api"],
  ["pay/app", "", "pay"],
  ["pay/app", "", "pay/api"],
  ["*", "", "pay"],
  ["*/app", "", "pay/api"],
  ["pay", "pay/api", "pay/apis"],
  ["pay/api", "pay", "pay/api/login"],
  ["pay/app", "", "*"],
])("beside %s, a team with '%s' gets %s only with a grant of that very host", async (row) => {
  const [others, own, wanted] = row;
  const { jane, login } = await serving(others, own);
  const spec = site("web", wanted);
  for (const call of [() => jane.create(spec), () => jane.deploy({ Services: [spec] })]) {
    const message = await denied(call());
    expect(message).toContain("another stack serves that host");
    expect(message).toContain(wanted === "*" ? "no admin" : "--host pay.corp.example");
    expect(message).not.toContain("billing");
  }
  await login("jane", "deploy", ["shop"], [ALL, PAY]);
  await ok(jane.create(spec));
});

test.for([
  ["pay", "", "shop"],
  ["pay", "", "*"],
  ["pay", "", "eu.pay"],
  ["*", "", "eu.pay"],
  ["pay", "shop", "shop/api"],
  ["pay", "pay/api", "pay/api/v2"],
  ["pay/api", "pay", "pay/v2"],
  ["*", "shop", "shop/api"],
])("beside %s, a team with '%s' gets %s", async ([others, own, wanted]) => {
  const { jane } = await serving(others, own);
  await ok(jane.create(site("web", wanted)));
});

test("a wildcard's grant shares neither another stack's wildcard, nor a host by a redirect", async () => {
  const { jane } = await serving("*/app");
  await denied(jane.create(site("web", "*/api")));
  const spec = site("web", "eu.shop");
  spec.Labels["skep.http.redirect"] = "pay.corp.example";
  expect(await denied(jane.create(spec))).toContain("skep.http.redirect");
});

test("a route on a shared host stays, and moves within its stack", async () => {
  const { jane } = await serving("pay", "pay/api");
  await ok(jane.update(site("old", "pay/api,shop")));
  await ok(jane.deploy({ Services: [site("web", "pay/api")] }, { Prune: true }));
});

test("a host stays with a stack whose update may go back to it", async () => {
  const { admin, jane, finishUpdate } = await serving("pay");
  await ok(admin.update(app("pay", { Image: "app:2" }, {}, "billing")));
  await denied(jane.create(site("web", "pay/api")));
  await finishUpdate("billing_pay");
  await ok(jane.create(site("web", "pay/api")));
});
