import { expect, test, vi } from "vitest";
import { Resolver } from "./resolve-driver.ts";

const NAME = "shop:1";
const WINNER = `sha256:${"a".repeat(64)}`;

/** The managers keep a later deploy's build, and the engine's image `named` has taken its name. */
function managerWith(named: string) {
  let namedMs = 1;
  const images = {
    report: async () => ({
      ...{ host: "m1", nowMs: 3, builds: [{ digest: WINNER, host: "m2", atMs: namedMs }] },
      record: { image: { id: named, origin: "built", atMs: 2 } },
    }),
    publish: async (_name, id) => ({ digest: `digest of ${id}` }),
    keep: async (image) => {
      if (image.digest === WINNER) namedMs = image.namedMs[NAME];
      return image;
    },
    describe: async () => ({ platforms: [] }),
  };
  const resolver = new Resolver({
    ...{ images, nodes: { others: async () => [] }, clock: { now: () => 3 } },
    ...{ logger: { info: vi.fn(), warn: vi.fn() }, signal: new AbortController().signal },
  });
  return async (YieldsTo: string) => {
    await resolver.shareBuild({ Name: NAME, ID: "refused", YieldsTo });
    return (await resolver.resolve(NAME, vi.fn(), { needsAnswer: true })).answer.value.Descriptor
      .digest;
  };
}

test.for([
  ["gives its name back to the later deploy's", "refused", WINNER, WINNER],
  ["leaves the name to a third build", "third", WINNER, "digest of third"],
  ["gives it to no image that never had it", "refused", "sha256:b", "digest of refused"],
])("an overtaken build %s", async ([, named, yieldsTo, expected]) => {
  expect(await managerWith(named)(yieldsTo)).toBe(expected);
});

test.for([
  ["no digest for a new build", [], [], undefined],
  ["the digest of this engine's packed build", [{ engineId: "new", digest: WINNER }], [], WINNER],
  ["the digest that a report has for it", [], [{ digest: WINNER, host: "m1", atMs: 2 }], WINNER],
  ["no digest of an older build", [], [{ digest: WINNER, host: "m1", atMs: 1 }], undefined],
])("a plan packs and copies nothing, and has %s", async ([, kept, builds, digest]) => {
  const record = { image: { id: "new", origin: "built", atMs: 2 } };
  const images = {
    kept,
    report: async () => ({ host: "m1", nowMs: 3, builds, record }),
    publish: vi.fn(),
    keep: vi.fn(),
    describe: async () => ({ platforms: [] }),
  };
  const resolver = new Resolver({
    images,
    nodes: { others: async () => [] },
    clock: { now: () => 3 },
    signal: new AbortController().signal,
  });
  const { answer } = await resolver.resolve(NAME, vi.fn(), { needsAnswer: true, isPlan: true });
  expect(answer?.value.Descriptor.digest).toBe(digest);
  expect([images.publish.mock.calls, images.keep.mock.calls]).toEqual([[], []]);
});
