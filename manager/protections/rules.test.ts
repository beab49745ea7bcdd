/** A site's rules and its claims, through the API. */
import { describe, expect, test } from "vitest";
import { app } from "../features/stacks/testing.ts";
import { clientsForTest, ROLLBACKS } from "./testing.ts";

const [ALLOW, AUTH, RATE] = ["skep.http.allow", "skep.http.auth", "skep.http.rate"];
const RULES = [
  [AUTH, "secret:users"],
  [ALLOW, "10.0.0.0/8"],
  [RATE, "5/1s"],
] as const;
const LOCKED = { [AUTH]: "secret:users" };
const site = (name: string, Labels = {}, routes = "shop.test:80", Env: string[] = []) =>
  app(name, { Env }, { Labels: { "skep.http": routes, ...Labels } });
const admin = (Labels: object = LOCKED) => site("admin", Labels, "shop.test:80/admin");

describe.each(RULES)("%s", (label, value) => {
  test("is removed by no client's spec that merely lacks it", async () => {
    const { up, docker, skepService, index } = await clientsForTest();
    await up([site("web", { [label]: value })]);
    const before = index();
    for (const send of [(spec) => up([spec]), docker, skepService]) {
      await expect(send(site("web"))).rejects.toThrow(
        `the label ${label}=${value} (in a file, under deploy.labels). To remove that protection, set ${label}=off`,
      );
    }
    await expect(up([site("web", {}, "other.test:80")])).rejects.toThrow("other.test without");
    await expect(up([site("renamed")])).rejects.toThrow("shop_renamed would serve shop.test");
    expect(index()).toBe(before);
  });

  test("ends with off, which is not stored, and stays a valid line of the file", async () => {
    const { up, docker, labelOf, service } = await clientsForTest();
    await up([site("web", { [label]: value })]);
    await docker(site("web", { [label]: "Off" }));
    expect(labelOf("shop_web", label)).toBeUndefined();
    const { specVersion } = service("shop_web");
    expect((await up([site("web", { [label]: "off" })])).Warnings).toEqual([]);
    expect(service("shop_web").specVersion).toBe(specVersion);
  });

  test.each(ROLLBACKS)("stays through %s", async (way) => {
    const { up, rollbacks, labelOf, envOf } = await clientsForTest();
    await up([site("web", {}, undefined, ["V=1"])]);
    await up([site("web", { [label]: value }, undefined, ["V=2"])]);
    await rollbacks[way]("shop_web");
    expect([labelOf("shop_web", label), envOf("shop_web")]).toEqual([value, ["V=1"]]);
  });
});

test.each([
  [ALLOW, "10.0.0.0/8", "10.1.0.0/16", "10.1.0.0/16"],
  [ALLOW, "10.1.0.0/16", "10.0.0.0/8", "10.1.0.0/16"],
  [RATE, "100/1s", "1/1h", "100/1s"],
])("a rollback of %s to %s from %s gives %s", async (label, first, second, result) => {
  const { up, rollBack, labelOf } = await clientsForTest();
  await up([site("web", { [label]: first })]);
  await up([site("web", { [label]: second })]);
  await rollBack(1);
  expect(labelOf("shop_web", label)).toBe(result);
});

test("a yes ends a rule, and a password's end takes its exceptions along", async () => {
  const { up, labelOf } = await clientsForTest();
  const cookie = { [`${AUTH}.cookie`]: "on" };
  await up([site("web", { ...LOCKED, ...cookie, [RATE]: "5/1s" })]);
  const { Warnings } = await up([site("web", { [AUTH]: "off", ...cookie })], "accept");
  expect(JSON.stringify(Warnings)).toContain("without its rate limit");
  expect([AUTH, RATE, `${AUTH}.cookie`].flatMap((one) => labelOf("shop_web", one) ?? [])).toEqual(
    [],
  );
});

test("other users, another host, a protected rename and the site's removal go ahead", async () => {
  const { up, ok, service } = await clientsForTest();
  await ok("POST", "/secrets/create", { Name: "staff", Data: btoa("bob:y") });
  const staff = { [AUTH]: "secret:staff" };
  await up([site("web", LOCKED)]);
  await up([site("web", staff)]);
  await up([site("web", staff, "new.test:80")]);
  await up([site("renamed", staff, "new.test:80")]);
  await up([app("renamed")]);
  expect(service("shop_renamed").httpPlaces).toBeUndefined();
});

test("a port does not take the place of a protected site", async () => {
  const { up } = await clientsForTest();
  await up([site("web", LOCKED)]);
  const EndpointSpec = { Ports: [{ PublishedPort: 8080, TargetPort: 80 }] };
  await expect(up([app("web", {}, { EndpointSpec })])).rejects.toThrow("without its password");
});

