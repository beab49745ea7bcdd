import { expect, test } from "vitest";
import type { RouteReport } from "../../../shared/features/sites/http-report.ts";
import { certificateText, siteRows } from "./site-rows.ts";

const DAY_MS = 86_400_000;

function route(Host: string, more: Partial<RouteReport> = {}): RouteReport {
  const tasks = { ReadyTasks: 1, WantedTasks: 1 };
  return { Host, Path: "/", Service: "Web", ServiceID: "s1", Problem: "", ...tasks, ...more };
}

test("puts routes with a problem first, and marks a failing renewal as a warning", () => {
  const rows = siteRows(
    [
      route("a.test", { Path: "/api" }),
      route("b.test", { Problem: "the service has no tasks" }),
      route("c.com", { Certificate: { Source: "acme", State: "valid", Problem: "HTTP 429" } }),
      route("d.com", { Certificate: { Source: "secret", State: "expired" } }),
    ],
    "",
  );
  expect(rows.map(({ place, state, problems }) => [place, state.tone, problems])).toEqual([
    ["b.test", "critical", ["the service has no tasks"]],
    ["d.com", "critical", []],
    ["c.com", "warning", ["HTTP 429"]],
    ["a.test/api", "good", []],
  ]);
});

test("finds a route by its host, its path or its service", () => {
  const routes = [route("a.test", { Path: "/api" }), route("b.test", { Service: "blog" })];
  const found = (search: string): string[] => siteRows(routes, search).map(({ place }) => place);
  expect(["A.test/a", "wEB", " blog", "c"].map(found)).toEqual([
    ["a.test/api"],
    ["a.test/api"],
    ["b.test"],
    [],
  ]);
});

test("says when a certificate ends, or that there is none", () => {
  const NotAfter = new Date(10 * DAY_MS).toISOString();
  const valid = { Source: "acme", State: "valid", NotAfter } as const;
  expect(certificateText(valid, 3 * DAY_MS)).toBe("Expires in 7 d");
  expect(certificateText(valid, 12 * DAY_MS)).toBe("Expired 2 d ago");
  expect(certificateText({ Source: "acme", State: "waiting" }, 0)).toBe("On its way");
  expect(certificateText({ Source: "acme", State: "failed" }, 0)).toBe("None");
});
