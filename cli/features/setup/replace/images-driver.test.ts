import { expect, test } from "vitest";
import { EXIT, RefusalError } from "../../../base/exit.ts";
import { DOWN, manager, service, task, worker } from "../upgrade/testing.ts";
import { readLostImages } from "./images-driver.ts";

const IMAGES = { web: "shop:1", jobs: "shop:1", copied: "own:1", db: "postgres:17", tool: "host" };
const running = (name: string, Image: string) =>
  service(name, { TaskTemplate: { ContainerSpec: { Image } } });

test("names each image of a lost node's services that nobody else has", async () => {
  const facts = {
    node: worker("a", DOWN),
    others: [manager("b"), worker("c"), worker("off", DOWN)],
    services: [...Object.entries(IMAGES), ["far", "far:1"]].map((pair) => running(...pair)),
    tasks: [...Object.keys(IMAGES).map((name) => task(name, "a")), task("far", "b")],
  };
  const call = async (path: string) => {
    if (/\/c\/.*own:1|\/off\/|^\/distribution\/postgres:17/.test(path)) return {};
    throw new RefusalError(EXIT.notFound, "no such image");
  };
  const callBelow = (engine: string) => (path: string) => call(engine + path);
  const context = { api: () => ({ call, callBelow }), signal: new AbortController().signal };
  expect(await readLostImages(context, facts)).toMatchObject([
    { text: expect.stringContaining("The image shop:1 of web, jobs,"), isOnlyCopy: false },
  ]);
});
