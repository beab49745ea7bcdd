import { expect, test } from "vitest";
import { migrateObject } from "./stored-objects.ts";

const labelled = (Labels) => ({ spec: { Labels } });
const ROUTE = { place: "shop.test/admin", rules: ["skep.http.auth"], service: "web", owner: "" };
const PORT = { mapping: "8081:80/tcp", addresses: ["127.0.0.1"], service: "web", stack: "shop" };
const CLAIMS = { routes: [ROUTE], ports: [PORT] };
const SHARED = { Labels: { a: "1", "io.skep.shared-home": "true" } };
const SHARING = { Labels: { a: "1" }, SharesHome: true };

test.each([
  [
    "a cluster's claims",
    "cluster",
    labelled({ a: "1", "skep.claims": JSON.stringify(CLAIMS) }),
    { ...labelled({ a: "1" }), claims: CLAIMS },
  ],
  ["no claims from a client's text", "cluster", labelled({ "skep.claims": "mine" }), labelled({})],
  [
    "a secret's rotation",
    "secret",
    { ...labelled({ "skep.rotated": "true" }), replacedBy: "b" },
    { ...labelled({}), replacedBy: "b", isRotated: true },
  ],
  [
    "a deploy's source",
    "stackCommand",
    { objects: ["service web", 'source {"Folder":"shop"}'] },
    { objects: ["service web"], source: { Folder: "shop" } },
  ],
  [
    "one writer",
    "mountRecord",
    { name: "data", otherNames: ["(one-writer)"] },
    { name: "data", writers: "one" },
  ],
  [
    "several writers, and a pin",
    "mountRecord",
    { name: "data", otherNames: ["logs", "(several-writers)", "data"] },
    { name: "data", otherNames: ["logs"], writers: "several", isPinned: true },
  ],
  [
    "a shared home in a service",
    "service",
    { spec: SHARED, previousSpec: SHARED },
    { spec: SHARING, previousSpec: SHARING },
  ],
  ["a shared home in a revision", "specRevision", { spec: SHARED }, { spec: SHARING }],
  [
    "a shared home in a stack's version",
    "stackVersion",
    { origin: "deploy", services: [{ spec: {} }, { spec: SHARED }] },
    { origin: "deploy", services: [{ spec: {} }, { spec: SHARING }] },
  ],
])("reads %s", (_what, table, stored, expected) => {
  const object = migrateObject(table, stored);
  expect(object).toEqual(expected);
  expect(migrateObject(table, object)).toBe(object);
});

test.each([
  ["a client's label on a secret's newest version", "secret", labelled({ "skep.rotated": "x" })],
  ["a record that does not tell its writers", "mountRecord", { name: "a", otherNames: ["b"] }],
])("leaves %s alone", (_what, table, stored) => {
  expect(migrateObject(table, stored)).toBe(stored);
});
