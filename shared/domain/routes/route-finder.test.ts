import { expect, test } from "vitest";
import type { RoutePattern } from "./route-facts.ts";
import { createRouteFinder } from "./route-finder.ts";

const ROUTES: readonly RoutePattern[] = [
  { method: "*", path: "/a/*" },
  { method: "GET", path: "/a/*" },
  { method: "GET", path: "/a" },
  { method: "GET", path: "/a/:id" },
  { method: "GET", path: "/a/new" },
  { method: "GET", path: "/a/:id/logs" },
  { method: "GET", path: "/a/new/:part" },
  { method: "POST", path: "/a/:id" },
  { method: "GET", path: "/b/*/json" },
  { method: "GET", path: "/c.d" },
];

test.each([
  ["GET", "/a", "GET /a"],
  ["GET", "/a/web", "GET /a/:id"],
  ["GET", "/a/new", "GET /a/new"],
  ["POST", "/a/new", "POST /a/:id"],
  ["GET", "/a/web/logs", "GET /a/:id/logs"],
  ["GET", "/a/new/logs", "GET /a/new/:part"],
  ["GET", "/a/web/other", "GET /a/*"],
  ["GET", "/a/", "GET /a/*"],
  ["GET", "/a//logs", "GET /a/*"],
  ["HEAD", "/a", "* /a/*"],
  ["GET", "/a/%6eew", "GET /a/:id"],
  ["GET", "/b/team/app/json", "GET /b/*/json"],
  ["GET", "/b/json", undefined],
  ["GET", "/ab", undefined],
  ["GET", "//a", undefined],
  ["GET", "/c.d", "GET /c.d"],
  ["GET", "/cxd", undefined],
])("%s %s matches %s, in either order of the routes", (method, path, expected) => {
  for (const routes of [ROUTES, ROUTES.toReversed()]) {
    const found = createRouteFinder(routes)(method, path);
    expect(found && `${found.method} ${found.path}`).toBe(expected);
  }
});
