import type { ChildProcess } from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { eventually } from "../../test/lib/wait.ts";
import { EXIT } from "../base/exit.ts";
import { buildExampleImage } from "./engine-image.ts";

test("Ctrl-C ends the upload of the example's image", async () => {
  const folder = mkdtempSync(join(tmpdir(), "skep-engine-"));
  const [socket, script] = [join(folder, "s"), join(folder, "server.js")];
  writeFileSync(script, "");
  const interrupt = new AbortController();
  // Reads nothing, like a busy engine.
  const engine = createServer(() => interrupt.abort());
  await new Promise<void>((resolve) => engine.listen(socket, resolve));
  const children: ChildProcess[] = [];
  const note = ({ process: child }) => children.push(child);
  subscribe("child_process", note);
  try {
    const build = buildExampleImage(socket, "example:latest", script, interrupt.signal);
    await expect(build).rejects.toMatchObject({ exitCode: EXIT.interrupted });
    expect(children.map(({ spawnfile }) => spawnfile)).toContain("tar");
    const running = () => children.filter((child) => (child.exitCode ?? child.signalCode) === null);
    await eventually("tar has ended", 5_000, () => running().length === 0);
  } finally {
    unsubscribe("child_process", note);
    engine.close();
    engine.closeAllConnections();
    rmSync(folder, { recursive: true });
  }
});
