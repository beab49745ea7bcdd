/** Keeps requests in a real folder, and searches them through the server and its child process. */
import { once } from "node:events";
import { createServer } from "node:http";
import { expect, onTestFinished, test } from "vitest";
import { parseRequest, REQUEST_LOGS_PATH } from "../../../shared/features/logs/requests.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { eventually } from "../../../test/lib/wait.ts";
import { RequestLog } from "./request-log-driver.ts";
import { SearchCalls } from "./search-server.ts";
import { LogStore } from "./store-driver.ts";

const SHOP = { id: "s1", name: "shop_web" };
const BLOG = { id: "s2", name: "blog_web" };
const REQUEST = { status: 200, ms: 5, bytes: 9, client: "::1", method: "GET", host: "a.test" };

async function open(folder = tempFolder(), clock = new HandClock()) {
  const options = { folder, maxBytes: 1 << 24, lifeMs: 86_400_000, clock, logger: silentLogger };
  const store = new LogStore(options);
  const requests = new RequestLog(store, store.load(), "n1");
  const calls = new SearchCalls(clock);
  calls.node = { requests, clock, signal: new AbortController().signal };
  const server = createServer(calls.answer);
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  /** Returns the paths of the requests, and the remarks. */
  const search = async (asked = {}, filter = {}) => {
    const url = `http://127.0.0.1:${server.address().port}${REQUEST_LOGS_PATH}`;
    const body = JSON.stringify({ ...asked, requests: filter });
    const lines = (await (await fetch(url, { method: "POST", body })).text()).split("\n");
    return lines
      .flatMap((line) => (line === "" ? [] : (JSON.parse(line).text ?? [])))
      .map((text) => parseRequest(text)?.path ?? text);
  };
  const add = async (site, path: string, more = {}) => {
    await clock.advance(1);
    requests.add(site, { ...REQUEST, path, ...more });
  };
  return { requests, store, folder, clock, search, add };
}

test("finds requests by site, status and duration, and only those of the caller's services", async () => {
  const { add, search } = await open();
  await add(SHOP, "/fast-error", { status: 502 });
  await add(BLOG, "/blog", { status: 500, ms: 1_500 });
  await add(SHOP, "/slow-error", { status: 504, ms: 1_001 });
  await add(undefined, "/no site 500 9999ms", { status: 404 });
  const filter = { statuses: ["5xx"], slowerMs: 1_000 };
  expect(await search({}, filter)).toEqual(["/blog", "/slow-error"]);
  expect(await search({ services: ["shop_web"] }, filter)).toEqual(["/slow-error"]);
  expect(await search({ serviceIds: ["s2"] })).toEqual(["/blog"]);
  expect(await search({ grep: "site" }, { statuses: ["404"] })).toEqual(["/no site 500 9999ms"]);
});

test("finds each request once while its segment grows, and after a crash and a restart", async () => {
  const { add, search, clock, store, folder, requests } = await open();
  await add(SHOP, "/1");
  await clock.advance(60_000);
  await eventually("the segment is stored", 5_000, () => store.logs.length === 1);
  await add(SHOP, "/2");
  expect(await search()).toEqual(["/1", "/2"]);
  expect(await (await open(folder)).search()).toEqual(["/1"]);
  await requests.close();
  expect(await (await open(folder)).search()).toEqual(["/1", "/2"]);
});

test("frees a segment when it is full or an hour old", async () => {
  const { add, search, clock, requests } = await open();
  await add(BLOG, "/first");
  for (let count = 0; count < 300; count++) await add(SHOP, `/${"x".repeat(8_000)}`);
  await clock.advance(3_700_000);
  await eventually("no segment is held", 5_000, () => requests.held().size === 0);
  expect(await search()).toHaveLength(301);
});

test("says when it has left requests out", async () => {
  const { add, search, requests, clock } = await open();
  requests.skip();
  await add(SHOP, "/1");
  expect((await search()).join()).toContain("it left out some requests from");
  expect(await search({ sinceMs: clock.now() })).toEqual(["/1"]);
});
