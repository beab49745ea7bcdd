import { expect, test } from "vitest";
import { servicesCalled, taskCalled, volumeCalled } from "./project-names.ts";

const SHOP = {
  name: "shop",
  services: { db: { container_name: "postgres" }, web: { container_name: "db" }, "a.1": {} },
  volumes: { data: { name: "shop_data" }, media: { name: "pictures", external: true } },
};

test.each([
  ["db", "shop_db", undefined],
  ["postgres", "shop_db", undefined],
  ["web.2", "shop_web", 2],
  ["shop-web-3", "shop_web", 3],
  ["a.1", "shop_a.1", undefined],
  ["web.0", undefined, undefined],
  ["web-2", undefined, undefined],
  ["constructor", undefined, undefined],
])("%s means %s, slot %s", (typed, name, slot) => {
  const found = taskCalled(SHOP, typed);
  expect([found?.name, found?.slot]).toEqual([name, slot]);
});

test("a container_name that is another service's key has two meanings", () => {
  expect(servicesCalled(SHOP, "db").map(({ name }) => name)).toEqual(["shop_db", "shop_web"]);
});

test("a volume's key means the name that the file gives it", () => {
  const names = ["data", "media", "pictures", "toString"].map((one) => volumeCalled(SHOP, one));
  expect(names).toEqual(["shop_data", "pictures", undefined, undefined]);
});
