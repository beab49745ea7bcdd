import { expect, test } from "vitest";
import { app, file, NETWORK, replicas, secret, shopForTest } from "./testing.ts";

const web = (password: string, rest = {}) =>
  app("web", { Env: [`PASSWORD=${password}`], ...secret("shop_key") }, rest);
const linesOf = (difference) =>
  difference.flatMap(({ Service, Action, Changes }) =>
    Changes.map(
      ({ Name, From = "-", To = "-" }) =>
        `${Action} ${Service} ${Name}: ${From.slice(0, 30)} > ${To.slice(0, 30)}`,
    ),
  );

async function twoVersions() {
  const shop = await shopForTest();
  await shop.deploy({ Secrets: [file("key", "first key")], Services: [web("old", replicas(2))] });
  const networked = { ...replicas(2), TaskTemplate: { Networks: [{ Target: "shop_default" }] } };
  await shop.deploy({
    Networks: [NETWORK],
    Secrets: [file("key", "second key")],
    Services: [web("new", networked), app("db", { Image: "db:1" })],
  });
  return shop;
}

test("compares two versions by names, and gives variables' values only on the operators' route", async () => {
  const shop = await twoVersions();
  expect(linesOf(await shop.ok("GET", "/skep/v1/stacks/shop/difference?from=1&to=2"))).toEqual([
    "add shop_db Image: - > db:1",
    "change shop_web PASSWORD: - > -",
    "change shop_web Attached to: - > shop_default",
    "change shop_web shop_key: /run/secrets/key > /run/secrets/key, version 2",
  ]);
  const whole = await shop.ok("GET", "/skep/v1/stacks/shop/difference/whole?from=2&to=1");
  expect(linesOf(whole).slice(0, 2)).toEqual([
    "remove shop_db Image: db:1 > -",
    "change shop_web PASSWORD: new > old",
  ]);
  const settings = await shop.ok("GET", "/skep/v1/services/shop_web/settings");
  expect(settings).toContainEqual(expect.objectContaining({ Value: "shop_default" }));
  expect(JSON.stringify([whole, settings])).not.toMatch(/(first|second) key/);
});

test.each([
  ["shop/difference?from=1", "to: missing: expected a version"],
  ["shop/difference?from=7&to=1", 'from: shop has no version "7"'],
  ["shop/rollback?to=x", 'to: "x": expected a version'],
  ["mail/difference?from=1&to=2", "stack mail not found"],
])("refuses %s", async (path, message) => {
  const shop = await twoVersions();
  await expect(shop.ok("GET", `/skep/v1/stacks/${path}`)).rejects.toThrow(message);
});

test("a rollback's check changes nothing, and knows that a scaled service keeps its replicas", async () => {
  const shop = await twoVersions();
  await shop.update("shop_web", (spec) => ({ ...spec, ...replicas(5) }));
  const [index, history] = [shop.index(), await shop.history()];
  const check = await shop.ok("GET", "/skep/v1/stacks/shop/rollback?to=1");
  expect(linesOf(check.Difference)).toEqual([
    "remove shop_db Image: db:1 > -",
    "change shop_web PASSWORD: new > old",
    "change shop_web Attached to: shop_default > -",
    expect.stringMatching(/^change shop_web shop_key: .*version 2 > /),
  ]);
  expect([shop.index(), await shop.history()]).toEqual([index, history]);
});
