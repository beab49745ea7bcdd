import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { silentLogger } from "../../shared/util/logger.ts";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import type { EngineClient } from "../engine/client-driver.ts";
import type { EngineEvent } from "../engine/engine-types.ts";
import { localName } from "../engine/image-reference.ts";
import { neededKeys } from "./brought.ts";
import { BroughtImages } from "./brought-driver.ts";

const LIFE_MS = 60_000;
const sha = (digit: string): string => `sha256:${digit.repeat(64)}`;
const [ID, DIGEST] = [sha("1"), sha("a")];
const PINNED = `shop:7@${DIGEST}`;
const { signal } = new AbortController();

let folder: string;
let clock: HandClock;
/** The engine's images: their names by id. */
let images: Map<string, Set<string>>;
let containers: string[];
/** What the engine has reported, and `brought` has not heard yet. */
let events: EngineEvent[];
let brought: BroughtImages;

async function call(method: string, path: string): Promise<unknown> {
  const listed = [...images].map(([Id, names]) => ({
    Id,
    RepoTags: [...names].filter((name) => !name.includes("@")),
    RepoDigests: [...names].filter((name) => name.includes("@")),
  }));
  if (path === "/images/json") return listed;
  if (path === "/containers/json") return containers.map((ImageID) => ({ ImageID }));
  const name = decodeURIComponent(path.replace(/^\/images\/|\/json$/g, ""));
  const image = listed.find(({ Id }) => Id === name || images.get(Id)?.has(name));
  if (method === "DELETE" && image !== undefined) {
    images.get(image.Id)?.delete(name);
    if (images.get(image.Id)?.size === 0) images.delete(image.Id);
  }
  return image;
}

function restart(lifeMs = LIFE_MS): void {
  brought = new BroughtImages({
    engine: { call } as unknown as EngineClient,
    file: join(folder, "pulled.json"),
    lifeMs,
    catchUp: () => brought.note(events.splice(0)),
    clock,
    logger: silentLogger,
  });
}

function report(Action: string, ID: string, name = ""): void {
  events.push({ Type: "image", Action, Actor: { ID, Attributes: { name } }, timeNano: now() });
}
const now = (): number => clock.now() * 1e6;

function name(id: string, reference: string): void {
  for (const names of images.values()) names.delete(reference);
  images.set(id, new Set([...(images.get(id) ?? []), reference]));
}

async function pull(image: string, id = ID, digest = DIGEST): Promise<void> {
  await clock.advance(10);
  name(id, localName(image));
  name(id, `shop@${digest}`);
  report("pull", localName(image));
  await clock.advance(10);
}

async function taskPulls(...what: Parameters<typeof pull>): Promise<void> {
  await brought.record(what[0], () => pull(...what), signal);
}

/** @returns the ids that are left after a whole life */
async function afterLife(needed: readonly string[] = []): Promise<readonly string[]> {
  await brought.sweep(needed, signal);
  await clock.advance(LIFE_MS);
  await brought.sweep(needed, signal);
  return [...images.keys()];
}

beforeEach(() => {
  folder = tempFolder();
  clock = new HandClock();
  [images, containers, events] = [new Map(), [], []];
  restart();
});

describe.each([PINNED, "shop:7"])("an image that a task pulled as %s", (image) => {
  test("goes after its life without use, and not before", async () => {
    await taskPulls(image);
    await brought.sweep([], signal);
    await clock.advance(LIFE_MS - 1);
    expect(await brought.sweep([], signal)).toBe(0);
    await clock.advance(1);
    restart();
    expect(await brought.sweep([], signal)).toBe(1);
    expect(images.size).toBe(0);
  });

  test("goes at once when the leader has dropped its build, unless a service needs it", async () => {
    await taskPulls(image);
    expect(await brought.sweep([DIGEST], signal, new Set([DIGEST]))).toBe(0);
    expect(await brought.sweep([], signal, new Set([sha("b")]))).toBe(0);
    expect(await brought.sweep([], signal, new Set([DIGEST]))).toBe(1);
  });

  test("goes although later tasks pulled it again", async () => {
    await taskPulls(image);
    await taskPulls(image);
    expect(await afterLife()).toEqual([]);
  });

  test("begins a new life when a task asks for it", async () => {
    await taskPulls(image);
    await brought.sweep([], signal);
    await clock.advance(LIFE_MS);
    await brought.willUse(image, signal);
    expect(await brought.sweep([], signal)).toBe(0);
  });

  test("stays while a service needs it", async () => {
    await taskPulls(image);
    const needed = neededKeys({ current: [], all: [image], kept: new Set() });
    expect(await afterLife(needed)).toEqual([ID]);
  });

  test.each<[string, () => unknown]>([
    ["a container has it", () => containers.push(ID)],
    ["a user pulls the same name", () => pull(image)],
    ["a user pulls its digest", () => pull(PINNED)],
    ["a user pushes it", () => report("push", localName(image))],
    ["a user loads it", () => report("load", ID)],
    ["a user tags it with its own name", () => report("tag", ID, image)],
    ["a user tags it in Podman", () => report("tag", "1".repeat(64), image)],
    ["a user pulls it in Podman", () => report("pull", "1".repeat(64), localName(image))],
    ["a user tags it, and the event is lost", () => name(ID, "mine:1")],
    ["the life is 0", () => restart(0)],
    ["the record is damaged", () => [writeFileSync(join(folder, "pulled.json"), "{"), restart()]],
  ])("stays if %s", async (_, happen) => {
    await taskPulls(image);
    await brought.sweep([], signal);
    await happen();
    expect(await afterLife()).toEqual([ID]);
  });

  test("stays if a user pulled it between two tasks", async () => {
    await taskPulls(image);
    await pull(image);
    await taskPulls(image);
    expect(await afterLife()).toEqual([ID]);
  });

  test("stays if a user pulled it at the same time", async () => {
    const both = async (): Promise<void> => {
      await pull(image);
      await pull(image);
      await brought.note(events.splice(0));
    };
    await brought.record(image, both, signal);
    expect(await afterLife()).toEqual([ID]);
  });

  test("stays if the engine had it before, even without a name", async () => {
    images.set(ID, new Set());
    await taskPulls(image);
    expect(await afterLife()).toEqual([ID]);
  });
});

test("of a tag that has moved, the old image goes and the new one stays", async () => {
  await taskPulls("shop:7");
  await taskPulls("shop:7", sha("2"), sha("b"));
  expect(await afterLife(["shop:7"])).toEqual([sha("2")]);
});

test("a user's tag stays when a task's pull has moved it", async () => {
  await pull("shop:7");
  await taskPulls("shop:7", sha("2"), sha("b"));
  expect(await afterLife()).toEqual([ID, sha("2")]);
});

test("nodes need an earlier version's image only if the manager does not keep it", () => {
  const [now, built, pushed] = [sha("a"), sha("b"), sha("c")];
  const all = [`shop:3@${now}`, `shop:2@${built}`, `shop:1@${pushed}`, "docker.io/library/nginx"];
  const needed = neededKeys({ current: all.slice(0, 1), all, kept: new Set([now, built]) });
  expect(needed).toEqual([now, pushed, "nginx:latest"]);
});
