/** The events are those of Docker 28.5, with both image stores, and of Podman 5.8. */
import { describe, expect, test } from "vitest";
import type { EngineEvent } from "../engine/engine-types.ts";
import {
  applySighting,
  decodeBook,
  EMPTY_BOOK,
  encodeBook,
  type NameRecord,
  type Origin,
  type OriginBook,
  withRecord,
} from "./origin.ts";
import { applyEvents, type EngineImage, mayBePushed } from "./record-origins.ts";

const HEX = "1".repeat(64);
const ID = `sha256:${HEX}`;
const OTHER = `sha256:${"2".repeat(64)}`;
const REPOSITORY = "registry.example/app";
const NAME = `${REPOSITORY}:1`;

const UNPUSHED: EngineImage = { Id: ID, RepoTags: [NAME], RepoDigests: [], Created: 1 };
const WITH_DIGEST: EngineImage = { ...UNPUSHED, RepoDigests: [`${REPOSITORY}@${OTHER}`] };
const CONTAINERD: EngineImage = { ...UNPUSHED, RepoDigests: [`${REPOSITORY}@${ID}`] };

type Step = readonly [action: string, id: string, name?: string];

/** The events follow each other by a second. */
function record(
  book: OriginBook,
  steps: readonly Step[],
  image: EngineImage | undefined,
  isPodman = false,
): OriginBook {
  const events = steps.map(([Action, id, name = id], at): EngineEvent => {
    const timeNano = (Math.max(book.cursorMs, 10_000) + (at + 1) * 1_000) * 1e6;
    return Action === "commit"
      ? { Type: "container", Action, Actor: { Attributes: { imageID: id } }, timeNano }
      : { Type: "image", Action, Actor: { ID: id, Attributes: { name } }, timeNano };
  });
  return applyEvents(book, events, { images: image ? [image] : [], isPodman });
}

const TAG: Step = ["tag", ID, NAME];
const CREATE: Step = ["create", ID];
const PUSH: Step = ["push", NAME, REPOSITORY];
const PULL: Step = ["pull", NAME, REPOSITORY];
const OWN_PUSH = "127.0.0.1:4000/push/app:1";

describe.each<[string, readonly Step[], EngineImage, Origin]>([
  ["BuildKit on the classic store", [TAG, CREATE], UNPUSHED, "built"],
  ["BuildKit on containerd's store", [CREATE, TAG], CONTAINERD, "built"],
  ["the classic builder, which reports only a tag", [TAG], UNPUSHED, "tagged"],
  ["a build and its push", [CREATE, TAG, PUSH], CONTAINERD, "pushed"],
  ["a push of all tags", [TAG, CREATE, ["push", REPOSITORY]], WITH_DIGEST, "pushed"],
  ["a rebuild from the cache after a push", [TAG, PUSH, TAG, CREATE], WITH_DIGEST, "built"],
  ["a pull over a build", [["tag", OTHER, NAME], PULL], CONTAINERD, "pulled"],
  [
    "a tag of what was pulled by digest",
    [["pull", `${REPOSITORY}@${OTHER}`], TAG],
    WITH_DIGEST,
    "tagged",
  ],
  ["a load", [["load", ID]], CONTAINERD, "loaded"],
  ["an import", [TAG, ["import", ID]], UNPUSHED, "imported"],
  ["a commit", [CREATE, TAG, ["commit", ID]], CONTAINERD, "committed"],
  [
    "a build that skepd has pushed to itself",
    [CREATE, TAG, ["tag", ID, OWN_PUSH], ["push", OWN_PUSH]],
    CONTAINERD,
    "built",
  ],
  ["no event, no digest on the classic store", [], UNPUSHED, "local"],
  ["no event, a digest on the classic store", [], WITH_DIGEST, "pulled"],
  ["no event on containerd's store", [], CONTAINERD, "unknown"],
  ["another image than the last event says", [["tag", OTHER, NAME]], CONTAINERD, "unknown"],
])("%s", (_name, steps, image, origin) => {
  test(`is ${origin}`, () => {
    const { names } = record(EMPTY_BOOK, steps, image);
    expect([...names].map(([name, one]) => [name, one.image?.origin])).toEqual([[NAME, origin]]);
  });
});

