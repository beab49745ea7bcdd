import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { createServer, request } from "node:http";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { ApiClient, targetFrom } from "../../connection/api-client.ts";
import { openPlanSocket } from "./plan-socket-server.ts";

test("closing the socket ends requests that wait for skepd, and leaves no folder", async () => {
  const folder = mkdtempSync(join(tmpdir(), "skep-test-"));
  const path = join(folder, "skepd.sock");
  const skepd = createServer().listen(path);
  const socket = await openPlanSocket(new ApiClient(targetFrom(`unix://${path}`)), "p");
  const client = request({ socketPath: socket.path, path: "/services" });
  client.on("error", () => {});
  client.end();
  const [asked, answer] = await once(skepd, "request");
  expect(asked.url).toBe("/skep/v1/plans/p/docker/services");
  const gone = once(answer, "close");
  await socket.close();
  await gone;
  expect(existsSync(dirname(socket.path))).toBe(false);
  skepd.close();
  rmSync(folder, { recursive: true });
});

test("a client that sends its body after the refusal meets no closed socket", async () => {
  const socket = await openPlanSocket(new ApiClient(targetFrom("unix:///nowhere")), "p");
  onTestFinished(() => socket.close());
  const client = connect(socket.path).setEncoding("utf8");
  const head = "POST /volumes/create HTTP/1.1\r\nHost: docker\r\nContent-Length: 2\r\n\r\n";
  client.write(head);
  expect((await once(client, "data"))[0]).toContain("501");
  client.write(`{}${head}{}`);
  await expect.poll(() => socket.refused.length).toBe(2);
});
