import { expect, test } from "vitest";
import { STEP_LABEL, stepName } from "../../../../../shared/domain/labels/step-label.ts";
import { makersFirst, nameImages, pullFields, yieldNames } from "./images-driver.ts";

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
  expect(pullFields(named).GuardedTags).toEqual(["app_db"]);
});

test.each([
  ["all keep their data's image", {}, ["web", "dump", "step"], {}],
  ["one asks for the newest for all", { dump: "always" }, [], {}],
  [
    "a step has its service's policy",
    { web: "never", dump: "always" },
    ["web", "step"],
    { web: "never", step: "never" },
  ],
])("of new services with one image name, %s", async (_, given, guarded, policies) => {
  const step = stepName("web", 1);
  const keys = { web: "web", dump: "dump", step };
  const services = {
    web: { image: NAME, pull_policy: given.web },
    dump: { image: NAME, pull_policy: given.dump },
    [step]: { image: NAME, pull_policy: "missing" },
  };
  const specs = Object.keys(services).map((key) => ({ ...specOf(NAME), Name: `app_${key}` }));
  specs[2].Labels[STEP_LABEL] = "app_web";
  specs[2].TaskTemplate.ContainerSpec.Labels[STEP_LABEL] = "app_web";
  const project = { name: "app", services };
  const named = await nameImages({}, { project }, specs, { running: [] }, {}, { built: [] });
  expect(pullFields(named)).toEqual({
    GuardedTags: guarded.map((one) => `app_${keys[one]}`),
    PullPolicies: Object.fromEntries(
      Object.entries(policies).map(([one, policy]) => [`app_${keys[one]}`, policy]),
    ),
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