test.each<[readonly Step[], Origin]>([
  [[["build", "", HEX]], "built"],
  [[["loadfromarchive", HEX, "/var/tmp/api_load.tar1"]], "loaded"],
  [[["pull", HEX, NAME]], "pulled"],
  [
    [
      ["tag", HEX, NAME],
      ["push", HEX, NAME],
    ],
    "pushed",
  ],
  [[], "unknown"],
])("with Podman, %j is %s", (steps, origin) => {
  const { names } = record(EMPTY_BOOK, steps, WITH_DIGEST, true);
  expect(names.get(NAME)?.image?.origin).toBe(origin);
});

test("the events of one build may come apart", () => {
  const tagged = record(EMPTY_BOOK, [TAG], UNPUSHED);
  expect(record(tagged, [CREATE], UNPUSHED).names.get(NAME)?.image?.origin).toBe("built");
  const created = record(EMPTY_BOOK, [CREATE], { ...CONTAINERD, RepoTags: [] });
  expect(record(created, [TAG], CONTAINERD).names.get(NAME)?.image?.origin).toBe("built");
});

test("a rebuild from the cache has the time of the rebuild", () => {
  const book = record(EMPTY_BOOK, [CREATE, TAG, CREATE, TAG], CONTAINERD);
  expect(book.names.get(NAME)?.image).toEqual({ id: ID, origin: "built", atMs: 14_000 });
});

test("a load leaves the image's other names as they are", () => {
  const pulled = record(EMPTY_BOOK, [PULL], CONTAINERD);
  const { names } = record(pulled, [["load", ID]], { ...CONTAINERD, RepoTags: [NAME, "app:2"] });
  expect([...names.values()].map(({ image }) => image?.origin)).toEqual(["pulled", "loaded"]);
});

test("the classic store shows a push whose event is lost", () => {
  const book = record(record(EMPTY_BOOK, [TAG, CREATE], UNPUSHED), [], WITH_DIGEST);
  expect(book.names.get(NAME)).toMatchObject({ image: { origin: "unknown" }, registryMs: 0 });
});

test("a push under one tag leaves a build its other tags", () => {
  const image = { ...WITH_DIGEST, RepoTags: [NAME, `${REPOSITORY}:2`] };
  const book = record(EMPTY_BOOK, [TAG, CREATE, ["push", `${REPOSITORY}:2`]], image);
  const named = book.names.get(NAME)?.image ?? expect.fail();
  expect([named.origin, mayBePushed(book, NAME, named)]).toEqual(["built", false]);
});

test("a name stays known as a registry's after its image is removed, and after a restart", () => {
  const pushed = record(EMPTY_BOOK, [CREATE, TAG, PUSH], CONTAINERD);
  expect(decodeBook(encodeBook(pushed))).toEqual(pushed);
  expect([...record(pushed, [], undefined).names]).toEqual([[NAME, { registryMs: 13_000 }]]);
  expect(record(record(EMPTY_BOOK, [TAG], UNPUSHED), [], undefined).names.size).toBe(0);
});

test("a registry's new digest is newer than the last look at the old one", () => {
  const first = applySighting({}, { digest: ID, atMs: 100 });
  const same = applySighting(first, { digest: ID, atMs: 200 });
  const moved = applySighting(same, { digest: OTHER, atMs: 300 });
  expect([first.registryMs, same.registryMs, moved.registryMs]).toEqual([0, 0, 200]);
  expect(applySighting({}, { digest: "", atMs: 100 }).registryMs).toBeUndefined();
});

test("the book forgets the oldest names without an image", () => {
  const old = Array.from({ length: 5_000 }, (_, at) => [`app:${at}`, { registryMs: 0 }] as const);
  const built = record(EMPTY_BOOK, [TAG], UNPUSHED);
  const full = { ...built, names: new Map<string, NameRecord>([...built.names, ...old]) };
  const { names } = withRecord(full, "app:new", { registryMs: 0 });
  expect([NAME, "app:0", "app:1", "app:new"].map((name) => names.has(name))).toEqual([
    true,
    false,
    true,
    true,
  ]);
});
