import { expect, test } from "vitest";
import { chooseImage } from "./choice.ts";

test.each([
  ["A", { build: "shared", policy: "never", resolve: "changed" }, "build", "newest"],
  ["B", { stored: "promoted", policy: "build", build: "named" }, "stored", "missing"],
  ["C", { resolve: "changed" }, "stored", "missing"],
  ["C", { policy: "always", resolve: "never" }, "stored", "newest"],
  ["D", { stored: "promoted", policy: "always" }, "name", "newest"],
  ["D", { build: "named", policy: "missing" }, "name", "newest"],
  ["E", {}, "name", "default"],
  ["E", { policy: "missing", resolve: "always" }, "name", "default"],
  ["E", { stored: "other", resolve: "changed" }, "name", "missing"],
  ["F", { policy: "missing" }, "stored", "missing"],
  ["F", { policy: "never" }, "stored", "never"],
  ["G", { stored: "other", policy: "never" }, "name", "never"],
])("%s: %j", (_, facts, image, wish) => {
  const usual = { build: "none", stored: "same name", policy: "none" };
  expect(chooseImage({ ...usual, ...facts })).toEqual({ image, wish });
});
