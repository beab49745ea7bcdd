import { expect, test } from "vitest";
import { stepName } from "../../../../../shared/domain/labels/step-label.ts";
import { keptImages, makersFirst, nameImages, yieldNames } from "./images-driver.ts";

const [NAME, PINNED] = ["shop:1", "shop:1@sha256:a"];
const BUILD = { context: "." };

const specOf = (Image: string, id?: string, name = NAME) => ({
  Name: "app_web",
  Labels: { "com.docker.stack.image": name },
  TaskTemplate: { ContainerSpec: { Image, Labels: id ? { "skep.image-id": id } : {} } },
});

/** The service runs the image with the id "old". */
async function deploy(service, { engine = "old", name = NAME, ...options } = {}) {
  const context = { api: () => ({ find: async () => ({ Id: engine }) }) };
  const project = { name: "app", services: { web: { image: name, ...service } } };
  const cluster = { running: [specOf(PINNED, "old")] };
  const wanted = [specOf(name, undefined, name)];
  const { services } = await nameImages(context, { project }, wanted, cluster, options, {
    built: [],
  });
  const { Image, Labels } = services[0].TaskTemplate.ContainerSpec;
  return [Image, Labels["skep.image-id"]];
}

test.each([
  ["its build is removed", { pull_policy: "missing" }, {}],
  ["its build is removed, and the engine has another", { pull_policy: "never" }, { engine: "new" }],
  [
    "--resolve-image keeps its digest",
    { build: BUILD },
    { engine: "new", resolveImage: "changed" },
  ],
])("a service keeps its image and its id when %s", async (_when, service, options) => {
  expect(await deploy(service, options)).toEqual([PINNED, "old"]);
});

test("a service that now follows a registry keeps its id", async () => {
  expect(await deploy({})).toEqual([NAME, "old"]);
});

test("a service loses the id with the image's name", async () => {
  expect(await deploy({}, { name: "other:1" })).toEqual(["other:1", undefined]);
});

test("a rebuilt image brings its id, so that a rebuild of the earlier one is noticed", async () => {
  const service = { build: BUILD, pull_policy: "never" };
  expect(await deploy(service, { engine: "new" })).toEqual([NAME, "new"]);
});

test.for([
  ["by default", {}, {}],
  ["whatever its pull_policy", { pull_policy: "never" }, {}],
  ["with --resolve-image changed", {}, { resolveImage: "changed" }],
])("a build reaches each service of its name, %s", async ([, policy, options]) => {
  const services = {
    web: { image: NAME, build: BUILD },
    worker: { image: NAME, ...policy },
    db: { image: "db:1" },
  };
  const specs = Object.entries(services).map(([key, { image }]) => ({
    ...specOf(`${image}@sha256:a`, undefined, image),
    Name: `app_${key}`,
  }));
  const builds = {
    built: ["web"],
    images: new Map([["web", { name: NAME, Id: "own" }]]),
    pins: new Map([["web", { image: `${NAME}@sha256:b`, platforms: [] }]]),
  };
  const project = { name: "app", services };
  const named = await nameImages({}, { project }, specs, { running: specs }, options, builds);
  expect(named.services.map((one) => one.TaskTemplate.ContainerSpec)).toEqual([
    { Image: `${NAME}@sha256:b`, Labels: { "skep.image-id": "own" } },
    { Image: `${NAME}@sha256:b`, Labels: {} },
    { Image: options.resolveImage ? "db:1@sha256:a" : "db:1", Labels: {} },
  ]);
  expect(named.guardedTags).toEqual(["app_db"]);
});

test.each([
  ["is guarded by default", {}, {}, true, false],
  ["keeps its last image with pull_policy: missing", { pull_policy: "missing" }, {}, true, true],
  ["keeps it with --resolve-image changed", {}, { resolveImage: "changed" }, true, true],
  ["takes the newest with pull_policy: always", { pull_policy: "always" }, {}, false, false],
  ["takes the digest that it names", { image: PINNED, pull_policy: "never" }, {}, false, false],
])("a removed service that returns %s", async (_, service, options, isGuarded, keeps) => {
  const web = { image: NAME, ...service };
  const project = { name: "app", services: { web } };
  const specs = [specOf(web.image, undefined, web.image)];
  const named = await nameImages({}, { project }, specs, { running: [] }, options, { built: [] });
  const last = { app_web: PINNED };
  expect(named.guardedTags).toEqual(isGuarded ? ["app_web"] : []);
  expect(keptImages(project, named, last)).toEqual(keeps ? { KeptImages: last } : {});
});

test("a step keeps the last image of its service", () => {
  const project = { name: "app", services: { web: { image: NAME, pre_start: [{}] } } };
  const step = `app_${stepName("web", 1)}`;
  const named = { services: [specOf(NAME), { ...specOf(NAME), Name: step }], keepers: ["app_web"] };
  expect(keptImages(project, named, { app_web: PINNED })).toEqual({
    KeptImages: { app_web: PINNED, [step]: PINNED },
  });
});

test("an overtaken deploy gives its names back, unless a third upload has taken one", async () => {
  const uploaded = (digest) => ({
    Name: NAME,
    Digest: `sha256:${digest}`,
    EngineID: `id-${digest}`,
  });
  const sentFor = async (builds, Uploads = []) => {
    const bodies = [];
    const api = {
      find: async () => [{ Uploads }],
      call: async (_path, { body }) => bodies.push(body),
    };
    const cluster = { running: [specOf(PINNED)] };
    await yieldNames({ api: () => api }, { name: "app" }, cluster, {
      built: ["web", "new"],
      ...builds,
    });
    return bodies;
  };
  const image = { name: NAME, Id: "own" };
  const images = new Map([
    ["web", image],
    ["new", image],
  ]);
  expect(await sentFor({ images })).toEqual([{ Name: NAME, ID: "own", YieldsTo: "sha256:a" }]);
  const uploads = new Map([["web", uploaded("b")]]);
  expect(await sentFor({ uploads }, ["b", "a"].map(uploaded))).toEqual([
    { Name: NAME, EngineID: "id-a" },
  ]);
  expect(await sentFor({ uploads }, ["c", "b", "a"].map(uploaded))).toEqual([]);
});

test("of services that share a build, the one whose image they have is built again", async () => {
  const find = async () => ({ Config: { Labels: { "com.docker.compose.service": "worker" } } });
  const cluster = { running: [specOf(PINNED, "old"), specOf(PINNED, "old")] };
  const keys = await makersFirst({ api: () => ({ find }) }, cluster, ["api", "web", "worker"]);
  expect(keys).toEqual(["worker", "api", "web"]);
});
