import { once } from "node:events";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { SpareChannels } from "./ssh-channels-driver.ts";

/** Returns docker's socket, once the tunnel has accepted its spare channels. */
async function serve(onChannel) {
  const path = join(tempFolder(), "api.sock");
  const [spares, interrupt, channels] = [new SpareChannels(), new AbortController(), []];
  const tunnel = createServer({ allowHalfOpen: true }, (channel) => {
    channel.on("error", () => channel.destroy());
    onChannel(channel, channels.push(channel));
  });
  await once(tunnel.listen(path), "listening");
  onTestFinished(() => {
    spares.close();
    tunnel.close();
    for (const channel of channels) channel.destroy();
  });
  const front = await spares.serveDocker(path, interrupt.signal);
  expect(await spares.serveDocker(path, interrupt.signal)).toBe(front);
  await expect.poll(() => channels.length).toBe(3);
  return { front, interrupt, channels };
}

/** Answers only after the request has ended, with the channel's number. */
function answerLast(channel, number) {
  let request = "";
  channel.on("data", (data) => {
    request += data;
  });
  channel.on("end", () => channel.end(`${number} ${request}`));
}

test("each connection of docker takes the oldest channel, and a new one is opened", async () => {
  const { front, channels } = await serve(answerLast);
  for (const number of [1, 2, 3, 4]) {
    expect(await text(connect(front).end("ping"))).toBe(`${number} ping`);
    await expect.poll(() => channels.length).toBe(number + 3);
  }
});

test("more connections than there are spare channels all get their own answers", async () => {
  const { front } = await serve(answerLast);
  const requests = [..."abcdefghij"];
  const answers = await Promise.all(requests.map((one) => text(connect(front).end(one))));
  expect(answers.map((answer) => answer.split(" ")[1])).toEqual(requests);
});

const PING = "HEAD /_ping HTTP/1.1\r\nHost: docker\r\n\r\n";

async function ask(docker, request) {
  docker.write(request);
  return String((await once(docker, "data"))[0]);
}

test("only docker's first ping reaches skepd, and other requests follow a ping", async () => {
  const [pong, asked] = ["HTTP/1.1 200 OK\r\nApi-Version: 1.55\r\n\r\n", []];
  const { front } = await serve((channel) =>
    channel.on("data", (data) => {
      asked.push(String(data));
      channel.write(String(data) === PING ? pong : "x".repeat(pong.length));
    }),
  );
  for (const path of ["/version", "/info"]) {
    const docker = connect(front);
    expect(await ask(docker, PING)).toBe(pong);
    expect(await ask(docker, `GET ${path}`)).toMatch(/^x+$/);
    docker.destroy();
  }
  expect(await text(connect(front).end(PING))).toBe(pong);
  expect(asked).toEqual([PING, "GET /version", "GET /info"]);
});

test("a failed ping is not repeated", async () => {
  const answers = ["HTTP/1.1 503 Service Unavailable\r\n\r\n", "HTTP/1.1 200 OK\r\n\r\n"];
  const { front } = await serve((channel, number) =>
    channel.on("data", () => channel.write(answers[number - 1])),
  );
  for (const answer of answers) {
    const docker = connect(front);
    expect(await ask(docker, PING)).toBe(answer);
    docker.destroy();
  }
});

test("Ctrl-C ends an upload that the engine does not read", async () => {
  const { front, interrupt, channels } = await serve(() => {});
  const docker = connect(front);
  docker.write(Buffer.alloc(16 * 2 ** 20));
  await expect.poll(() => channels[0].readableLength).toBeGreaterThan(0);
  interrupt.abort();
  const [{ code }] = await once(docker, "error");
  expect(["EPIPE", "ECONNRESET"]).toContain(code);
});
