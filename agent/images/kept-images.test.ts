import { expect, test } from "vitest";
import { settleKept } from "./kept-images-driver.ts";
import { imageOfSpec, withImage } from "./service-image.ts";

const LOGIN = btoa(JSON.stringify({ username: "ada", password: "s3cret" }));
const EMPTY_LOGIN = btoa(JSON.stringify({ serveraddress: "reg.example" }));

/** The data have the image `@old`, and the registry has `@new`. Returns the digest that the service gets. */
async function settle(name, how = {}) {
  const { pull, login = "", isBuilt, hasData = true, here, elsewhere, told, ...rest } = how;
  const { image = name, Labels, Runtime, isNew, query = "", stored = `${name}@old` } = rest;
  const kept = { image: stored, platforms: [], pinned: `${name}@old` };
  const options = {
    images: { report: async () => ({ record: {}, details: here && { digests: [here] } }) },
    nodes: { api: async () => (hasData ? kept : null) },
    volumes: { look: async () => elsewhere && [] },
    names: {
      hasTold: () => told === true,
      serviceOf: async () => rest.runs && { image: rest.runs },
      credentialsFor: async () => login,
      settle: async ({ document }) =>
        imageOfSpec(document).image.includes("@")
          ? { warnings: [] }
          : {
              document: withImage(document, { image: `${name}@new`, platforms: [] }),
              warnings: [],
              isBuilt,
            },
    },
  };
  const document = {
    Name: "db",
    Labels,
    TaskTemplate: { Runtime, ContainerSpec: { Image: image } },
  };
  const servicePath = isNew ? undefined : "/services/db";
  const write = {
    document: JSON.parse(JSON.stringify(document)),
    query: new URLSearchParams(query),
    servicePath,
    pull,
  };
  const { document: given = document, ...settled } = await settleKept(options, write);
  return { digest: imageOfSpec(given).image.split("@")[1], ...settled };
}

test.each([
  ["mongo:8", {}, "old"],
  ["acme/wiki:latest", {}, "old"],
  ["reg.example/wiki:latest", { login: EMPTY_LOGIN }, "old"],
  ["reg.example/bitnami/postgresql:latest", { login: LOGIN }, "old"],
  ["wordpress:6", { login: LOGIN }, "old"],
  ["acme/shop:latest", { login: LOGIN }, "new"],
  ["acme/shop:latest", { login: LOGIN, pull: "missing" }, "old"],
  ["acme/postgres:17", { isBuilt: true }, "new"],
  ["mongo:8", { pull: "newest" }, "new"],
  ["mongo:8", { hasData: false }, "new"],
  ["mongo:8", { image: "mongo:8@typed" }, "typed"],
  ["mongo:8", { pull: "never" }, "old"],
  ["mongo:8", { pull: "never", hasData: false, here: "local" }, "local"],
  ["mongo:8", { pull: "never", hasData: false, elsewhere: true }, "new"],
  ["mongo:8", { pull: "never", hasData: false, image: "mongo:8@ran", runs: "mongo:8@ran" }, "ran"],
])("a stack's deploy gives %s with %j the image %s", async (name, how, digest) => {
  expect(await settle(name, { pull: "default", ...how })).toMatchObject({ digest });
});

const fromFile = (name) => ({ image: `${name}@new`, Labels: { "com.docker.stack.image": name } });

test.each([
  ["stack deploy of a database", "mongo:8", fromFile("mongo:8"), "old"],
  ["stack deploy of another image", "acme/wiki:1", fromFile("acme/wiki:1"), "new"],
  ["service update --image", "mongo:8", { ...fromFile("mongo:8"), Runtime: "container" }, "new"],
  ["service create", "mongo:8", { image: "mongo:8@new", isNew: true, told: true }, "old"],
  ["service create with a digest", "mongo:8", { image: "mongo:8@new", isNew: true }, "new"],
  ["a program's update by name", "mongo:8", {}, "old"],
  ["a program that asks for the newest", "mongo:8", { query: "resolveImage=always" }, "new"],
])("Docker's API: %s", async (_, name, how, digest) => {
  expect(await settle(name, how)).toMatchObject({ digest });
});

test("only a deploy without a policy hears of the newer image", async () => {
  expect(await settle("mongo:8", { pull: "default" })).toMatchObject({
    isOutdated: true,
    warnings: [expect.stringMatching(/a newer mongo:8 exists.*--pull always/)],
  });
  expect((await settle("mongo:8")).warnings[0]).toContain("service update --image mongo:8 db");
  expect((await settle("mongo:8", { pull: "missing" })).warnings).toEqual([]);
});

test("the advice names the digest if the service's spec has none", async () => {
  const { warnings } = await settle("mongo:8", { stored: "mongo:8" });
  expect(warnings[0]).toContain("service update --image mongo:8@new db");
});

test("the policy never refuses an image that no node has", async () => {
  const settled = settle("mongo:8", { pull: "never", hasData: false });
  await expect(settled).rejects.toThrow(/found no image mongo:8.*docker pull mongo:8/);
});
