/** Checks the table of routes against the routers that really answer. */
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { ask, MANAGER, proxyForTest } from "../../agent/engine-proxy/testing/fakes.ts";
import { createLiveServer } from "../../manager/features/live/live-server.ts";
import { loopForTest, sendState } from "../../manager/features/live/testing.ts";
import { createRouter, routesOf } from "../../manager/gateway/router.ts";
import { gatewayForTest } from "../../manager/gateway/testing/gateway.ts";
import { FEATURES } from "../../manager/process/features.ts";
import { ROUTE_TABLE } from "../../shared/domain/gen/routes.ts";
import type { RoutePattern } from "../../shared/domain/routes/route-facts.ts";
import { routeOf } from "../../shared/domain/routes/route-of.ts";
import { PageFiles } from "../../shared/node/page-server/page-files.ts";
import { Slots } from "../../shared/node/slots.ts";
import { HandClock } from "../lib/hand-clock.ts";
import { tempFolder } from "../lib/temp-folder.ts";

/** The rows for whole roots are left out. */
const ROWS = ROUTE_TABLE.filter(({ method }) => method !== "*");
const NAME = "example";
const NO_ROUTE = "page not found";

const exampleOf = ({ path }: RoutePattern): string => path.replaceAll(/:\w+|\*/g, NAME);
const nameOf = ({ method, path }: RoutePattern): string => `${method} ${path}`;

test("no route is declared twice", () => {
  const shapes = ROWS.map((row) => nameOf(row).replaceAll(/:\w+/g, ":"));
  expect(shapes.filter((shape, i) => shapes.indexOf(shape) !== i)).toEqual([]);
});

test("the rows for whole roots grant nothing to the page or to plans", () => {
  const roots = ROUTE_TABLE.filter(({ method }) => method === "*");
  expect(roots.length).toBeGreaterThan(0);
  expect(roots.filter(({ page, plan }) => page !== undefined || plan !== undefined)).toEqual([]);
});

test("skepd sends each request where its row says", async () => {
  const proxy = await proxyForTest({ manager: (_request, response) => response.end("manager") });
  onTestFinished(() => proxy.close());
  await proxy.startLive((_request, response) => response.end("live"));
  proxy.status = MANAGER;
  for (const row of ROWS) {
    const { answeredBy, method, path } = row;
    if (answeredBy !== "manager" && answeredBy !== "live" && answeredBy !== "node") continue;
    const { body } = await ask(proxy.socket, method, exampleOf(row));
    expect(body, nameOf(row)).not.toContain(NO_ROUTE);
    const answerer = body === "manager" || body === "live" ? body : "node";
    // A manager's skepd asks its manager whether there is a quorum.
    expect(answerer, nameOf(row)).toBe(path === "/readyz" ? "manager" : answeredBy);
  }
});

test("the gateway has a route for each row that may reach it", async () => {
  const find = createRouter((await gatewayForTest()).ports);
  for (const row of ROWS) {
    if (row.answeredBy === "node" || row.answeredBy === "live") continue;
    expect(() => find(row.method, exampleOf(row)), nameOf(row)).not.toThrow();
  }
});

test("skepd keeps only the known routes of the gateway from its clients", () => {
  const kept = routesOf(FEATURES).filter((route) => {
    const row = routeOf(route.method, exampleOf(route));
    return row?.path !== route.path || row.answeredBy === "node" || row.answeredBy === "live";
  });
  expect(kept.map(nameOf).sort()).toEqual([
    "GET /_ping",
    "GET /agent/services/:id/registry-auth",
    "GET /healthz",
    "GET /metrics",
    "GET /readyz",
    "GET /version",
    "POST /agent/audit",
    "POST /agent/image-of-data",
    "POST /agent/stacks/:id/sent",
    "POST /agent/uploads/:id",
    "POST /swarm/init",
    "POST /swarm/join",
  ]);
});

test("the live thread has a route for each of its rows", async () => {
  const folder = tempFolder();
  writeFileSync(join(folder, NAME), "a file of the page");
  const { loop } = loopForTest({ folder: join(folder, "history"), clock: new HandClock(1_000) });
  sendState(loop, { index: 0, atMs: 0 });
  const server = createLiveServer({ slots: new Slots(1), loop, pageFiles: new PageFiles(folder) });
  onTestFinished(() => {
    loop.close();
    server.close();
  });
  const socket = join(folder, "live.sock");
  await once(server.listen(socket), "listening");
  // HEAD ends the answers that are streams.
  const statusOf = async (path: string): Promise<number> =>
    (await ask(socket, "HEAD", path)).status;
  for (const row of ROWS.filter(({ answeredBy }) => answeredBy === "live")) {
    expect(await statusOf(exampleOf(row)), nameOf(row)).not.toBe(404);
  }
  expect(await statusOf("/skep/v1/live/unknown")).toBe(404);
});
