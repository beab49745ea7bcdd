import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { PassThrough, Readable } from "node:stream";
import { beforeEach, expect, test } from "vitest";
import { systemClock } from "../../shared/node/clock.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import type { EngineClient, EngineRequest } from "../engine/client-driver.ts";
import { Origins } from "./origins-loop.ts";

const ID = `sha256:${"1".repeat(64)}`;
const IMAGE = { Id: ID, RepoTags: ["team/shop:7"], RepoDigests: [`team/shop@${ID}`] };

let folder: string;
/** What an engine with containerd's store remembers. Its live stream stays silent. */
let events: object[];
let timeMs: number;
/** Of the engine's clock. */
let behindMs: number;

beforeEach(() => {
  folder = tempFolder();
  events = [];
  behindMs = 0;
  timeMs = Date.now() - 60_000;
});

function happens(Action: string, id: string, name = id): void {
  const Actor = { ID: id, Attributes: { name } };
  events.push({ Type: "image", Action, Actor, timeNano: ++timeMs * 1e6 });
}

const engine = {
  isPodman: async () => false,
  call: async (_method: string, path: string) => (path === "/images/json" ? [IMAGE] : IMAGE),
  async stream(_method: string, _path: string, { query }: EngineRequest) {
    const nowMs = Date.now() - behindMs;
    const ends = Number(query?.["until"]) * 1_000 <= nowMs + 1_000;
    const lines = events.map((event) => Buffer.from(`${JSON.stringify(event)}\n`));
    const headers = { date: new Date(nowMs).toUTCString() };
    return Object.assign(ends ? Readable.from(lines) : new PassThrough(), { headers });
  },
} as unknown as EngineClient;

async function originAfterStart(): Promise<string | undefined> {
  const file = join(folder, "origins.json");
  const origins = new Origins({ file, clock: systemClock, logger: silentLogger });
  origins.follow(engine);
  const { signal } = new AbortController();
  await origins.lookUp("team/shop:7", signal);
  const { record } = await origins.lookUp("team/shop:7", signal);
  origins.close();
  return record.image?.origin;
}

test("an origin outlives skepd and the engine's memory, and later events still count", async () => {
  happens("create", ID);
  happens("tag", ID, "team/shop:7");
  expect(await originAfterStart()).toBe("built");
  events = [];
  expect(await originAfterStart()).toBe("built");
  happens("push", "team/shop:7");
  expect(await originAfterStart()).toBe("pushed");
});

test("an engine whose clock is behind does not hold up the answer", async () => {
  behindMs = 30_000;
  happens("create", ID);
  happens("tag", ID, "team/shop:7");
  expect(await originAfterStart()).toBe("built");
});

test.each(["", "{", '{"names":7}'])(
  "with the damaged file %j, origins are unknown",
  async (text) => {
    writeFileSync(join(folder, "origins.json"), text);
    expect(await originAfterStart()).toBe("unknown");
  },
);
