import { expect, test } from "vitest";
import { isProtected } from "./haproxy/route-entry.ts";
import { mapsOf, planMaps, withNewPools } from "./plan-maps.ts";
import { wantedOf } from "./wanted.ts";

const site = (id: string, path: string, rules?: object) => ({
  kind: rules ? "protected" : "site",
  id,
  routes: [{ host: "shop.test", path, port: 80, protocol: "http" }],
  redirects: [],
  rules,
});
const OPEN = site("open", "/");
const ADMIN = site("admin", "/admin", { allow: ["10.0.0.0/8"], users: ["AB"] });

function maps(sites: readonly object[], backends = 2) {
  const wanted = wantedOf({ sites: new Map(sites.map((one) => [one.id, one])) });
  return mapsOf(wanted, withNewPools(new Map(), wanted.pools, backends), new Map());
}

const steps = (to, from) =>
  planMaps(to, from).route.map(({ line }) => line.split(" ").slice(2, 4).join(" "));

test("a protected route comes after its rules and before an open route, and goes in reverse", () => {
  const guards = [
    "allow.map 8:admin:0A",
    "users.map AB",
    "places.map shop.test/",
    "places.map shop.test/admin/",
  ];
  const [host, open, admin] = [
    "hosts.map shop.test",
    "routes.map shop.test/",
    "routes.map shop.test/admin/",
  ];
  expect(steps(maps([OPEN, ADMIN]), maps([]))).toEqual([...guards, host, admin, open]);
  expect(steps(maps([]), maps([ADMIN, OPEN])).slice(0, 3)).toEqual([open, admin, host]);
});

test("a protected path without a backend does not fall to the open route", () => {
  const entry = maps([OPEN, ADMIN], 1).routes.get("shop.test/admin/");
  expect([entry.split(":")[0], isProtected(entry)]).toEqual(["unknown", true]);
});

const TRUST = { networks: ["10.0.0.0/8"], header: "X-Real-IP" };

test.each([
  ["a protected site that shares it", ADMIN],
  ["trusted proxies", { kind: "settings", trust: TRUST }],
  ["the access log", { kind: "settings", accessLog: true }],
])("a host is not plain while the routes change for %s", (_what, order) => {
  const [plain, other] = [maps([OPEN]), maps([OPEN, order])];
  const lines = (to, from) => planMaps(to, from).route.map(({ line }) => line);
  const marks = (line: string) => line.endsWith(" plain");
  expect(lines(other, plain)[0]).toBe("set map hosts.map shop.test on");
  expect(lines(other, plain).filter(marks)).toEqual([]);
  const back = lines(plain, other);
  const last = back.filter((line) => /hosts\.map|routes\.map/.test(line)).at(-1);
  expect([back.filter(marks).length, last]).toEqual([1, "set map hosts.map shop.test plain"]);
});

test("a host that goes stops being plain before trusted proxies come", () => {
  const trusting = maps([{ kind: "settings", trust: TRUST }]);
  expect(steps(trusting, maps([OPEN]))[0]).toBe("hosts.map shop.test");
});
