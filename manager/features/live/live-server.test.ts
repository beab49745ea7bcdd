import { mkdirSync, writeFileSync } from "node:fs";
import { type IncomingMessage, request, type Server } from "node:http";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { AS_SKEPD } from "../../../shared/domain/api/api-caller.ts";
import type { LiveLine, LiveTask } from "../../../shared/features/live/protocol.ts";
import { PageFiles } from "../../../shared/node/page-server/page-files.ts";
import { Slots } from "../../../shared/node/slots.ts";
import { HandClock, settle } from "../../../test/lib/hand-clock.ts";
import { collectLines } from "../../../test/lib/live-lines.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { eventually } from "../../../test/lib/wait.ts";
import type { LiveBatch, ManagersSeen } from "./feed-messages.ts";
import type { LiveLoop } from "./live-loop.ts";
import { createLiveServer } from "./live-server.ts";
import { loopForTest, sendState } from "./testing.ts";

const START = 1_000_000;
const TOTALS = { nodes: { n1: [0.5, 100] }, services: { s: [0.2, 50] } };

let folder = "";
let clock: HandClock;
let loop: LiveLoop;
let server: Server;
let asked = 0;

beforeEach(async () => {
  folder = tempFolder();
  mkdirSync(join(folder, "page"));
  writeFileSync(join(folder, "page", "index.html"), "<p>page</p>".repeat(50));
  writeFileSync(join(folder, "page", "chunk-ABCD1234.js"), "let a;");
  asked = 0;
  clock = new HandClock(START);
  const askUsage = async (): Promise<Uint8Array> => {
    asked += 1;
    const requests = { sinceMs: 0, services: { s1: [(clock.now() - START) / 100, 0] } };
    return Buffer.from(JSON.stringify({ ...TOTALS, requests }));
  };
  ({ loop } = loopForTest({ folder: join(folder, "history"), clock, askUsage }));
  sendState(loop, { index: 0, atMs: 0 });
  server = createLiveServer({
    slots: new Slots(1),
    loop,
    pageFiles: new PageFiles(join(folder, "page/")),
  });
  await new Promise<void>((resolve) => server.listen(join(folder, "s"), resolve));
});

afterEach(() => {
  loop.close();
  server.close();
  server.closeAllConnections();
});

function ask(path: string, headers = {}, method = "GET"): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const asking = request(
      { socketPath: join(folder, "s"), path, headers: { ...AS_SKEPD, ...headers }, method },
      resolve,
    );
    asking.once("error", reject).end();
  });
}

async function bodyOf(response: IncomingMessage): Promise<Buffer> {
  return Buffer.concat(await response.toArray());
}

/** Collects a stream's lines. */
async function read(path: string): Promise<readonly LiveLine[]> {
  return collectLines(await ask(path));
}

const taskOf = (id: string): LiveTask => ({ id, service: "s", state: "running" }) as LiveTask;

function write(index: number): void {
  const changes = { set: { tasks: [taskOf(`t${index}`)] } };
  const batches: readonly LiveBatch[] = [{ index, atMs: clock.now(), changes }];
  loop.handle({ kind: "batches", batches });
}

const indexesOf = (lines: readonly LiveLine[]): readonly unknown[] =>
  lines.map((line) => (line.kind === "alive" ? "alive" : "index" in line ? line.index : line.kind));

