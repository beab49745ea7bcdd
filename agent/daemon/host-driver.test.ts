import { once } from "node:events";
import { renameSync } from "node:fs";
import { createServer, get } from "node:http";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { parseConfig } from "../config/config.ts";
import { listenAll } from "./host-driver.ts";

test("creates a deleted socket again, and still serves those who have mounted the old one", async () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  const folder = tempFolder();
  const [path, mounted] = [join(folder, "api.sock"), join(folder, "old.sock")];
  const argv = ["--host", `unix://${path}`, "--group", `${process.getgid?.()}`];
  const parsed = parseConfig({ argv, env: {}, readFile: () => "{}", version: "1" });
  if (parsed.kind !== "config") throw new Error(JSON.stringify(parsed));
  await listenAll(parsed.config, () => {
    const server = createServer((_request, response) => response.end());
    onTestFinished(() => server.close().closeAllConnections());
    return server;
  });
  renameSync(path, mounted);
  await vi.advanceTimersByTimeAsync(10_000);
  for (const socketPath of [path, mounted]) {
    const [response] = await once(get({ socketPath }), "response");
    expect(response.resume().statusCode).toBe(200);
  }
});
