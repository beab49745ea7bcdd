/** Claims of hosts, paths and the edges' ports, through the API. */
import { expect, test } from "vitest";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { app, changesOf, shopForTest } from "../stacks/testing.ts";

const site = (name: string, routes: string, rest: ServiceSpec = {}) =>
  app(name, {}, { ...rest, Labels: { "skep.http": routes, ...rest.Labels } });
const redirecting = (name: string, routes: string, redirects: string) =>
  site(name, routes, { Labels: { "skep.http.redirect": redirects } });
const publishing = (PublishedPort: number, PublishMode: "ingress" | "host" = "ingress") => ({
  EndpointSpec: { Ports: [{ PublishedPort, TargetPort: 80, PublishMode }] },
});
const labelled = (routes: string) => (spec: ServiceSpec) => ({
  ...spec,
  Labels: { ...spec.Labels, "skep.http": routes },
});

async function shopWithSite() {
  const shop = await shopForTest();
  const create = async (spec: ServiceSpec): Promise<string> =>
    ((await shop.ok("POST", "/services/create", spec)).Warnings ?? []).join("\n");
  await create(site("web", "shop.test:80"));
  return { ...shop, create };
}

test("a second claim of a host and path is refused by name, in any spelling", async () => {
  const { create, index } = await shopWithSite();
  const before = index();
  await expect(create(site("other", "https://Shop.test.:81/"))).rejects.toThrow(
    'Labels["skep.http"]: shop.test belongs to the service shop_web: expected another host or path',
  );
  await expect(create(redirecting("other", "b.test:80", "shop.test"))).rejects.toThrow(
    'Labels["skep.http.redirect"]: shop.test belongs to the service shop_web',
  );
  expect(index()).toBe(before);
  await create(site("api", "shop.test:80/api,*.shop.test"));
});

test("a rollback to a host that another service has taken is refused", async () => {
  const { create, update, ok, service } = await shopWithSite();
  await update("shop_web", labelled("new.test:80"));
  await create(site("other", "shop.test:80"));
  const { id, meta, spec } = service("shop_web") ?? expect.unreachable();
  const path = `/services/${id}/update?version=${meta.versionIndex}&rollback=previous`;
  await expect(ok("POST", path, spec)).rejects.toThrow("belongs to the service shop_other");
});

test("a stack's services may swap their hosts, and go back, but not share one", async () => {
  const { deploy, rollBack, service } = await shopForTest();
  await deploy({ Services: [site("a", "one.test:80"), site("b", "two.test:80")] });
  const swapped = await deploy({ Services: [site("a", "two.test:80"), site("b", "one.test:80")] });
  expect(changesOf(swapped)).toEqual(["update shop_a", "update shop_b"]);
  await rollBack();
  expect(service("shop_a")?.httpPlaces).toEqual(["one.test"]);
  const shared = [site("a", "one.test:80"), site("b", "one.test:80")];
  await expect(deploy({ Services: shared })).rejects.toThrow("belongs to the service shop_a");
  const fresh = [site("c", "new.test:80"), site("d", "new.test:80")];
  await expect(deploy({ Services: fresh })).rejects.toThrow("new.test belongs to the service");
});

test("a deploy that only names stop-first changes a site", async () => {
  const { deploy, ok } = await shopForTest();
  const ordered = (Order?: "stop-first") => [
    site("a", "a.test:80", { UpdateConfig: { Parallelism: 1, Order } }),
  ];
  const shown = async (query = "") =>
    (await ok("GET", `/services/shop_a${query}`)).Spec.UpdateConfig;
  await deploy({ Services: ordered() });
  expect((await shown()).Order).toBeUndefined();
  expect((await shown("?insertDefaults=true")).Order).toBe("start-first");
  expect(changesOf(await deploy({ Services: ordered("stop-first") }))).toEqual(["update shop_a"]);
  expect((await shown()).Order).toBe("stop-first");
  expect(changesOf(await deploy({ Services: ordered("stop-first") }))).toEqual([]);
});

test("redirects of two services can't form a loop", async () => {
  const { create } = await shopWithSite();
  await create(redirecting("a", "a.test:80", "x.test=y.test"));
  await expect(create(redirecting("b", "b.test:80", "y.test=x.test"))).rejects.toThrow(
    "x.test redirects back to y.test",
  );
});

test("the mesh can't take a port of the edges from a site", async () => {
  const { create } = await shopWithSite();
  await expect(create(app("proxy", {}, publishing(443)))).rejects.toThrow(
    "EndpointSpec.Ports: the edges serve shop_web on port 443",
  );
  expect(await create(app("proxy", {}, publishing(443, "host")))).toContain("off the edges");
});

test("a site beside a proxy on port 80 gets a warning, and the proxy stays changeable", async () => {
  const { ok, update } = await shopForTest();
  await ok("POST", "/services/create", app("proxy", {}, publishing(80)));
  const { Warnings } = await ok("POST", "/services/create", site("web", "shop.test:80"));
  expect(Warnings.join()).toContain("the service shop_proxy publishes port 80");
  await update("shop_proxy", (spec) => ({ ...spec, Mode: { Replicated: { Replicas: 2 } } }));
  expect((await ok("GET", "/skep/v1/http")).Warnings.join()).toContain("shop_proxy publishes");
});

test.each([
  ["a.test:443", "the edges send plain HTTP to port 443 of the tasks"],
  ["a.test:8000/tcp", "/tcp is a path. For the whole host, write a.test:8000"],
])("%s gets a warning", async (routes, warning) => {
  const { create } = await shopWithSite();
  expect(await create(site("other", routes))).toContain(warning);
});

test("a site needs the ingress network", async () => {
  const { create, ok } = await shopWithSite();
  await expect(ok("DELETE", "/networks/ingress")).rejects.toThrow("depends on it");
  await ok("DELETE", "/services/shop_web");
  await ok("DELETE", "/networks/ingress");
  await expect(create(site("web", "shop.test:80"))).rejects.toThrow("no ingress network");
});

test("the access log is off until somebody turns it on", async () => {
  const { ok } = await shopForTest();
  const empty = { Routes: [], Edges: [], Warnings: [] };
  expect(await ok("GET", "/skep/v1/http")).toEqual({ ...empty, AccessLog: false });
  await expect(ok("POST", "/skep/v1/http/access-log", {})).rejects.toThrow("Enabled: expected");
  await ok("POST", "/skep/v1/http/access-log", { Enabled: true });
  expect(await ok("GET", "/skep/v1/http")).toEqual({ ...empty, AccessLog: true });
});