describe("GET /skep/v1/live", () => {
  it("sends the state, then changes, a group at a time", async () => {
    write(1);
    const lines = await read("/skep/v1/live");
    await eventually("the state", 5_000, () => lines.length === 1);
    expect(lines[0]).toMatchObject({ kind: "state", index: 1, state: { tasks: [taskOf("t1")] } });
    await clock.advance(300);
    for (const index of [2, 3]) write(index);
    await clock.advance(300);
    await eventually("the changes", 5_000, () => lines.length === 2);
    expect(lines[1]).toMatchObject({ kind: "changes", index: 3 });
  });

  it("resumes after an index, and starts again where it can't", async () => {
    for (const index of [1, 2, 3, 4]) {
      write(index);
      await clock.advance(300);
    }
    const resumed = await read("/skep/v1/live?since=2");
    const ahead = await read("/skep/v1/live?since=9");
    await eventually("both", 5_000, () => resumed.length >= 3 && ahead.length >= 1);
    expect(indexesOf(resumed)).toEqual([3, 4, 4]);
    expect(ahead[0]?.kind).toBe("state");
  });

  it("keeps a line for ten minutes", async () => {
    for (const index of [1, 2, 3, 4]) {
      write(index);
      await clock.advance(400_000);
    }
    const recent = await read("/skep/v1/live?since=2");
    const old = await read("/skep/v1/live?since=1");
    await eventually("both", 5_000, () => recent.length >= 3 && old.length >= 1);
    expect(indexesOf(recent).slice(0, 3)).toEqual([3, 4, 4]);
    expect(old[0]).toMatchObject({ kind: "state", index: 4 });
  });

  it("cuts off a reader that falls behind, and no other", async () => {
    const quick = await read("/skep/v1/live");
    const slow = await ask("/skep/v1/live");
    slow.pause();
    let isCut = false;
    slow
      .once("error", () => {})
      .once("close", () => {
        isCut = true;
      });
    await eventually("two readers", 5_000, () => loop.stream.readerCount === 2);
    const text = "x".repeat(1 << 20);
    for (let index = 1; index < 20; index++) {
      const services = [{ id: "s", waitsFor: `${index}${text}` }];
      const batch = { index, atMs: clock.now(), changes: { set: { services } } };
      loop.handle({ kind: "batches", batches: [batch] });
      await clock.advance(300);
      await eventually("it", 5_000, () =>
        quick.some((line) => "index" in line && line.index === index),
      );
    }
    await eventually("one reader", 5_000, () => loop.stream.readerCount === 1);
    slow.resume();
    await eventually("the end", 5_000, () => isCut);
  });

  it("tells at once when the cluster loses its leader, and shows who is reachable", async () => {
    const node = { id: "n1", name: "node-1", role: "manager" } as const;
    const changes = { set: { nodes: [node] } };
    loop.handle({ kind: "batches", batches: [{ index: 1, atMs: START, changes }] });
    const see = (leader: string | undefined): void => {
      const seen: ManagersSeen = { leader, term: 1, reachable: { n1: true }, isBehind: false };
      loop.handle({ kind: "managers", seen });
    };
    see("n1");
    await clock.advance(300);
    const lines = await read("/skep/v1/live");
    await eventually("the state", 5_000, () => lines.length >= 2);
    expect(lines[0]).toMatchObject({ state: { nodes: [{ ...node, reachability: "leader" }] } });
    expect(lines[1]).toMatchObject({ kind: "alive", hasLeader: true });
    see(undefined);
    await clock.advance(300);
    await eventually("the update", 5_000, () => lines.length === 4);
    expect(lines[2]).toMatchObject({ kind: "alive", hasLeader: false });
    const after = [{ id: "n1", reachability: "reachable" }];
    expect(lines[3]).toMatchObject({ changes: { set: { nodes: after } } });
  });

  it("asks once for usage, however many watch", async () => {
    const readers = await Promise.all([1, 2, 3].map(() => read("/skep/v1/live")));
    const before = asked;
    await clock.advance(5_100);
    await eventually("usage", 5_000, () =>
      readers.every((lines) => lines.some(({ kind }) => kind === "usage")),
    );
    expect(asked - before).toBe(1);
  });
});

