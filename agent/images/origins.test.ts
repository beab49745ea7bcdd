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

beforeEach(() => {
  folder = tempFolder();
  events = [];
  timeMs = Date.now() - 60_000;
});

function happens(Action: string, id: string, name = id): void {
  const Actor = { ID: id, Attributes: { name } };
  events.push({ Type: "image", Action, Actor, timeNano: ++timeMs * 1e6 });
}

const engine = {
  isPodman: async () => false,
  call: async (_method: string, path: string) => (path === "/images/json" ? [IMAGE] : IMAGE),
  stream: async (_method: string, _path: string, { query }: EngineRequest) =>
    query?.["until"] === undefined
      ? new PassThrough()
      : Readable.from(events.map((event) => Buffer.from(`${JSON.stringify(event)}\n`))),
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

test.each(["", "{", '{"names":7}'])(
  "with the damaged file %j, origins are unknown",
  async (text) => {
    writeFileSync(join(folder, "origins.json"), text);
    expect(await originAfterStart()).toBe("unknown");
  },
);
