import { describe, expect, test } from "vitest";
import { labelProblems } from "../../domain/labels/label-problems.ts";
import type { ServiceSpec } from "../../domain/spec.ts";
import { defaultOrderOf } from "../../domain/specs/update-order.ts";
import { HTTP_LABELS, hostsOf, redirectsOf, routesOf } from "./labels.ts";
import { parseRoutes, respellRedirects, respellRoutes } from "./route-text.ts";

const site = (routes: string, more: ServiceSpec = {}): ServiceSpec => ({
  ...more,
  Labels: { "skep.http": routes, ...more.Labels },
});
const redirecting = (routes: string, redirects: string): ServiceSpec =>
  site(routes, { Labels: { "skep.http.redirect": redirects } });
const problemOf = (spec: ServiceSpec): string =>
  [...labelProblems(spec, HTTP_LABELS).values()].join();

describe("the spelling of routes", () => {
  test.each([
    ["Shop.Example.COM:8000", "shop.example.com:8000"],
    ["shop.example.com.:8000", "shop.example.com:8000"],
    ["https://shop.example.com:8000/", "shop.example.com:8000"],
    ["HTTP://shop.example.com", "shop.example.com"],
    ["a.example.com:80,  b.example.com:81 ,", "a.example.com:80,b.example.com:81"],
    ['["a.example.com:80", "b.example.com:80"]', "a.example.com:80,b.example.com:80"],
    ["a.example.com:80,A.example.com:80", "a.example.com:80"],
    ["bücher.example:80", "xn--bcher-kva.example:80"],
    ["*.Bücher.example:80", "*.xn--bcher-kva.example:80"],
    ["example.com/API/v1:8000", "example.com:8000/API/v1"],
    ["example.com/api/:8000", "example.com:8000/api"],
    ["example.com:8000/api/*", "example.com:8000/api"],
    ["gRPC://api.example.com:9000/shop.Orders", "grpc://api.example.com:9000/shop.Orders"],
    ["localhost:80", "localhost:80"],
    ["shop.example.com: 8000", "shop.example.com:8000"],
  ])("%s is stored as %s", (typed, stored) => {
    expect(respellRoutes(typed)).toBe(stored);
    expect(parseRoutes(stored)).toBeDefined();
  });

  test.each([
    ["a.example.com:80;b.example.com:80", "only commas"],
    ["a.example.com:80\nb.example.com:80", "one line"],
    ["a.example.com:80,\nb.example.com:80", "one line"],
    ["a.example.com:80 b.example.com:80", "only commas"],
    ["a.example.com:0", '"0" is no port'],
    ["a.example.com:65536", '"65536" is no port'],
    ["a.example.com:http", '"http" is no port'],
    ["a.example.com:", '"" is no port'],
    ["a.example.com:80:8000", '"80:8000" is no port'],
    ["8000", "no host name"],
    ["shop:8000", "no host name"],
    ["192.0.2.1:80", "no host name"],
    ["a_b.example.com:80", "no host name"],
    ["-a.example.com:80", "no host name"],
    ["a..example.com:80", "no host name"],
    ["a.*.example.com:80", "no host name"],
    ["*.com:80", "no host name"],
    ["ü@example.com:80", "no host name"],
    [`${"a".repeat(64)}.example.com:80`, "no host name"],
    ["example.com:80/a/../b", "no path"],
    ["example.com:80//a", "no path"],
    ["example.com:80/a?b", "no path"],
    ["example.com:80/%2e", "no path"],
    ["tcp://example.com:80", 'can\'t speak "tcp"'],
    ["example.com:80,example.com:81", "names example.com twice"],
    [Array.from({ length: 101 }, (_, n) => `h${n}.example.com:80`).join(), "more than 100"],
  ])("%j is refused", (typed, problem) => {
    expect(respellRoutes(typed)).toEqual({ problem: expect.stringContaining(problem) });
    expect(parseRoutes(typed)).toBeUndefined();
  });

  test("a redirect may have an arrow and URLs", () => {
    expect(respellRedirects("https://Old.example.com/ -> example.com, www.example.com.")).toBe(
      "old.example.com=example.com,www.example.com",
    );
  });
});

describe("a route without a port", () => {
  const publishing = (...ports: readonly number[]): ServiceSpec => ({
    EndpointSpec: { Ports: ports.map((TargetPort) => ({ TargetPort })) },
  });
  const portsOf = (spec: ServiceSpec): readonly number[] => routesOf(spec).map(({ port }) => port);

  test("has the only port of the label, or else the only published one", () => {
    expect(portsOf(site("a.test,b.test:8000", publishing(80)))).toEqual([8000, 8000]);
    expect(portsOf(site("a.test", publishing(80, 80)))).toEqual([80]);
  });

  test.each([site("a.test"), site("a.test", publishing(80, 81)), site("a.test,b.test:1,c.test:2")])(
    "is refused where the port would be a guess: %j",
    (spec) => {
      expect(problemOf(spec)).toBe("expected the port on which the tasks listen, like a.test:8000");
      expect(routesOf(spec)).toEqual([]);
    },
  );
});

test("a redirect leads to its twin, or else to the first host", () => {
  const spec = redirecting("a.test:80,b.test,www.c.test", "www.b.test,c.test,d.test,e.test=f.test");
  expect(redirectsOf(spec).map(({ to }) => to)).toEqual([
    "b.test",
    "www.c.test",
    "a.test",
    "f.test",
  ]);
  expect(hostsOf(spec)).toHaveLength(7);
});

test.each([
  [site("a.test:80", { Mode: { ReplicatedJob: {} } }), "expected no job"],
  [site("a.test:80", { TaskTemplate: { Networks: [{ Target: "host" }] } }), "no network host"],
  [redirecting("a.test:80", "a.test"), "but not in both"],
  [redirecting("*.a.test:80", "b.test"), "expected HOST=TARGET"],
  [redirecting("a.test:80", "b.test=c.test,c.test"), "not redirected itself"],
  [redirecting("a.test:80", "b.test=*.a.test"), "expected HOST or HOST=TARGET"],
  [{ Labels: { "skep.http.canary": "5%" } }, "expected the label skep.http too"],
  [site("a.test:80", { Labels: { "skep.http.canary": "5" } }), "a whole percentage"],
  [site("a.test:80", { Labels: { "skep.http.tls": "secret:a b" } }), "expected secret:NAME"],
])("%j is refused", (spec, problem) => {
  expect(problemOf(spec)).toContain(problem);
});

test.each([
  ["start-first", {}],
  ["start-first", { Mounts: [{ Type: "tmpfs" }, { Source: "/etc/site", ReadOnly: true }] }],
  ["stop-first", { Mounts: [{ Type: "volume", Source: "data" }] }],
  ["stop-first", { Mounts: [{ Type: "bind", Source: "/srv" }] }],
  ["stop-first", { FromLabels: { Devices: ["/dev/ttyUSB0"] } }],
])("the default order is %s for a site with %j", (order, ContainerSpec) => {
  expect(defaultOrderOf(site("a.test:80", { TaskTemplate: { ContainerSpec } }))).toBe(order);
});
