import { expect, test } from "vitest";
import type { Digest } from "../../shared/util/ids.ts";
import { ownName } from "./image-names.ts";

const DIGEST = `sha256:${"1".repeat(64)}` as Digest;

test.each([
  ["shop", "shop"],
  ["shop:7", "shop:7"],
  ["team/shop:7", "team/shop:7"],
  [`shop:7@${DIGEST}`, "shop:7"],
  [`docker.io/library/redis@${DIGEST}`, "library/redis"],
  ["registry.example/team/shop:7", "team/shop:7"],
  ["registry:5000/shop", "shop"],
  ["[::1]:5000/shop:7", "shop:7"],
  ["localhost/shop:7", "shop:7"],
  ["Registry/shop:7", "shop:7"],
])("the engine takes %s as %s from its skepd", (image, expected) => {
  expect(ownName(4000, image, DIGEST)).toBe(`127.0.0.1:4000/${expected}@${DIGEST}`);
});
