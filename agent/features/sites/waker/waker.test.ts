import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, request, type Server } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { TaskId } from "../../../../shared/util/ids.ts";
import { silentLogger } from "../../../../shared/util/logger.ts";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { dialDirectly } from "../../../sockets/dial/dial-driver.ts";
import { type PoolKey, poolOf } from "../wanted.ts";
import { HOLD_MS, MAX_HELD_OF_SITE, Waker } from "./waker-server.ts";

const POOL = poolOf("shop:80:http" as PoolKey);
const TASK = "t1" as TaskId;

let folder: string;
let clock: HandClock;
let waker: Waker;
let wakes: string[];
let socketPath: string;
let site: Server;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "skep-waker-"));
  clock = new HandClock();
  wakes = [];
  waker = new Waker({
    clock,
    logger: silentLogger,
    dial: dialDirectly,
    onHeld: (id) => wakes.push(id),
  });
  socketPath = join(folder, waker.open(POOL, { folder, gid: process.getgid?.() ?? 0 }));
  site = createServer(async (incoming, response) => {
    response.end(String((await text(incoming)).length));
  });
  await once(site.listen(0, "127.0.0.1"), "listening");
});
afterEach(() => {
  waker.close();
  site.close();
  rmSync(folder, { recursive: true });
});

const task = () => ({
  taskId: TASK,
  host: "127.0.0.1",
  port: (site.address() as AddressInfo).port,
});
const held = () => expect.poll(() => waker.heldOf(POOL.serviceId));

async function post(body: string): Promise<string> {
  const sent = request({ socketPath, method: "POST", agent: false }).end(body);
  const [answer] = await once(sent, "response");
  return `${answer.statusCode} ${await text(answer)}`;
}

test("requests and an upload wait for the first task, and ask for it once", async () => {
  const answers = [post("x".repeat(20e6)), ...Array.from({ length: 50 }, () => post("abc"))];
  await held().toBe(51);
  expect(wakes).toEqual(["shop"]);
  waker.follow(POOL, [task()]);
  expect(waker.uses(TASK)).toBe(true);
  expect(new Set(await Promise.all(answers))).toEqual(new Set(["200 20000000", "200 3"]));
  await expect.poll(() => waker.uses(TASK)).toBe(false);
});

test("a request goes on waiting when its task has gone", async () => {
  const gone = task();
  await once(site.close(), "close");
  waker.follow(POOL, [gone]);
  const answer = post("abc");
  await expect.poll(() => wakes.length).toBe(2);
  await once(site.listen(0, "127.0.0.1"), "listening");
  waker.follow(POOL, [task()]);
  expect(await answer).toBe("200 3");
});

test.each([
  ["when no task comes", () => clock.advance(HOLD_MS)],
  ["when the site stops holding", () => waker.forget(POOL)],
])("a request gets a 503 %s", async (_, end) => {
  const answer = post("abc");
  await held().toBe(1);
  await end();
  expect(await answer).toMatch(/^503 503 Service Unavailable/);
  expect(waker.heldOf(POOL.serviceId)).toBe(0);
});

test("a request waits as long as its site says", async () => {
  waker.open(POOL, { folder, gid: 0 }, 4 * HOLD_MS);
  const answer = post("abc");
  await held().toBe(1);
  await clock.advance(4 * HOLD_MS - 1);
  expect(waker.heldOf(POOL.serviceId)).toBe(1);
  await clock.advance(1);
  expect(await answer).toMatch(/^503/);
});

test("a request beyond the limit gets a 503 at once", async () => {
  const clients = [];
  while (clients.length < MAX_HELD_OF_SITE) {
    const client = connect(socketPath);
    clients.push(client);
    await once(client, "connect");
  }
  await held().toBe(MAX_HELD_OF_SITE);
  expect(await post("abc")).toMatch(/^503 /);
  for (const client of clients) client.destroy();
});
