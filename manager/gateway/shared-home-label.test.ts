import { expect, test } from "vitest";
import { app, LABELS, replicas, shopForTest } from "../features/stacks/testing.ts";

const LABEL = "io.skep.shared-home";

async function shopWithSharedHome() {
  const shop = await shopForTest();
  const Mounts = [{ Type: "volume", Source: "data", Target: "/files" }];
  const web = app("web", { Mounts }, { ...replicas(2), Labels: { "skep.volume": "home" } });
  await shop.deploy({ Services: [web, app("api")] }, { SharesVolumes: true });
  return shop;
}

test("the API shows a shared home as a label, and filters by it", async () => {
  const { ok } = await shopWithSharedHome();
  const filters = encodeURIComponent(JSON.stringify({ label: [LABEL] }));
  const [{ Spec }, ...others] = await ok("GET", `/services?filters=${filters}`);
  expect(others).toEqual([]);
  expect(Spec.Labels).toEqual({ ...LABELS, "skep.volume": "home", [LABEL]: "true" });
  expect(Spec).not.toHaveProperty("SharesHome");
});

test("a client that sends the label back keeps the shared home, and stores no label", async () => {
  const { ok, service } = await shopWithSharedHome();
  const { Spec, Version } = await ok("GET", "/services/shop_web");
  await ok("POST", `/services/shop_web/update?version=${Version.Index}`, Spec);
  expect(service("shop_web").spec.SharesHome).toBe(true);
  expect(service("shop_web").spec.Labels).toEqual({ ...LABELS, "skep.volume": "home" });
});

test.each([
  ["the label", { Labels: { [LABEL]: "true" } }],
  ["the field", { SharesHome: true }],
])("a client can't claim a shared home with %s", async (_how, claim) => {
  const { ok, service } = await shopForTest();
  await ok("POST", "/services/create", app("web", {}, { ...replicas(2), ...claim }));
  expect(service("shop_web").spec).not.toHaveProperty("SharesHome");
  expect(service("shop_web").spec.Labels).toEqual(LABELS);
});