it("draws recorded usage", async () => {
  write(1);
  for (let step = 0; step < 24; step++) {
    await clock.advance(5_000);
    await settle();
  }
  const range = `from=${START}&to=${START + 120_000}`;
  const chart = JSON.parse(String(await bodyOf(await ask(`/skep/v1/live/usage?${range}&node=n1`))));
  expect(chart.lines).toEqual([{ id: "n1", cpu: [0.5, 0.5, 0.5], memoryBytes: [100, 100, 100] }]);
  const unknown = await bodyOf(await ask(`/skep/v1/live/usage?${range}&service=constructor`));
  expect(JSON.parse(String(unknown)).lines).toEqual([]);
  const past = JSON.parse(
    String(await bodyOf(await ask(`/skep/v1/live/at?time=${START + 50_000}`))),
  );
  expect(past).toMatchObject({ kind: "state", index: 1, usage: TOTALS });
  const activity = await bodyOf(await ask(`/skep/v1/live/activity?${range}&service=s1`));
  expect(JSON.parse(String(activity)).traffic.requests).toEqual([null, 10, 10, 10]);
});

it.each([
  ["/skep/v1/live?since=-1", 400, "since: -1: expected a whole number"],
  ["/skep/v1/live/at", 400, "time: missing: expected a whole number"],
  ["/skep/v1/live/timeline?from=5&to=5", 400, "from: 5: expected a time before 5"],
  ["/skep/v1/live/timeline?buckets=1000000", 400, "buckets: 1000000: expected 1 to 2000"],
  ["/skep/v1/live/usage?by=task", 400, "by: task: expected node or service"],
  ["/skep/v1/live/activity", 400, "service: missing: expected the id of a service"],
  ["/skep/v1/live/other", 404, "page not found"],
  ["/skep/v1/page/../history/keyring.json", 404, "page not found"],
  ["/skep/v1/page/%2e%2e/s", 404, "page not found"],
])("refuses %s", async (path, status, message) => {
  const response = await ask(path);
  expect(response.statusCode).toBe(status);
  expect(JSON.parse(String(await bodyOf(response))).message).toBe(message);
});

it("compresses a large state", async () => {
  const tasks = Array.from({ length: 1_000 }, (_, at) => taskOf(`t${at}${"x".repeat(50)}`));
  loop.handle({
    kind: "batches",
    batches: [{ index: 1, atMs: START, changes: { set: { tasks } } }],
  });
  const path = `/skep/v1/live/at?time=${START}`;
  const response = await ask(path, { "accept-encoding": "gzip, br" });
  expect(response.headers["content-encoding"]).toBe("gzip");
  expect(JSON.parse(String(gunzipSync(await bodyOf(response)))).state.tasks).toHaveLength(1_000);
});

it("answers history queries in turn, and drops those of disconnected clients", async () => {
  write(1);
  const paths = [1, 2, 3, 4].map((more) => `/skep/v1/live/at?time=${START + more}`);
  const gone = request({ socketPath: join(folder, "s"), path: paths[0] });
  gone.on("error", () => {}).end();
  const answers = await Promise.all(paths.map((path) => ask(path).then(bodyOf)));
  gone.destroy();
  expect(answers.map((text) => JSON.parse(String(text)).index)).toEqual([1, 1, 1, 1]);
});

describe("the page's files", () => {
  it("are compressed, and not sent again when unchanged", async () => {
    const first = await ask("/skep/v1/page/", { "accept-encoding": "gzip, br;q=0" });
    expect(first.headers).toMatchObject({
      "content-type": "text/html; charset=utf-8",
      "content-encoding": "gzip",
      "cache-control": "no-cache",
    });
    expect(String(gunzipSync(await bodyOf(first)))).toContain("<p>page</p>");
    const { etag = "" } = first.headers;
    const again = await ask("/skep/v1/page/index.html", { "if-none-match": etag });
    expect(again.statusCode).toBe(304);
  });

  it("stay in the browser for ever if their name has a hash", async () => {
    const response = await ask("/skep/v1/page/chunk-ABCD1234.js", {}, "HEAD");
    expect(response.headers["cache-control"]).toBe("max-age=31536000, immutable");
    expect(await bodyOf(response)).toHaveLength(0);
  });
});
