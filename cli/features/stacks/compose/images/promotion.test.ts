import { expect, test } from "vitest";
import { withImagesOfOwners } from "../../../../project/convert/pre-start.ts";
import { isPromoted, withArguments } from "./build-record.ts";
import { promotionRemarks, withPromotedImages } from "./promotion.ts";

const spec = (Name: string, Image: string) => ({
  Name,
  TaskTemplate: { ContainerSpec: { Image } },
});
const BUILD = { context: ".", args: { API: "/api", BARE: null } };
const [WEB, DB] = ["staging-web:latest@sha256:aa", "postgres:17@sha256:bb"];
const FROM = {
  Stack: "staging",
  Version: 3,
  Services: [
    withArguments(spec("staging_web", WEB), BUILD),
    spec("staging_db", DB),
    spec("staging_loose", "loose:1"),
  ],
};

test("each service, each user of a built image and each step gets the tested digest", () => {
  const web = { build: BUILD, pre_start: [{ command: ["migrate"] }] };
  const services = { web, worker: { image: "shop-web" }, db: { image: "postgres:17" } };
  const project = { name: "shop", services };
  const names = ["web", "web-pre-start-1", "worker", "db"].map((key) => `shop_${key}`);
  const named = {
    services: names.map((name) => spec(name, "x")),
    wishes: new Map(names.map((name) => [name, "default"])),
  };
  const promoted = withPromotedImages(project, named, FROM);
  const specs = withImagesOfOwners(project, promoted.services);
  expect(promotionRemarks(project, FROM)).toEqual([]);
  expect(specs.map((one) => one.TaskTemplate.ContainerSpec.Image)).toEqual([WEB, WEB, WEB, DB]);
  expect(specs.map(isPromoted)).toEqual([true, true, true, false]);
  expect(promoted.wishes.get("shop_db")).toBe("newest");
  // A third stack can take it from here.
  const next = { Stack: "shop", Version: 1, Services: specs };
  expect(promotionRemarks({ name: "eu", services: { web } }, next)).toEqual([]);
});

test.each([
  ["web", { build: { ...BUILD, args: { API: "https://private" } } }, "refused", "value of API."],
  ["web", { build: { context: "." } }, "refused", "value of API."],
  ["web", { build: { ...BUILD, target: "live" } }, "refused", "value of target."],
  ["new", { build: BUILD }, "refused", "nobody has tested"],
  ["new", { image: "redis" }, "notice", "chosen as usual"],
  ["db", { image: "postgres:16" }, "refused", "has postgres:17, and not postgres:16"],
  ["loose", { image: "loose:1" }, "refused", "without a digest"],
])("says what keeps %s from getting a tested image: %j", (key, service, verdict, text) => {
  const remarks = promotionRemarks({ name: "shop", services: { [key]: service } }, FROM);
  expect(remarks).toMatchObject([{ verdict, message: expect.stringContaining(text) }]);
  expect(remarks[0].message).not.toContain("private");
});
