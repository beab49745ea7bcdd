import { expect, test } from "vitest";
import { reasonInText } from "../../../../shared/domain/api/docker-refusals.ts";
import { fromManager, reportOn } from "./remarks-text.ts";

const placeOf = ([, name]) => (name === "web" ? "compose.yaml:4" : undefined);
const REMARKS = [
  { verdict: "no-effect", path: ["services", "web", "ports", 0, "name"], message: "a" },
  { verdict: "no-effect", path: ["services", "web", "ports", 1, "name"], message: "a" },
  { verdict: "lost", path: ["services", "web", "pid"], message: "why. Instead" },
  { verdict: "notice", path: ["networks", "n"], message: "so" },
  { verdict: "notice", path: ["services", "web"], message: "next runs: soon" },
];

test("remarks that are alike become one line", () => {
  const remarks = (verdict) =>
    ["db", "db", "app"].map((name) => ({
      verdict,
      path: ["services", name],
      message: "run skep volume rm data",
    }));
  const { notes } = reportOn(remarks("notice"), true, placeOf);
  expect(notes).toEqual("warning: db, app: run skep volume rm data\n");
});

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

test("a missing grant has a heading of its own", () => {
  const denial = { Kind: "service", Name: "shop_web", Message: "no grant", IsDenied: true };
  const denied = fromManager({ name: "shop" }, "refused", denial);
  const own = "your login may not do this:\n  compose.yaml:4: web: no grant\nNothing was changed.";
  expect(reportOn([denied], true, placeOf).refusal).toBe(own);
  expect(reportOn([denied, ...REMARKS], true, placeOf).refusal).toBe(
    `a cluster cannot do this:\n  compose.yaml:4: web.pid: why. Instead\n${own}`,
  );
});

test("what is said alike of several services is said once", () => {
  const notice = (name, message) => ({ verdict: "notice", path: ["services", name], message });
  const remarks = [notice("web", "unread"), notice("web", "own"), notice("db", "unread")];
  expect(reportOn(remarks, true, placeOf).notes).toBe(
    "warning: web, db: unread\nwarning: compose.yaml:4: web: own\n",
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
    "port '80' is already in use by service 'a'",
    ["services", "web", "ports"],
    "port '80' is already in use by service 'a'",
  ],
  ["secret", "own-name", "too large", ["secrets", "key"], "too large"],
])("the manager's words on the %s %s: %s", (Kind, Name, Message, path, message) => {
  const project = {
    name: "shop",
    services: { web: { labels: { b: "" }, deploy: { labels: { a: "" } } } },
    secrets: { key: { name: "own-name" } },
  };
  expect(
    fromManager(project, "refused", { Kind, Name, Message, Reason: reasonInText(Message) }),
  ).toEqual({
    verdict: "refused",
    path,
    message,
  });
});
