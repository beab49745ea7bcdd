import { expect, test } from "vitest";
import { app, shopForTest } from "./testing.ts";

const pinned = (tag: string, digit: string): string => `${tag}@sha256:${digit.repeat(64)}`;
const [OLD, MOVED] = [pinned("db:16", "1"), pinned("db:16", "2")];
const ROWS = { Type: "volume", Source: "rows", Target: "/rows" };
const DOUBT = "shop_db has data, and gets another image only because the tag db:16 has moved";

async function redeploy(Mounts, Image, query: string, GuardedTags = ["shop_db"]) {
  const shop = await shopForTest();
  await shop.deploy({ Services: [app("db", { Image: OLD, Mounts })] });
  const before = shop.index();
  const body = { Spec: { Services: [app("db", { Image, Mounts })] }, GuardedTags };
  const { text } = await shop.ask("POST", `/skep/v1/stacks/shop/deploy${query}`, body);
  return { isDoubted: text.includes(DOUBT), isStored: shop.index() !== before };
}

test.each([
  ["a volume", [ROWS], MOVED, true],
  ["an anonymous volume", [{ Type: "volume", Target: "/rows" }], MOVED, true],
  ["a volume that it only reads", [{ ...ROWS, ReadOnly: true }], MOVED, false],
  ["no mount", [], MOVED, false],
  ["a volume and another tag", [ROWS], pinned("db:17", "2"), false],
])("a new image for a service with %s", async (_what, Mounts, Image, isDoubted) => {
  expect(await redeploy(Mounts, Image, "?guard=refuse")).toEqual({
    isDoubted,
    isStored: !isDoubted,
  });
});

test("a script gets a warning and the new image", async () => {
  expect(await redeploy([ROWS], MOVED, "")).toEqual({ isDoubted: true, isStored: true });
});

test("a client that has asked for the newest image gets it without a warning", async () => {
  const result = await redeploy([ROWS], MOVED, "?guard=refuse", []);
  expect(result).toEqual({ isDoubted: false, isStored: true });
});
