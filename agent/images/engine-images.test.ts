import { Readable } from "node:stream";
import { expect, test } from "vitest";
import type { EngineClient } from "../engine/client-driver.ts";
import { EngineImages } from "./engine-images-driver.ts";
import type { Registry } from "./registry-server.ts";

const digestOf = (digit: string): string => `sha256:${digit.repeat(64)}`;

test("prune keeps what a service uses, since a pulled image has no container yet", async () => {
  const pulled = (digit: string): object => ({
    RepoTags: ["<none>:<none>"],
    RepoDigests: [`127.0.0.1:5000/shop@${digestOf(digit)}`],
    Size: 10,
  });
  const removed: string[] = [];
  const call = async (method: string, path: string): Promise<unknown> => {
    if (method === "GET") return [pulled("1"), pulled("2")];
    removed.push(decodeURIComponent(path));
    return [];
  };
  const engine = new EngineImages({ call } as unknown as EngineClient);
  const { signal } = new AbortController();
  expect(await engine.prune(5000, new Set([digestOf("1")]), signal)).toBe(10);
  expect(removed).toEqual([`/images/127.0.0.1:5000/shop@${digestOf("2")}`]);
});

/** As Docker's classic store: the last tag takes digests along. */
class ClassicEngine {
  readonly names: Set<string>;

  constructor(...names: readonly string[]) {
    this.names = new Set(names);
  }

  async call(
    _method: string,
    path: string,
    { query }: { readonly query?: { readonly repo: string; readonly tag: string } },
  ): Promise<unknown> {
    if (query !== undefined) {
      this.names.add(`${query.repo}:${query.tag}`);
      return undefined;
    }
    const tag = decodeURIComponent(path.slice("/images/".length));
    const repository = tag.slice(0, tag.lastIndexOf(":"));
    for (const name of this.names) {
      if (name === tag || name.startsWith(`${repository}@`)) this.names.delete(name);
    }
    return [];
  }

  async stream(): Promise<object> {
    return Object.assign((async function* () {})(), { socket: { setTimeout: () => {} } });
  }
}

test("a push leaves the names that tasks use", async () => {
  const names = ["shop:7", `127.0.0.1:5000/shop@${digestOf("2")}`];
  const classic = new ClassicEngine(...names);
  const engine = new EngineImages(classic as unknown as EngineClient);
  const registry = { takePushed: () => digestOf("2"), discardUploads: async () => {} };
  const { signal } = new AbortController();
  await engine.push(
    { name: "shop:7", id: digestOf("1") },
    registry as unknown as Registry,
    5000,
    signal,
  );
  expect([...classic.names]).toEqual(names);
});

test.each([{ errorDetail: { message: "no space left" } }, { error: "no space left" }])(
  "a push fails with the engine's reason in %j",
  async (line) => {
    const client = Object.assign(new ClassicEngine("shop:7"), {
      stream: async () =>
        Object.assign(Readable.from([Buffer.from(JSON.stringify(line))]), {
          socket: { setTimeout: () => {} },
        }),
    });
    const engine = new EngineImages(client as unknown as EngineClient);
    const registry = { discardUploads: async () => {} } as unknown as Registry;
    const image = { name: "shop:7", id: digestOf("1") };
    const pushed = engine.push(image, registry, 5000, new AbortController().signal);
    await expect(pushed).rejects.toThrow("shop:7: no space left");
  },
);
