import { expect, test } from "vitest";
import { SKEPD } from "../../../shared/domain/api/api-caller.ts";
import { wordOf } from "../resolution.ts";
import { isOwnRegistry } from "./team-image.ts";
import { digestOf, JANE, KIM, MAX, teamsForTest } from "./testing.ts";

const PUBLIC = digestOf("public");
const { signal } = new AbortController();

test("a name means the stack's own newest upload, and for all others the registry's image", async () => {
  const { push, settle, tags, answer } = await teamsForTest();
  tags.set("postgres:16", PUBLIC);
  await push(JANE, "shop", "postgres:16", ["v1"]);
  const { image, digest } = await push(JANE, "shop", "docker.io/library/postgres:16", ["v2"]);
  for (const query of ["", "resolveImage=always", "resolveImage=never"]) {
    expect(await settle(JANE, "shop", "postgres:16", { query })).toMatchObject({
      image,
      allowed: image,
    });
    expect((await settle(MAX, "blog", "postgres:16", { query })).allowed).toBe(
      `postgres:16@${PUBLIC}`,
    );
  }
  expect(
    (await settle(SKEPD, "other", "postgres:16", { query: "resolveImage=always" })).image,
  ).toBe(`postgres:16@${PUBLIC}`);
  const answers = await Promise.all([JANE, MAX, SKEPD].map((who) => answer(who, "postgres:16")));
  expect(answers.map((one) => wordOf(one).digest)).toEqual([digest, PUBLIC, PUBLIC]);
});

test("another stack's image is refused by name, by id and by digest, also if a registry vouches", async () => {
  const { push, settle, tags, answer } = await teamsForTest();
  const { image, digest } = await push(MAX, "blog", "blog-web", ["secret"]);
  tags.set("evil.example/x:1", digest);
  const refusals = [
    ["blog-web", /has no such upload, and no registry confirms it \(denied\)/],
    [image, /has no such upload/],
    [digest, /An id may be any image/],
    ["evil.example/x:1", /keep this image for somebody else/],
    [`evil.example/x:1@${digest}`, /keep this image for somebody else/],
  ];
  for (const [named, message] of refusals) {
    await expect(settle(JANE, "shop", named)).rejects.toMatchObject({
      code: "PERMISSION_DENIED",
      message: expect.stringMatching(message),
    });
  }
  expect((await answer(JANE, image)).status).toBe(403);
  expect((await settle(JANE, "blog", image)).allowed).toBeUndefined();
});

test("a build on a manager is no image of a limited caller, but a handed-over service keeps it", async () => {
  const { push, settle, create, images, tags } = await teamsForTest();
  const { digest } = await push(MAX, "blog", "other", ["built"]);
  await images.keep({ digest, name: "app:1", source: "m1", namedMs: { "app:1": 1 } }, signal);
  await expect(settle(JANE, "shop", "app:1")).rejects.toThrow("no such upload");
  const allowed = `app:1@${digest}`;
  const servicePath = await create("shop", allowed);
  const keeps = { allowed, warnings: [expect.stringContaining("keeps the image that it has")] };
  expect(await settle(JANE, "shop", "app:1", { servicePath })).toMatchObject(keeps);
  tags.set("app:1", PUBLIC);
  expect(await settle(JANE, "shop", "app:1", { servicePath })).toMatchObject(keeps);
  const { image } = await push(JANE, "shop", "app:1", ["own"]);
  expect((await settle(JANE, "shop", "app:1", { servicePath })).allowed).toBe(image);
  expect((await settle(JANE, "shop", allowed, { servicePath })).allowed).toBe(allowed);
});

test("a private image needs the caller's login, or that of the same service", async () => {
  const { settle, create, tags, passwords } = await teamsForTest();
  const [name, credentials] = ["registry.example/app:1", btoa('{"username":"ci1"}')];
  const allowed = `${name}@${PUBLIC}`;
  tags.set(name, PUBLIC);
  passwords.set(name, credentials);
  const registryAuth = Buffer.from(credentials, "base64");
  const servicePath = await create("blog", `${name}@${digestOf("old")}`, { registryAuth });
  await expect(settle(JANE, "shop", allowed)).rejects.toThrow("denied");
  await expect(settle(JANE, "shop", name, { servicePath })).rejects.toThrow("not found");
  expect((await settle(JANE, "shop", allowed, { credentials })).allowed).toBe(allowed);
  expect((await settle(MAX, "blog", name, { servicePath })).allowed).toBe(allowed);
});

