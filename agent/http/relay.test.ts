import { once } from "node:events";
import { createServer, get } from "node:http";
import { Duplex } from "node:stream";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { relay } from "./forward-driver.ts";

/** Unlike a socket, a stream from another node does not join the pieces that arrive together. */
function answering(pieces) {
  return new Duplex({
    read() {},
    write(_request, _encoding, done) {
      for (const piece of pieces.splice(0)) this.push(piece);
      done();
    },
  });
}

test("passes on every piece of an answer that has already ended", async () => {
  const head = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
  const upstream = answering([head, "6\r\nfirst \r\n", "6\r\nsecond\r\n", "0\r\n\r\n"]);
  const [answer] = await once(get({ createConnection: () => upstream }), "response");
  await expect.poll(() => answer.complete).toBe(true);
  const server = createServer((_request, response) => void relay(answer, response));
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address();
  const [relayed] = await once(get({ host: "127.0.0.1", port, agent: false }), "response");
  expect(await text(relayed)).toBe("first second");
});
