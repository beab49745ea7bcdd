import { describe, expect, onTestFinished, test } from "vitest";
import { ask, proxyForTest, WORKER } from "./testing/fakes.ts";

const [KEPT, LOOSE, NAMED] = ["a", "b", "c"].map((letter) => letter.repeat(64));
const Labels = { "com.docker.volume.anonymous": "" };
const Volumes = [{ Name: KEPT, Labels }, { Name: LOOSE, Labels }, { Name: NAMED }].map((one) => ({
  ...one,
  UsageData: { RefCount: 0, Size: 1 },
}));

/** Returns the last part of the path of each call that deletes something. */
async function prune(version: string, kept: readonly string[], filters = {}) {
  const calls: string[] = [];
  const proxy = await proxyForTest({
    keptVolumes: () => kept,
    engine: ({ method, url = "" }, response) => {
      response.setHeader("Api-Version", version);
      if (method === "DELETE" || method === "POST")
        calls.push(url.replace(/\?.*/, "").split("/").at(-1));
      if (method === "DELETE") response.writeHead(204).end();
      else response.end(JSON.stringify({ Volumes }));
    },
  });
  onTestFinished(() => proxy.close());
  const query = encodeURIComponent(JSON.stringify(filters));
  await ask(proxy.socket, "POST", `/v1.51/volumes/prune?filters=${query}`);
  return calls;
}

test("a plain prune spares the anonymous volumes that services keep", async () => {
  expect(await prune("1.51", [KEPT])).toEqual([LOOSE]);
  expect(await prune("1.41", [KEPT])).toEqual([LOOSE, NAMED]);
});

test("the engine prunes by itself with --all, and on a node without kept volumes", async () => {
  expect(await prune("1.51", [KEPT], { all: ["true"] })).toEqual(["prune"]);
  expect(await prune("1.51", [])).toEqual(["prune"]);
});

describe("on a node of a cluster", () => {
  const ALL = [
    { Name: "db" },
    { Name: "stray" },
    { Name: "unused" },
    { Name: "share", Driver: "local", Options: { type: "nfs" } },
    { Name: "db.old.1", Labels: { "skep.old-copy-of": "db" } },
    { Name: KEPT, Labels },
    { Name: LOOSE, Labels },
  ].map((one) => ({ ...one, UsageData: { RefCount: 0, Size: 1 } }));
  const MOUNTED = ["db", "stray", "share", KEPT].map((volume) => ({
    volume,
    service: "shop_db",
    isNamesake: volume === "stray",
  }));
  const container = (Name, Labels) => ({
    Config: { Labels },
    Mounts: [{ Type: "volume", Destination: "/data", Name }],
  });
  const CONTAINERS = {
    keeper: container(KEPT, { "skep.task.id": "t" }),
    replica: container(LOOSE, { "skep.task.id": "u" }),
  };

  /** Returns the status, and what the engine was told to delete. */
  async function send(method: string, path: string, { answers = true, version = "1.51" } = {}) {
    const deleted: string[] = [];
    const among = async (names) =>
      answers ? MOUNTED.filter(({ volume }) => names.includes(volume)) : undefined;
    const proxy = await proxyForTest({
      keptVolumes: () => [KEPT],
      volumeMounters: { among },
      engine: ({ method, url = "" }, response) => {
        response.setHeader("Api-Version", version);
        const [, kind, name] = url.replace(/^\/v[\d.]+/, "").split("/");
        if (method !== "GET" && method !== "HEAD") {
          deleted.push(name.replace(/\?$/, ""));
          return response.writeHead(204).end();
        }
        const one =
          kind === "containers" ? CONTAINERS[name] : ALL.find(({ Name }) => Name === name);
        response.end(JSON.stringify(one ?? { Volumes: ALL }));
      },
    });
    onTestFinished(() => proxy.close());
    proxy.status = WORKER;
    const { status } = await ask(proxy.socket, method, path);
    return { status, deleted };
  }

  const pruneAll = `/v1.51/volumes/prune?filters=${encodeURIComponent('{"all":["true"]}')}`;

  test.for([
    [pruneAll, "1.51"],
    [pruneAll, "1.41"],
    ["/v1.41/volumes/prune", "1.51"],
  ])("%s at an engine of %s spares what a service mounts", async ([path, version]) => {
    expect((await send("POST", path, { version })).deleted).toEqual(["unused", LOOSE]);
  });

  test("a prune spares all named volumes while no manager answers", async () => {
    expect((await send("POST", pruneAll, { answers: false })).deleted).toEqual([LOOSE]);
  });

  test.for([
    ["db", true, 409],
    ["db?force=1", true, 409],
    [KEPT, true, 409],
    ["stray", true, 204],
    ["share", true, 204],
    ["unused", true, 204],
    ["db", false, 503],
    [KEPT, false, 503],
    ["unused", false, 503],
    [LOOSE, false, 204],
  ])("the removal of %s, with a manager: %s, gives %i", async ([name, answers, status]) => {
    const deleted = status === 204 ? [name] : [];
    expect(await send("DELETE", `/v1.51/volumes/${name}`, { answers })).toEqual({
      status,
      deleted,
    });
  });

  test.for([
    ["keeper", "keeper?force=1"],
    ["replica", "replica?force=1&v=1"],
  ])("docker rm -v of the %s reaches the engine as %s", async ([name, sent]) => {
    expect((await send("DELETE", `/v1.51/containers/${name}?force=1&v=1`)).deleted).toEqual([sent]);
  });
});
