/** The adapter beside a CA that misbehaves. test/conformance/acme has one that does not. */
import { once } from "node:events";
import type { RequestListener, ServerResponse } from "node:http";
import { createServer } from "node:https";
import { expect, onTestFinished, test } from "vitest";
import { HandClock } from "../../../../../test/lib/hand-clock.ts";
import { selfSigned } from "../../../../../test/lib/self-signed.ts";
import { bundleFor, newKey, pemOf, START_MS } from "../testing/bundles.ts";
import { AcmeAuthority } from "./acme-authority.ts";

const HOST = "shop.example.com";
const { certificatePem: caPem, keyPem } = await selfSigned("directory", {
  names: ["127.0.0.1"],
  isCa: true,
});

function answer(status: number, body: unknown = "", headers: object = {}): RequestListener {
  return (_request, response: ServerResponse) => {
    response.writeHead(status, { "replay-nonce": "nonce", ...headers });
    response.end(typeof body === "string" ? body : JSON.stringify(body));
  };
}

const problem = (type: string, detail: string) => ({
  type: `urn:ietf:params:acme:error:${type}`,
  detail,
});

async function authorityWith(handlers: Readonly<Record<string, RequestListener>>) {
  const asked: string[] = [];
  const server = createServer({ cert: caPem, key: keyPem }, (request, response) => {
    const path = request.url?.split("/")[1] ?? "";
    asked.push(path);
    const directory = {
      newAccount: `${base}/account`,
      newNonce: `${base}/nonce`,
      newOrder: `${base}/order`,
    };
    const usual = path === "dir" ? { ...directory, renewalInfo: `${base}/ari` } : "";
    (handlers[path] ?? answer(200, usual))(request, response);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const base = `https://127.0.0.1:${server.address().port}`;
  const ended = new AbortController();
  onTestFinished(() => void server.close().closeAllConnections());
  const clock = new HandClock(START_MS);
  const account = { directory: `${base}/dir`, url: `${base}/me`, caPem, keyPem: pemOf(newKey()) };
  return { authority: new AcmeAuthority(account, clock, ended.signal), asked, clock, ended, base };
}

const inAnHour = new Date(START_MS + 3_600_000).toUTCString();
const limited = (retryAfterMs?: number) => ({ cause: "limited", retryAfterMs });
const saying = (cause: string, text: string) => ({ cause, message: expect.stringContaining(text) });

test.each([
  ["a 429 with seconds", "order", answer(429, "", { "retry-after": "120" }), limited(120_000)],
  ["a 429 with a date", "order", answer(429, "", { "retry-after": inAnHour }), limited(3_600_000)],
  ["a 429 with nonsense", "order", answer(429, "", { "retry-after": "soon" }), limited()],
  ["a bare 429", "order", answer(429, "<html>"), saying("unreachable", "the CA is busy")],
  ["a quota without a time", "order", answer(429, problem("rateLimited", "no")), limited()],
  ["a 429 for a nonce", "nonce", answer(429, "", { "retry-after": "7" }), limited(7_000)],
  ["a 503 with a pause", "dir", answer(503, "", { "retry-after": "9" }), limited(9_000)],
  ["a proxy's page", "order", answer(502, "<html>"), saying("unreachable", "HTTP status 502")],
  [
    "a home page",
    "dir",
    answer(200, "<html>"),
    saying("unreachable", "expected an ACME directory"),
  ],
  ["a redirect", "dir", answer(301, "", { location: "/x" }), saying("unreachable", "status 301")],
  ["no end", "order", answer(201, "x".repeat(1 << 20)), saying("unreachable", "maxContentLength")],
  ["no URL", "order", answer(201, {}), saying("unreachable", "Location: undefined")],
  [
    "plain HTTP",
    "order",
    answer(201, {}, { location: "http://127.0.0.1/" }),
    saying("unreachable", "HTTPS"),
  ],
  [
    "an escape",
    "order",
    answer(403, problem("caa", "no\n\x1b[2J")),
    saying("refused", "no \ufffd[2J"),
  ],
])("reports %s at /%s, and asks once", async (_what, path, handler, setback) => {
  const { authority, asked } = await authorityWith({ [path]: handler });
  await expect(authority.placeOrder(HOST)).rejects.toMatchObject({ setback });
  expect(asked.filter((one) => one === path)).toHaveLength(1);
});

test("gives up on a CA that takes no nonce, without ending the order", async () => {
  const { authority, asked } = await authorityWith({
    order: answer(400, problem("badNonce", "no")),
  });
  await expect(authority.placeOrder(HOST)).rejects.toMatchObject({
    setback: { cause: "unreachable" },
  });
  expect(asked.filter((path) => path === "order")).toHaveLength(11);
});

test("signs with the nonce of the last answer, unless that is old", async () => {
  const nonces: string[] = [];
  const { authority, clock } = await authorityWith({
    order: async (request, response) => {
      const signed = JSON.parse((await request.toArray()).join(""));
      nonces.push(JSON.parse(Buffer.from(signed.protected, "base64url").toString()).nonce);
      const headers = { location: "https://127.0.0.1/1", "replay-nonce": `after${nonces.length}` };
      answer(201, {}, headers)(request, response);
    },
  });
  for (const pauseMs of [0, 0, 0, 60_000]) {
    await clock.advance(pauseMs);
    await authority.placeOrder(HOST);
  }
  expect(nonces).toEqual(["nonce", "after1", "after2", "nonce"]);
});

test("orders without `replaces` if the CA refuses that", async () => {
  const answers = [
    answer(409, problem("alreadyReplaced", "no")),
    answer(201, {}, { location: "https://127.0.0.1/1" }),
  ];
  const payloads: string[][] = [];
  const { authority } = await authorityWith({
    order: async (request, response) => {
      const { payload } = JSON.parse((await request.toArray()).join(""));
      payloads.push(Object.keys(JSON.parse(Buffer.from(payload, "base64url").toString())));
      answers.shift()?.(request, response);
    },
  });
  expect(await authority.placeOrder(HOST, (await bundleFor([HOST])).chain)).toBe(
    "https://127.0.0.1/1",
  );
  expect(payloads).toEqual([["identifiers", "replaces"], ["identifiers"]]);
});

test("refuses a window of renewal that ends before it starts", async () => {
  const suggestedWindow = { start: "2030-01-02T00:00:00Z", end: "2030-01-01T00:00:00Z" };
  const { authority } = await authorityWith({ ari: answer(200, { suggestedWindow }) });
  const { chain } = await bundleFor([HOST]);
  await expect(authority.readRenewal(chain)).rejects.toThrow("expected a start before its end");
});

test("ends a request whose answer never ends, by the clock or by the signal", async () => {
  const { authority, asked, clock, ended } = await authorityWith({
    dir: (_request, response) => void response.write("{"),
  });
  const late = authority.register().catch((error) => error);
  await expect.poll(() => asked).toHaveLength(1);
  await clock.advance(30_000);
  expect((await late).setback).toMatchObject(saying("unreachable", "no answer within 30000 ms"));
  const deposed = authority.register().catch((error) => error);
  await expect.poll(() => asked).toHaveLength(2);
  ended.abort("deposed");
  expect(await deposed).toBe("deposed");
});

test.each([
  ["reads an order that the CA does not find at first", 3, { status: "ready" }],
  ["gives up an order that the CA never finds", 100, { setback: saying("refused", "No order") }],
])("%s", async (_what, misses, expected) => {
  const missing = Array(misses).fill(answer(404, problem("malformed", "No order for ID 7")));
  const { authority, base, clock } = await authorityWith({
    placed: (...exchange) => (missing.pop() ?? answer(200, { status: "ready" }))(...exchange),
  });
  // The pauses end at once, and no request times out.
  const after = clock.after.bind(clock);
  clock.after = (ms, fire) => {
    if (ms < 10_000) setImmediate(fire);
    return after(ms, fire);
  };
  const outcome = await authority.readOrder(`${base}/placed/7`).catch((error) => error);
  expect(outcome).toMatchObject(expected);
});
