import { expect, test } from "vitest";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { selfSigned } from "../../../../test/lib/self-signed.ts";
import { news, receiverForTest } from "../testing.ts";
import { post } from "./post.ts";

const MESSAGE = { id: "msg_1", createdMs: 0, news: news(), isTest: true };
const send = (url, given = {}, clock = new HandClock()) =>
  post({ url, format: "json", ...given }, MESSAGE, clock, new AbortController().signal);

test("sends the URL's login, and asks Discord to wait for the message", async () => {
  const { origin, requests } = await receiverForTest();
  const url = `${origin.replace("//", "//:tk%40x@")}/api/webhooks/1/t?thread_id=7`;
  expect(await send(url, { format: "discord" })).toMatchObject({ isDelivered: true });
  const [{ url: path, headers, body }] = requests;
  expect(path).toBe("/api/webhooks/1/t?thread_id=7&wait=true");
  expect(headers.authorization).toBe(`Basic ${btoa(":tk@x")}`);
  expect(headers["content-length"]).toBe(String(Buffer.byteLength(body)));
});

test.each([
  [204, {}, { isDelivered: true, reason: "HTTP 204 No Content" }],
  [404, {}, { isDelivered: false, isRefused: true, reason: "HTTP 404 Not Found" }],
  [429, { "retry-after": "120" }, { isRefused: false, retryAfterMs: 120_000 }],
  [503, { "retry-after": new Date(1_060_000).toUTCString() }, { retryAfterMs: 60_000 }],
  [500, { "retry-after": "soon" }, { isRefused: false, retryAfterMs: 0 }],
  [
    307,
    { location: "/b" },
    { reason: "HTTP 307 Temporary Redirect, and Skep follows no redirect" },
  ],
])("makes one request, and reads the status %i with %j", async (status, headers, outcome) => {
  const { origin, requests } = await receiverForTest((to) => to.writeHead(status, headers).end());
  expect(await send(origin)).toMatchObject(outcome);
  expect(requests.length).toBe(1);
});

test.each([
  ["OK", true],
  ["OK (not found)", false],
  ["OK (rate limited)", false],
])("takes the answer %j with the status 200 as delivered: %s", async (body, isDelivered) => {
  const { origin } = await receiverForTest((to) => to.end(body));
  expect(await send(origin)).toMatchObject({ isDelivered });
});

test("shows the answer as one line, without the parts of the URL", async () => {
  const { origin } = await receiverForTest((to, { url, headers }) =>
    to
      .writeHead(404, url)
      .end(`No ${url}\n\x1b${decodeURIComponent(url)} ${headers.authorization}`),
  );
  const url = `${origin.replace("//", "//ada:passw0rd@")}/hooks/t%C3%B6ken?key=s3cret`;
  expect(await send(url)).toMatchObject({
    reason: "HTTP 404 Not Found",
    answer: "No /***/***?key=*** \ufffd/***/***?key=*** Basic ***",
  });
});

test("reads only the start of an endless answer", async () => {
  const { origin } = await receiverForTest((to) => {
    const more = () => to.write("x".repeat(1_000), (error) => error || setImmediate(more));
    more();
  });
  expect(await send(origin)).toMatchObject({ isDelivered: true, answer: `${"x".repeat(299)}…` });
});

test.each([
  ["never answers", () => {}, 15_000, { isDelivered: false, reason: "no answer within 15 s" }],
  ["never ends its body", (to) => to.write("o"), 40, { isDelivered: true }],
])("does not wait for a receiver that %s", async (_name, answer, stepMs, expected) => {
  const { origin, requests } = await receiverForTest(answer);
  const clock = new HandClock();
  let outcome: unknown;
  void send(origin, {}, clock).then((one) => {
    outcome = one;
  });
  await expect.poll(() => requests.length).toBe(1);
  await expect.poll(() => clock.advance(stepMs).then(() => outcome)).toMatchObject(expected);
});

test("says why a connection has failed, without the host", async () => {
  const { origin, close } = await receiverForTest((to) => to.destroy());
  expect((await send(origin)).reason).toBe("the connection broke off before an answer");
  expect((await send(origin.replace("http", "https"))).reason).toBe("the TLS handshake failed");
  close();
  expect((await send(origin)).reason).toBe("the connection was refused");
});

test("trusts a private CA only if it is named, and checks the host's name", async () => {
  const serve = async (name) => {
    const { certificatePem, keyPem } = await selfSigned("hooks", { names: [name], isCa: true });
    const { origin } = await receiverForTest(undefined, { cert: certificatePem, key: keyPem });
    return [origin, { caPem: certificatePem }];
  };
  const [origin, trust] = await serve("127.0.0.1");
  expect((await send(origin)).reason).toContain("unknown CA, which --ca can name");
  expect((await send(origin, trust)).isDelivered).toBe(true);
  expect((await send(...(await serve("other.test")))).reason).toContain("for another host");
});
