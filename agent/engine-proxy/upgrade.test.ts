/** Versions of Node hand over the body of a request for an upgrade in different ways. */
import { once } from "node:events";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { setImmediate as nextTurn } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { readUpgradeBody } from "../http/upgrade-body-driver.ts";
import { engine } from "./testing/answers.ts";
import { type ProxyForTest, proxyForTest } from "./testing/fakes.ts";

let proxy: ProxyForTest;
beforeEach(async () => {
  proxy = await proxyForTest({
    engine,
    onUpgrade: (request, socket, head) => {
      if (request.url?.includes("/absent/")) {
        socket.resume().end("HTTP/1.1 404 Not Found\r\nContent-Length: 2\r\n\r\n{}");
        return;
      }
      readUpgradeBody(request).then(
        (body) => {
          socket.write("HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n");
          socket.write(`body ${body}, input ${head}`);
          socket.pipe(socket);
        },
        () => socket.destroy(),
      );
    },
  });
});
afterEach(() => proxy.close());

const headWith = (framing: string): string =>
  "POST /exec/e/start HTTP/1.1\r\nHost: docker\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n" +
  `Content-Type: application/json\r\n${framing}\r\n\r\n`;
const CHUNKED = headWith("Transfer-Encoding: chunked");

/** Lets the proxy read each part by itself, then ends the input. */
async function answerTo(parts: readonly string[]): Promise<string> {
  const socket = connect({ path: proxy.socket, allowHalfOpen: true });
  const answer = text(socket);
  for (const part of parts) {
    await new Promise((resolve) => socket.write(part, resolve));
    await nextTurn();
    await nextTurn();
  }
  socket.end();
  return answer;
}

const BODY = '{"Tty":true}';
const LARGE = JSON.stringify({ padding: "x".repeat(300_000) });

describe.each<[string, (head: string, after: string) => readonly string[]]>([
  ["at once", (head, after) => [head + after]],
  ["after the head", (head, after) => [head, after]],
  ["in pieces", (head, after) => [head, ...after.slice(0, 70), after.slice(70)]],
])("the engine gets the body apart from the input, if they are sent %s", (_how, split) => {
  test.each([
    ["a length", headWith("Content-Length: 12"), BODY, BODY],
    ["no body", headWith("Content-Length: 0"), "", ""],
    ["a large body", headWith(`Content-Length: ${LARGE.length}`), LARGE, LARGE],
    ["chunks", CHUNKED, '2\r\n{"\r\nA;a=b\r\nTty":true}\r\n0\r\n\r\n', BODY],
    ["chunks and a trailer", CHUNKED, `c\r\n${BODY}\r\n0\r\nSum: 1\r\n\r\n`, BODY],
    ["no chunks", CHUNKED, "0\r\n\r\n", ""],
  ])("with %s", async (_framing, head, sent, body) => {
    const answer = await answerTo(split(head, `${sent}ls\r\n`));
    expect(answer).toMatch(/^HTTP\/1\.1 101 /);
    expect(answer.slice(answer.indexOf("\r\n\r\n") + 4)).toBe(`body ${body}, input ls\r\n`);
  });
});

test.each([
  ["a body that ends early", [headWith("Content-Length: 12"), "{"]],
  ["a chunk without a size", [CHUNKED, "ls\r\n"]],
  ["a chunk that is longer than it says", [CHUNKED, "1\r\n{}\r\n0\r\n\r\n"]],
  ["another transfer coding", [`${headWith("Transfer-Encoding: gzip, chunked")}0\r\n\r\n`]],
  ["a body above the limit", [headWith("Content-Length: 5000000")]],
])("refuses %s", async (_name, parts) => {
  // Node 26 closes such a connection before the proxy can answer.
  expect(await answerTo(parts)).toMatch(/^(HTTP\/1\.1 400 |$)/);
});

test.each([
  ["a length", "Content-Length: 12", ['{"Tty"', ":true}"]],
  ["chunks", "Transfer-Encoding: chunked", [`c\r\n${BODY}\r\n`, "0\r\n\r\n"]],
])("a call that only offers HTTP/2 keeps its body, with %s", async (_name, framing, parts) => {
  const head = headWith(framing)
    .replace("/exec/e/start", "/containers/c/exec")
    .replace("tcp", "h2c");
  for (const sent of [[head, ...parts], [head + parts.join("")]]) {
    const answer = await answerTo(sent);
    expect(answer).toMatch(/^HTTP\/1\.1 200 /);
    expect(answer).toContain(`"body":${JSON.stringify(BODY)}`);
  }
});

test.each([
  ["the engine refuses the upgrade", "/exec/absent/start", 404],
  ["the call takes no upgrade", "/containers/c/exec", 200],
])("closes the connection of a client that has sent input, if %s", async (_why, path, status) => {
  const socket = connect({ path: proxy.socket, allowHalfOpen: true });
  socket.write(headWith("Content-Length: 12").replace("/exec/e/start", path) + BODY);
  const [answer] = await once(socket, "data");
  expect(String(answer)).toContain(`HTTP/1.1 ${status} `);
  await once(socket.resume().end("ls\r\n"), "close");
  await expect.poll(() => proxy.connections).toBe(0);
});
