import { expect, test } from "vitest";
import { fromManager, reportOn } from "./remarks-text.ts";

const placeOf = ([, name]) => (name === "web" ? "compose.yaml:4" : undefined);
const REMARKS = [
  { verdict: "no-effect", path: ["services", "web", "ports", 0, "name"], message: "a" },
  { verdict: "no-effect", path: ["services", "web", "ports", 1, "name"], message: "a" },
  { verdict: "lost", path: ["services", "web", "pid"], message: "why. Instead" },
  { verdict: "notice", path: ["networks", "n"], message: "so" },
  { verdict: "notice", path: ["services", "web"], message: "next runs: soon" },
];

test("a lenient deploy names what it loses, and goes on", () => {
  expect(reportOn(REMARKS, false, placeOf)).toEqual({
    notes:
      "A cluster ignores web.ports.name.\n" +
      "warning: not applied: compose.yaml:4: web.pid: why. Instead\n" +
      "warning: networks.n: so\nweb: next runs: soon\n",
    refusal: undefined,
  });
});

test("a strict deploy is refused for a lost field", () => {
  expect(reportOn(REMARKS, true, placeOf).refusal).toBe(
    "a cluster cannot do this:\n  compose.yaml:4: web.pid: why. Instead\nNothing was changed.",
  );
});

test.each([
  [
    "service",
    "shop_web",
    'Labels["a"]: wrong',
    ["services", "web", "deploy", "labels", "a"],
    "wrong",
  ],
  ["service", "shop_web", 'Labels["b"]: wrong', ["services", "web", "labels", "b"], "wrong"],
  [
    "service",
    "shop_web",
    "port '80' is in use",
    ["services", "web", "ports"],
    "port '80' is in use",
  ],
  ["secret", "own-name", "too large", ["secrets", "key"], "too large"],
])("the manager's words on the %s %s: %s", (Kind, Name, Message, path, message) => {
  const project = {
    name: "shop",
    services: { web: { labels: { b: "" }, deploy: { labels: { a: "" } } } },
    secrets: { key: { name: "own-name" } },
  };
  expect(fromManager(project, "refused", { Kind, Name, Message })).toEqual({
    verdict: "refused",
    path,
    message,
  });
});
