import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type Server } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Command } from "commander";
import { afterEach, beforeEach, expect, test } from "vitest";
import { encodeFrame } from "../../shared/node/docker-frames.ts";
import { ApiClient, targetFrom } from "../connection/api-client.ts";
import type { CliContext } from "../context/context.ts";
import { registerExec } from "./exec.ts";

let folder: string;
let server: Server;
/** What the command prints; it runs on while there is no end. */
let output: readonly Buffer[];
let ends: boolean;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "skep-exec-"));
  server = createServer(({ method, url }, response) => {
    const isKnown = url?.startsWith("/services/") !== true;
    response.writeHead(isKnown ? 200 : 404, { "Content-Type": "application/json" });
    response.end(JSON.stringify(method === "POST" ? { Id: "e" } : { ExitCode: 0 }));
  });
  server.on("upgrade", (_request, socket) => {
    socket.on("error", () => {});
    socket.write("HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n");
    for (const part of output) socket.write(encodeFrame("stdout", part));
    if (ends) socket.end();
  });
  await new Promise<void>((resolve) => server.listen(join(folder, "api"), resolve));
});
afterEach(() => {
  server.close();
  rmSync(folder, { recursive: true });
});

async function exec(signal: AbortSignal, ...args: readonly string[]): Promise<string> {
  let printed = "";
  const raw = (text: string): void => {
    printed += text;
  };
  const api = new ApiClient(targetFrom(`unix://${join(folder, "api")}`));
  const program = new Command().enablePositionalOptions();
  registerExec(program, { api: () => api, raw, signal } as unknown as CliContext);
  await program.parseAsync(["exec", ...args], { from: "user" });
  return printed;
}

test("--json keeps characters whole that arrive in two pieces", async () => {
  const text = Buffer.from("für");
  [output, ends] = [[text.subarray(0, 2), text.subarray(2)], true];
  const printed = await exec(new AbortController().signal, "--json", "web.1", "cat");
  expect(JSON.parse(printed)).toEqual({ Task: "web.1", ExitCode: 0, Stdout: "für", Stderr: "" });
});

test("Ctrl-C ends it, although the command runs on", async () => {
  [output, ends] = [[], false];
  const interrupt = new AbortController();
  const running = exec(interrupt.signal, "web.1", "sleep", "1000");
  await new Promise((resolve) => server.once("upgrade", resolve));
  interrupt.abort();
  await expect(running).rejects.toMatchObject({ exitCode: 130 });
});
