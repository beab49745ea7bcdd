import { expect, test } from "vitest";
import { imageOf } from "../../../../../shared/domain/specs/spec-parts.ts";
import { tempFolder } from "../../../../../test/lib/temp-folder.ts";
import { settleRebuilds } from "./rebuilds-driver.ts";

const ROWS = [{ Type: "volume", Source: "rows", Target: "/rows" }];
const [OLD, NEW] = ["db:1@sha256:a", "db:1@sha256:b"];
const MOVED = { layer: "moved" };

/** `dump` has no data, and runs the image that `db` builds. */
async function deploy(
  running,
  Image,
  { layer = "base", from = "pg:16", Mounts = ROWS, config = {}, isBuilt = true, ...options } = {},
) {
  const yielded = [];
  const context = {
    note() {},
    api: () => ({
      call: async (_path, { body }) => yielded.push(body.YieldsTo),
      find: async (path) => ({
        Config: { OnBuild: path.includes("copier") ? ["COPY . ."] : null },
      }),
    }),
  };
  const build = { context: tempFolder(), dockerfile_inline: `FROM ${from}` };
  const project = { name: "shop", services: { db: { build }, dump: {}, base: { build: {} } } };
  const Config = { Labels: { "com.docker.compose.version": Image }, ...config };
  const images = new Map([
    ["db", { name: "db:1", Id: Image, RootFS: { Layers: [layer] }, Config }],
  ]);
  const services = [
    { Name: "shop_db", TaskTemplate: { ContainerSpec: { Image, Mounts, Labels: {} } } },
    { Name: "shop_dump", TaskTemplate: { ContainerSpec: { Image, Labels: {} } } },
  ];
  const builds = { built: ["db"], ...(isBuilt && { images }) };
  const rebuilds = { project, cluster: { running }, options, builds };
  return { ...(await settleRebuilds(context, { services }, rebuilds)), yielded };
}

test.each([
  ["another version of Compose", {}],
  ["a moved base and --pull missing", { ...MOVED, pull: "missing" }],
])("with %s, the services stay as they are", async (_what, change) => {
  const { services } = await deploy([], OLD);
  expect(await deploy(services, NEW, change)).toEqual({
    services,
    yielded: ["sha256:a"],
  });
});

test.each([
  ["a moved base", MOVED],
  ["a base with other variables", { config: { Env: ["PGDATA=/new"] } }],
  ["data in the image's VOLUME", { Mounts: [], config: { Volumes: { "/rows": {} } } }],
  ["--pull always", { ...MOVED, pull: "always" }],
  ["--pull", { ...MOVED, pull: true }],
  ["--no-cache", { ...MOVED, cache: false }],
  ["--no-cache and the same content", { cache: false }],
  ["an edited Dockerfile", { ...MOVED, from: "pg:17", pull: "missing" }],
  ["no data", { ...MOVED, Mounts: [], pull: "missing" }],
])("with %s, the new build is sent without a guard", async (_what, change) => {
  const { services } = await deploy((await deploy([], OLD)).services, NEW, change);
  expect(services.map(imageOf)).toEqual([NEW, NEW]);
});

test("an image that another command has set is not kept", async () => {
  const { services } = await deploy([], OLD);
  services[0].TaskTemplate.ContainerSpec.Image = "db:1@sha256:c";
  expect((await deploy(services, NEW, { pull: "missing" })).services.map(imageOf)).toEqual([
    NEW,
    NEW,
  ]);
});

test("a deploy that builds nothing keeps the record", async () => {
  const { services } = await deploy([], OLD);
  expect((await deploy(services, OLD, { isBuilt: false })).services).toEqual(services);
});

test.each([
  "shop-base",
  "--platform=$BUILDPLATFORM shop-base:latest AS first",
  "pg:16\nCOPY --from=shop-base /app /app",
  "pg:16\nRUN --mount=type=bind,from=shop-base,target=/app true",
  '$BASE\nARG BASE="shop-base"',
  "node:8-onbuild",
  "copier:1",
])("a change that arrives through FROM %j is deployed", async (from) => {
  const { services } = await deploy([], OLD, { from });
  const next = await deploy(services, NEW, { ...MOVED, from, pull: "missing" });
  expect(next.services.map(imageOf)).toEqual([NEW, NEW]);
});