test("the write corrects an answer that came from the caller's other stack", async () => {
  const { push, settle, answer, tags } = await teamsForTest();
  tags.set("app:1", PUBLIC);
  const { image } = await push(KIM, "blog", "app:1", ["blog"]);
  await expect(settle(KIM, "shop", image)).rejects.toThrow("no such upload");
  await answer(KIM, "app:1");
  expect((await settle(KIM, "shop", image)).allowed).toBe(`app:1@${PUBLIC}`);
});

test("a login promotes a build between its stacks, and a private image needs its login again", async () => {
  const { push, settle, create, tags, passwords } = await teamsForTest();
  const { image } = await push(KIM, "blog", "blog-web", ["tested"]);
  await create("blog", image);
  expect((await settle(KIM, "shop", image)).allowed).toBe(image);
  await expect(settle(JANE, "shop", image)).rejects.toThrow("no such upload");
  const name = "registry.example/app:1";
  tags.set(name, PUBLIC);
  passwords.set(name, btoa('{"username":"ci1"}'));
  await create("shop", `${name}@${PUBLIC}`);
  await expect(settle(KIM, "blog", `${name}@${PUBLIC}`)).rejects.toThrow("denied");
});

test("a deploy keeps its own upload, whatever another command of its login was told", async () => {
  const { push, settle, answer } = await teamsForTest();
  const { image } = await push(JANE, "shop", "app:1", ["own"]);
  await answer(JANE, "app:1");
  await push(JANE, "shop", "app:1", ["other"]);
  const query = "resolveImage=always";
  expect(await settle(JANE, "shop", image, { query })).toMatchObject({ image, allowed: image });
});

test("an admin's deploy of a team's stack gets its upload, and says so", async () => {
  const { push, settle, answer, tags } = await teamsForTest();
  tags.set("app:1", PUBLIC);
  const { image } = await push(JANE, "shop", "app:1", ["v1"]);
  const warnings = [expect.toSatisfy((one) => `${one}`.includes("uploaded to the stack shop"))];
  const uploaded = { image, allowed: image, warnings };
  expect(await settle(SKEPD, "shop", "app:1", { query: "resolveImage=never" })).toMatchObject(
    uploaded,
  );
  await answer(SKEPD, "app:1");
  expect(await settle(SKEPD, "shop", `app:1@${PUBLIC}`)).toMatchObject(uploaded);
  expect((await settle(SKEPD, "shop", `app:1@${PUBLIC}`)).image).toBe(`app:1@${PUBLIC}`);
});

test("an upload that the managers have removed does not give way to the registry's image", async () => {
  const { push, settle, images, tags } = await teamsForTest();
  tags.set("app:1", PUBLIC);
  await push(JANE, "shop", "app:1", ["v1"]);
  await images.prune(new Set(), Date.now() + 1_000, signal);
  await expect(settle(JANE, "shop", "app:1")).rejects.toThrow("Upload it again");
});

test("a later stack of the same name has none of the uploads", async () => {
  const { push, settle, store } = await teamsForTest();
  await push(JANE, "shop", "app:1", ["v1"]);
  await store.update((tx) =>
    tx.update("ownedStack", { ...tx.get("ownedStack", "shop"), owner: "next" }),
  );
  await expect(settle(JANE, "shop", "app:1")).rejects.toThrow("no such upload");
});

test.each([
  ["127.0.0.1:4000/shop:7", true],
  ["LOCALHOST:04000/shop", true],
  ["[::1]:4000/shop", true],
  ["127.0.0.1:5000/shop:7", false],
  ["shop:4000", false],
])("%s is skepd's own registry: %s", (image, expected) => {
  expect(isOwnRegistry(image, 4000)).toBe(expected);
});

test.each([
  ["a login", JANE],
  ["an admin", SKEPD],
])("a team's database keeps its image for %s, until an upload has its name", async (_, caller) => {
  const { push, settle, tags, create } = await teamsForTest();
  const old = `mongo:8@${digestOf("old")}`;
  const Mounts = [{ Type: "volume", Source: "shop_rows", Target: "/rows" }];
  const Labels = { "com.docker.stack.namespace": "shop" };
  const spec = {
    Name: "shop_web",
    Labels,
    TaskTemplate: { ContainerSpec: { Image: old, Mounts } },
  };
  const servicePath = await create("shop", old, { specJson: Buffer.from(JSON.stringify(spec)) });
  tags.set("mongo:8", PUBLIC);
  const deploy = () =>
    settle(caller, "shop", "mongo:8", {
      query: "resolveImage=always",
      pull: "default",
      servicePath,
    });
  const allowed = caller === JANE && { allowed: old };
  expect(await deploy()).toMatchObject({ image: old, isOutdated: true, ...allowed });
  const upload = await push(JANE, "shop", "mongo:8", ["own"]);
  expect((await deploy()).image).toBe(upload.image);
});
