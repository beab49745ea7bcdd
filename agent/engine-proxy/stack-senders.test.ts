import { Agent, request } from "node:http";
import { expect, onTestFinished, test, vi } from "vitest";
import { MANAGER, proxyForTest } from "./testing/fakes.ts";

const listOf = (stack) =>
  `GET /v1.51/services?filters=${encodeURIComponent(`{"label":{"com.docker.stack.namespace=${stack}":true}}`)}`;
const CREATE = "POST /v1.51/services/create";

async function start() {
  const sent = [];
  const proxy = await proxyForTest({
    manager: ({ url }, response) => {
      if (url.startsWith("/agent/stacks/")) sent.push(url);
      response.end("{}");
    },
  });
  proxy.status = MANAGER;
  onTestFinished(() => proxy.close());
  /** Sends the requests on one connection, and returns a function that closes it. */
  const client = async (...lines) => {
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    onTestFinished(() => agent.destroy());
    for (const [method, path] of lines.map((line) => line.split(" "))) {
      const headers = { "content-type": "application/json" };
      await new Promise((resolve, reject) => {
        const options = { socketPath: proxy.socket, agent, method, path, headers };
        request(options, (answer) => answer.resume().on("end", resolve))
          .on("error", reject)
          .end(method === "POST" ? "{}" : undefined);
      });
    }
    return () => agent.destroy();
  };
  return { sent, client };
}

test("a deploy has ended when its client leaves, or follows the tasks", async () => {
  const { sent, client } = await start();
  const leave = await client(listOf("shop"), CREATE, listOf("shop"), CREATE);
  await client(listOf("blog"), CREATE, "GET /v1.51/tasks", "GET /v1.51/tasks");
  await vi.waitFor(() => expect(sent).toEqual(["/agent/stacks/blog/sent"]));
  leave();
  await vi.waitFor(() => expect(sent.slice(1)).toEqual(["/agent/stacks/shop/sent"]));
});

test("a client that only reads, or has a connection for each request, ends no deploy", async () => {
  const { sent, client } = await start();
  for (const line of [listOf("shop"), CREATE]) (await client(line))();
  (await client(listOf("blog"), CREATE))();
  await vi.waitFor(() => expect(sent).toEqual(["/agent/stacks/blog/sent"]));
});