test("a site does not lose its password by moving to another service", async () => {
  const { up, rollBack } = await clientsForTest();
  await up([site("a"), site("b", {}, "b.test:80")]);
  await up([site("b", LOCKED)]);
  await expect(up([site("a"), site("b", LOCKED, "b.test:80")])).rejects.toThrow("shop_a would");
  await expect(rollBack(1)).rejects.toThrow("shop_a would serve shop.test without its password");
});

test("a removed site comes back only with its password, or with off", async () => {
  const { up, docker, remove, ok } = await clientsForTest();
  await up([site("web", LOCKED)]);
  await remove("shop_web");
  await expect(up([site("web")])).rejects.toThrow("without its password");
  await expect(docker(site("renamed"))).rejects.toThrow("without its password");
  await docker(site("web", { [AUTH]: "off" }));
  await remove("shop_web");
  expect((await ok("GET", "/skep/v1/http")).Claims).toBeUndefined();
  await up([site("web")]);
});

describe("a protected path", () => {
  test("stays closed without its service, until its claim is dropped", async () => {
    const { up, ok, closedPlaces } = await clientsForTest();
    await up([site("web"), admin()]);
    expect(closedPlaces()).toEqual([]);
    await up([site("web")]);
    expect(closedPlaces()).toEqual(["shop.test/admin"]);
    expect(await ok("GET", "/skep/v1/http")).toMatchObject({
      Claims: [{ Place: "shop.test/admin", Service: "shop_admin", Rules: [AUTH] }],
      Warnings: expect.arrayContaining([expect.stringContaining("claim rm shop.test/admin")]),
    });
    const drop = (...Places: string[]) => ok("POST", "/skep/v1/http/claims/drop", { Places });
    await expect(drop("shop.test/admin", "shop.test")).rejects.toThrow('"shop.test": expected a');
    await expect(drop()).rejects.toThrow("Places: nothing");
    expect(closedPlaces()).toEqual(["shop.test/admin"]);
    await drop("https://shop.test/admin/");
    expect(closedPlaces()).toEqual([]);
  });

  test("stays closed while a removed stack comes back one service at a time", async () => {
    const { up, docker, remove, closedPlaces, ok } = await clientsForTest();
    await up([site("web"), admin()]);
    for (const name of ["shop_admin", "shop_web"]) await remove(name);
    expect((await docker(site("web"))).Warnings.join()).toContain("shop.test/admin stays closed");
    expect(closedPlaces()).toEqual(["shop.test/admin"]);
    await docker(admin());
    expect([closedPlaces(), (await ok("GET", "/skep/v1/http")).Claims]).toEqual([[], undefined]);
  });

  test("stays closed when its service moves on, and under a wildcard", async () => {
    const { up, closedPlaces } = await clientsForTest();
    const web = site("web", {}, "*.shop.test:80");
    await up([web, site("admin", LOCKED, "admin.shop.test:80,eu.shop.test:80/admin,x.test:80")]);
    await up([web, site("admin", LOCKED, "new.test:80")]);
    expect(closedPlaces()).toEqual(["admin.shop.test/", "eu.shop.test/admin"]);
  });

  test("is closed while the update that brings it is held", async () => {
    const { up, docker, closedPlaces } = await clientsForTest();
    const after = { "skep.after": "db:healthy", "skep.after.updates": "on" };
    await up([site("web"), app("db"), app("admin")]);
    await docker(site("admin", { ...after, ...LOCKED }, "shop.test:80/admin", ["V=2"]));
    expect(closedPlaces()).toEqual(["shop.test/admin"]);
  });

  test("is not closed by a rate limit, or if its own service still gets it", async () => {
    const { up, closedPlaces } = await clientsForTest();
    const own = (routes: string) => site("own", LOCKED, routes);
    await up([site("web"), admin({ [RATE]: "5/1s" }), own("own.test:80,own.test:80/api")]);
    await up([site("web"), own("own.test:80")]);
    expect(closedPlaces()).toEqual([]);
  });

  test("keeps its claim through an update of the swarm, which does not show it", async () => {
    const { up, ok, closedPlaces } = await clientsForTest();
    await up([site("web"), admin()]);
    await up([site("web")]);
    const { Version, Spec } = await ok("GET", "/swarm");
    expect(Spec.Labels).toEqual({});
    await ok("POST", `/swarm/update?version=${Version.Index}`, { ...Spec, Labels: { a: "b" } });
    expect(closedPlaces()).toEqual(["shop.test/admin"]);
  });

  test("keeps its claim if a client sends the label in which 0.7.0 stored claims", async () => {
    const { up, ok, closedPlaces } = await clientsForTest();
    const update = async () => {
      const { Version, Spec } = await ok("GET", "/swarm");
      const Labels = { "skep.claims": JSON.stringify({ routes: [{ place: "shop.test/other" }] }) };
      await ok("POST", `/swarm/update?version=${Version.Index}`, { ...Spec, Labels });
    };
    await up([site("web"), admin()]);
    await update();
    expect(closedPlaces()).toEqual([]);
    await up([site("web")]);
    await update();
    expect(closedPlaces()).toEqual(["shop.test/admin"]);
  });
});
