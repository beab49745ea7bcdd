import { expect, test } from "vitest";
import { routedService } from "./access-log.ts";

const ROUTES = new Map([
  ["shop.test/", { key: "web:80:http" }],
  ["shop.test/admin/", { key: "admin:80:http" }],
  ["*.shop.test/", { key: "tenants:80:http" }],
  ["www.shop.test/", { key: "redirect" }],
]);

test.each([
  ["shop.test", "/", "web"],
  ["shop.test", "/administrator", "web"],
  ["shop.test", "/admin", "admin"],
  ["shop.test", "/admin/users/7", "admin"],
  ["ann.shop.test", "/admin", "tenants"],
  ["www.shop.test", "/", undefined],
  ["other.test", "/", undefined],
  ["shop.tes", "t/", undefined],
])("a request to %s%s that reaches no backend belongs to %s", (host, path, service) => {
  expect(routedService(ROUTES, { host, path })).toBe(service);
});
