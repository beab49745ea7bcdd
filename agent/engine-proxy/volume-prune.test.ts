import { expect, onTestFinished, test } from "vitest";
import { ask, proxyForTest } from "./testing/fakes.ts";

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
