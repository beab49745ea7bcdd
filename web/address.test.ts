import { expect, test } from "vitest";
import { formatAddress, momentOf, parseAddress, routeOf, withParams } from "./address.ts";

test("an address is the same after reading and writing it", () => {
  const address = parseAddress("/services/web", "?at=1766545920000&q=is%3Afailed");
  expect(routeOf(address)).toEqual({ view: "services", name: "web" });
  expect(momentOf(address)).toBe(1_766_545_920_000);
  expect(address.params["q"]).toBe("is:failed");
  expect(formatAddress(address)).toBe("/services/web?at=1766545920000&q=is%3Afailed");
});

test.each(["", "?at=", "?at=yesterday", "?at=-1", "?at=1.5"])("%s is no moment", (search) => {
  expect(momentOf(parseAddress("/", search))).toBeUndefined();
});

test("the map has no name, and a stray percent sign is kept", () => {
  expect(routeOf(parseAddress("/", ""))).toEqual({ view: "", name: "" });
  expect(routeOf(parseAddress("/logs/100%", ""))).toEqual({ view: "logs", name: "100%" });
});

test("an undefined or empty parameter is left out", () => {
  const address = withParams(parseAddress("/nodes", "?q=a&at=5"), {
    q: "",
    at: undefined,
    node: "n1",
  });
  expect(formatAddress(address)).toBe("/nodes?node=n1");
});

test.each([
  ["", "/"],
  ["?at=5", "/"],
  ["?q=stack:shop", "/nodes"],
  ["?task=t1", "/nodes"],
  ["?node=n1&at=5", "/nodes"],
])("/%s shows %s", (search, path) => {
  expect(parseAddress("/", search).path).toBe(path);
});
