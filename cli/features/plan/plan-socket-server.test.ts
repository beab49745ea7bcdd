import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { createServer, request } from "node:http";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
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
