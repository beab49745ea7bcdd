import { describe, expect, test } from "vitest";
import { AGENT_HEADER } from "../../shared/domain/api/docker-api.ts";
import { IMAGE_OF_DATA_PATH } from "../../shared/domain/images/kept-image.ts";
import { asksForImageIn } from "../dispatcher/other-node.ts";
import { withReportedImages } from "../features/image-copies/ran-images.ts";
import { app } from "../features/stacks/testing.ts";
import { STACK, worldForTest } from "../judge/testing/world.ts";
import { pinnedImageOf } from "./ran-images.ts";

const digest = (digit) => `sha256:${digit.repeat(64)}`;
const pinned = (name, digit) => `${name}@${digest(digit)}`;
const ROWS = { Type: "volume", Source: "rows", Target: "/rows" };
const db = (Image, name = "db", more = {}) => app(name, { Image, Mounts: [ROWS], ...more });
const OLD = pinned("mongo:8", "1");

async function running(...specs) {
  const world = await worldForTest();
  await world.up(specs, {}, { Files: ["compose.yaml"] });
  await world.written("rows");
  const keptFor = async (spec) =>
    (await world.ask("POST", IMAGE_OF_DATA_PATH, spec, { [AGENT_HEADER]: "1" })).json;
  return { ...world, keptFor };
}

describe.each(["runs", "is removed"])("while the writer %s", (state) => {
  test.each([
    ["the writer", db("mongo:8"), OLD],
    ["the writer, however its image is spelt", db("docker.io/library/mongo:8"), OLD],
    ["the writer under another name", db("mongo:8", "renamed"), OLD],
    ["a service of its stack without data", app("dump", { Image: "mongo:8" }), OLD],
    ["another tag", db("mongo:9"), undefined],
    ["another stack", { ...app("dump", { Image: "mongo:8" }), Labels: {} }, undefined],
  ])("the kept image for %s", async (_, spec, image) => {
    const world = await running(db(OLD));
    if (state === "is removed") await world.ok("DELETE", "/services/shop_db");
    expect((await world.keptFor(spec))?.image).toBe(image);
  });
});

test("a service that only reads keeps no image", async () => {
  const reader = (Image) => app("db", { Image, Mounts: [{ ...ROWS, ReadOnly: true }] });
  expect(await (await running(reader(OLD))).keptFor(reader("mongo:8"))).toBeNull();
});

test("a volume remembers a removed service outside a stack, until another image writes it", async () => {
  const world = await running();
  const lone = (Image) => ({ ...db(Image), Name: "db", Labels: {} });
  await world.stockDeploy(lone(OLD));
  await world.ok("DELETE", "/services/db");
  expect((await world.keptFor(lone("mongo:8"))).image).toBe(OLD);
  await world.stockDeploy(lone(pinned("mongo:8", "2")));
  const next = { ...lone("mongo:8"), Name: "next" };
  expect((await world.keptFor(next)).image).toBe(pinned("mongo:8", "2"));
});

describe("a spec without a digest", () => {
  /** The service's task reports the image with this digit. */
  async function report(world, digit) {
    await world.store.update((tx) => {
      for (const { id } of [...tx.all("task")]) tx.remove("task", id);
    });
    await world.run("shop_db");
    await storeReport(world, digit);
  }
  async function storeReport(world, digit) {
    const holdings = new Map([["task shop_db-1", new Map([["w", { digests: [digest(digit)] }]])]]);
    await world.store.update((tx) => {
      for (const one of withReportedImages(tx, { holdings })) tx.update("service", one);
    });
    await world.finish();
  }
  const imageIn = (world) => pinnedImageOf(world.service("shop_db"));
  const forced = (spec) => ({ ...spec, TaskTemplate: { ...spec.TaskTemplate, ForceUpdate: 1 } });

  test("keeps what its task ran through a restart, a deploy and a removal", async () => {
    const world = await running(db("acme/wiki:1"));
    const ran = pinned("acme/wiki:1", "1");
    await report(world, "1");
    await world.update("shop_db", forced);
    await world.up([db("acme/wiki:1", "db", { Env: ["A=1"] })], {}, { GuardedTags: ["shop_db"] });
    expect(await world.keptFor(db("acme/wiki:1"))).toMatchObject({
      image: "acme/wiki:1",
      pinned: ran,
    });
    await world.ok("DELETE", "/services/shop_db");
    expect((await world.keptFor(db("acme/wiki:1"))).image).toBe(ran);
  });

  test("stores the image again if a deploy that asks for the newest leaves the task running", async () => {
    const world = await running(db("mongo:8"));
    await report(world, "1");
    const spec = db("mongo:8");
    await world.up([{ ...spec, Labels: { ...spec.Labels, a: "1" } }], {}, { GuardedTags: [] });
    await storeReport(world, "1");
    expect(imageIn(world)).toBe(OLD);
  });

  test("keeps its image in a rollback to a version whose image is unknown", async () => {
    const world = await running(db("mongo:8"));
    await world.up([db("mongo:8", "db", { Env: ["A=1"] })]);
    await report(world, "1");
    const path = await world.pathOf("service", "shop_db");
    await world.ok("POST", `${path}&rollback=previous`, db("mongo:8"));
    expect(imageIn(world)).toBe(OLD);
  });

  test("is unchanged by a deploy that finds no digest, also beside a service with data", async () => {
    const dump = (Image) => app("dump", { Image });
    const world = await running(db("mongo:8"), dump("mongo:8"));
    await report(world, "1");
    expect((await world.keptFor(dump("mongo:8"))).image).toBe("mongo:8");
    expect((await world.keptFor(dump(pinned("mongo:8", "2")))).image).toBe(OLD);
  });

  test("never goes back to the image of a writer that was removed before it", async () => {
    const world = await running(db(OLD));
    await world.ok("DELETE", "/services/shop_db");
    await world.up([db("mongo:8")]);
    expect(await world.keptFor(db(pinned("mongo:8", "2")))).toBeNull();
  });

  test("gives a run the image of its service", async () => {
    const world = await running(db("mongo:8"));
    await report(world, "1");
    const { Name, TaskID } = await world.ok("POST", "/skep/v1/runs?service=shop_db", {
      End: "client",
    });
    const asks = (tx) => asksForImageIn(tx)(tx.get("task", TaskID), world.service(Name).spec);
    expect([pinnedImageOf(world.service(Name)), world.store.view(asks)]).toEqual([OLD, true]);
  });

  test.each([
    ["mongo:8", OLD],
    ["acme/wiki:1", undefined],
  ])("of the docker CLI keeps it only for a database: %s", async (name, image) => {
    const world = await running();
    await world.stockDeploy(db(name));
    await report(world, "1");
    await world.update("shop_db", forced);
    expect(imageIn(world)).toBe(image);
  });

  test.each([
    ["service", async (world) => `${await world.pathOf("service", "shop_db")}&rollback=previous`],
    ["stack", async () => `${STACK}/rollback`],
  ])("goes back to the image that it ran, with its %s", async (kind, pathOf) => {
    const world = await running(db("mongo:8"));
    await report(world, "1");
    await world.up([db("mongo:8", "db", { Env: ["A=1"] })], {}, { GuardedTags: [] });
    expect(imageIn(world)).toBeUndefined();
    await report(world, "2");
    expect(imageIn(world)).toBe(pinned("mongo:8", "2"));
    await world.ok("POST", await pathOf(world), kind === "stack" ? {} : db("mongo:8"));
    expect(imageIn(world)).toBe(OLD);
  });
});
