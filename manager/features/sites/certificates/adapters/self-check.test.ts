import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { expect, onTestFinished, test } from "vitest";
import { HandClock } from "../../../../../test/lib/hand-clock.ts";
import { selfSigned } from "../../../../../test/lib/self-signed.ts";
import { type Probe, selfCheckDoubt, selfCheckProblem } from "../acme/self-check-verdict.ts";
import { selfCheck } from "./self-check.ts";

async function check(listener: RequestListener, clock = new HandClock(), httpsPort?: number) {
  const server = createServer(listener).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  const { signal } = new AbortController();
  // An address stands for itself in a lookup, so that the test asks no name server.
  return selfCheck("127.0.0.1", "print", { clock, signal, port: server.address().port, httpsPort });
}

const edge =
  (thumbprint: string): RequestListener =>
  ({ url = "" }, response) =>
    void response.end(`${url.replace("/.well-known/acme-challenge/", "")}.${thumbprint}\n`);

test("accepts this cluster's edge, and not another cluster's", async () => {
  expect(await check(edge("print"))).toBeUndefined();
  expect(await check(edge("other"))).toContain(
    "another server answers on port 80 (HTTP status 200)",
  );
});

const redirect =
  (to: string): RequestListener =>
  ({ url }, response) =>
    void response.writeHead(301, { location: to + url }).end();

async function checkCdn(listener: RequestListener, to = "https://127.0.0.1") {
  const { certificatePem: cert, keyPem: key } = await selfSigned("cdn");
  const server = createTlsServer({ cert, key }, listener).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  return check(redirect(to), new HandClock(), server.address().port);
}

test("follows a CDN's redirect to HTTPS, whatever the certificate", async () => {
  expect(await checkCdn(edge("print"))).toBeUndefined();
  expect(await checkCdn(edge("print"), "https://127.0.0.1:443")).toBeUndefined();
});

test("advises an exception where the CDN refuses the edge's first certificate", async () => {
  expect(await checkCdn((_request, response) => void response.writeHead(526).end())).toMatch(
    /on port 443, to which port 80 redirects \(HTTP status 526\): let the CDN .* without a redirect/,
  );
});

test.each(["https://127.0.0.2", "https://127.0.0.1:8443", "ftp://127.0.0.1", "https://[", ""])(
  "gives up at a redirect to '%s'",
  async (to) => {
    expect(await checkCdn(edge("print"), to)).toContain("on port 80 (HTTP status 301)");
  },
);

test("stops reading an answer without an end", async () => {
  const problem = await check((_request, response) => void response.write("x".repeat(5_000)));
  expect(problem).toContain("another server answers");
});

test.each<[string, RequestListener]>([
  ["says nothing", () => {}],
  ["stops in its answer", (_request, response) => void response.write("x")],
])("gives up on a server that %s", async (_what, listener) => {
  const clock = new HandClock();
  const problem = await check((request, response) => {
    listener(request, response);
    void clock.advance(5_000);
  }, clock);
  expect(problem).toContain("nothing answers on port 80 (timed out)");
});

const EDGE: Probe = { address: "192.0.2.1", kind: "edge" };
const SILENT: Probe = { address: "192.0.2.2", kind: "silent", error: "ECONNREFUSED" };
const OTHER: Probe = { address: "2001:db8::1", kind: "other", status: 404 };

test.each([
  ["no address", [], /has no address in DNS/],
  ["only a silent address", [SILENT], /resolves to 192.0.2.2, .*ECONNREFUSED.*--no-self-check/],
  ["an old server beside an edge", [EDGE, OTHER], /resolves to 2001:db8::1, .*status 404/],
])("finds fault with %s", (_what, probes, problem) => {
  expect(selfCheckProblem("shop.example.com", probes)).toMatch(problem);
});

test("accepts a dead edge beside a live one", () => {
  expect(selfCheckProblem("shop.example.com", [SILENT, EDGE])).toBeUndefined();
  expect(selfCheckDoubt("shop.example.com", [SILENT, EDGE])).toContain("resolves to 192.0.2.2,");
  expect(selfCheckDoubt("shop.example.com", [EDGE])).toBeUndefined();
});
