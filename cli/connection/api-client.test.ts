import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { refusalIn } from "../../shared/domain/api/docker-api.ts";
import { leaveWarning, SWARM_TEXTS } from "../../shared/domain/api/swarm-errors.ts";
import { EXIT } from "../base/exit.ts";
import { ApiClient, errorOf, targetFrom, withoutRoute } from "./api-client.ts";

test.each([
  ["a bad request", 400, "Name: 5: expected a string", EXIT.failed],
  ["nothing of that name", 404, "service web not found", EXIT.notFound],
  ["a worker", 503, SWARM_TEXTS.notManager, EXIT.unavailable],
  ["no quorum", 503, SWARM_TEXTS.noLeader, EXIT.unavailable],
  ["a join that goes on", 503, `${SWARM_TEXTS.joinTimeout} So far: x`, EXIT.notConverged],
  // A retry can't fix these.
  ["a second init", 503, SWARM_TEXTS.alreadyInSwarm, EXIT.failed],
  ["leaving from outside", 503, SWARM_TEXTS.notInSwarm, EXIT.failed],
  ["a manager that leaves", 503, leaveWarning({ reachable: 3, unreachable: 0 }), EXIT.failed],
])("maps %s to its exit code", (_name, status, message, code) => {
  expect(errorOf(refusalIn(message, status)).exitCode).toBe(code);
});

/** A skepd that has only `/nodes`. Like the oldest managers, it names its version only in pings. */
async function clientOf(version: string) {
  const server = createServer(({ url }, response) => {
    const Server = url === "/_ping" ? `Skep/${version} (linux)` : "Skep (linux)";
    const isKnown = url === "/_ping" || url === "/nodes";
    response.writeHead(isKnown ? 200 : 404, { Server, Connection: "close" });
    response.end(isKnown ? "ok" : '{"message":"page not found"}');
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  const target = targetFrom(`tcp://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const told: string[] = [];
  return { told, client: new ApiClient(target, { onTooOld: (one) => told.push(one) }) };
}

test("tells once of a skepd that is too old, and does not take its missing route for a missing object", async () => {
  const { client, told } = await clientOf("0.4.0");
  expect([await client.call("/nodes"), await client.call("/nodes")]).toEqual(["ok", "ok"]);
  expect(told).toEqual(["0.4.0"]);
  await expect(client.call("/skep/v1/stop")).rejects.toMatchObject({
    exitCode: EXIT.failed,
    message: expect.stringContaining("runs Skep 0.4.0, which is too old for this command"),
  });
});

test.each(["0.6.0", "0.7.0"])(
  "lets a command do without a route that %s lacks",
  async (version) => {
    const { client } = await clientOf(version);
    expect(await client.call("/other").catch(withoutRoute)).toBeUndefined();
    expect(() => withoutRoute(errorOf(refusalIn("service web not found", 404)))).toThrow("web");
  },
);

test("says nothing of a skepd of the previous release", async () => {
  const { client, told } = await clientOf("0.7.0");
  await expect(client.call("/other")).rejects.toMatchObject({ exitCode: EXIT.notFound });
  expect(told).toEqual([]);
});

test("requests succeed when the server closes idle connections", async () => {
  const used = new WeakSet();
  const server = createServer(({ socket }, response) => {
    if (used.has(socket)) socket.destroy();
    used.add(socket);
    response.end("ok");
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const client = new ApiClient(targetFrom(`tcp://127.0.0.1:${port}`));
  expect([await client.call("/a"), await client.call("/b")]).toEqual(["ok", "ok"]);
});

test.each([
  ['{"message":"service web not found"}', "service web not found"],
  ["", "HTTP 502"],
  ["null", "null"],
  ['{"message":', '{"message":'],
])("an error with the body %j says %j", async (body, message) => {
  const server = createServer((_incoming, response) => {
    response.writeHead(502, { "Content-Type": "application/json" }).end(body);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const client = new ApiClient(targetFrom(`tcp://127.0.0.1:${port}`));
  await expect(client.call("/a")).rejects.toThrow(message);
});
