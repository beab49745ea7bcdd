/** Plays an engine for the tests of its clients. */
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { EngineClient } from "./client-driver.ts";

type Answer = (request: IncomingMessage, response: ServerResponse) => void;

/** An engine that answers `/_ping`, and everything else as the test says. */
export async function engine(answer: Answer): Promise<EngineClient> {
  const client = new EngineClient(await engineAddress(answer));
  onTestFinished(() => client.close());
  return client;
}

/** The same, for a test that makes its own client. */
export async function engineAddress(answer: Answer): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "skep-engine-"));
  const server = createServer((request, response) => {
    if (request.url !== "/_ping") return answer(request, response);
    response.setHeader("Api-Version", "1.44").end("OK");
  });
  const path = join(folder, "engine.sock");
  await new Promise<void>((resolve) => server.listen(path, resolve));
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
    rmSync(folder, { recursive: true });
  });
  return `unix://${path}`;
}
