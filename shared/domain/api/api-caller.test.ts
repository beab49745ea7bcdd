import { expect, test } from "vitest";
import { clientWithUser, formatApiCaller, parseApiCaller, SKEPD } from "./api-caller.ts";

const named = { name: "jane", from: "192.0.2.7" };

test.each([
  SKEPD,
  { kind: "admin", ...named },
  { kind: "login", accessId: "id", ...named, images: ["app:1"] },
  { kind: "nobody", ...named },
])("reads the kind $kind as it was written", (caller) => {
  expect(parseApiCaller(formatApiCaller(caller))).toEqual(caller);
});

test.each([
  "",
  "{}",
  "null",
  JSON.stringify(named),
  JSON.stringify({ ...named, accessId: "id" }),
  JSON.stringify({ ...named, kind: "" }),
  JSON.stringify({ ...named, kind: "login" }),
  JSON.stringify({ ...named, kind: "skep" }),
  JSON.stringify({ ...named, kind: "admin", accessId: "id" }),
])("refuses %j", (text) => {
  expect(() => parseApiCaller(text)).toThrow("skep-caller");
});

test("names Skep itself as the previous release does", () => {
  expect(formatApiCaller(SKEPD)).toBe('{"name":"skepd","from":"its own work"}');
});

test.each([
  [{ kind: "admin", name: "the unix socket" }, "ada", "ada (unverified) via a"],
  [{ kind: "admin", name: "the unix socket" }, undefined, "a"],
  [{ kind: "admin", name: "the unix socket" }, "ada) and (bob", "a"],
  [{ kind: "admin", name: "a certificate's name" }, "ada", "a"],
  [{ kind: "login", name: "the unix socket" }, "ada", "a"],
])("a history names %j with the user %j as %j", (caller, user, expected) => {
  expect(clientWithUser("a", caller, user)).toBe(expected);
});
