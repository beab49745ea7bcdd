import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { buffer, text } from "node:stream/consumers";
import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { endTunnelsAfterTest } from "../../test/lib/end-tunnels.ts";
import { lacksProgram } from "../../test/lib/machine.ts";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { ApiClient, targetFrom } from "./api-client.ts";
import { tunnelOverSsh } from "./ssh-tunnel.ts";

/** Forwards nothing, and runs the command on this machine after a noisy start-up file. */
const SSH = `#!/bin/sh
case "$*" in -G*) exec cat "$(dirname "$0")/settings";; esac
echo "$*" >> "$(dirname "$0")/logins"
for command; do :; done
echo welcome
exec sh -c "$command"`;

let folder = "";

beforeEach(endTunnelsAfterTest);

beforeEach(() => {
  folder = tempFolder();
  writeFileSync(join(folder, "ssh"), SSH, { mode: 0o755 });
  writeFileSync(join(folder, "settings"), `hostname ${folder}\n`);
  vi.stubEnv("PATH", `${folder}:${process.env["PATH"]}`);
  return () => vi.unstubAllEnvs();
});

async function tunnelTo(serve, host = "box"): Promise<string> {
  const socketPath = join(folder, `${host}'s.sock`);
  const server = createServer({ allowHalfOpen: true }, serve);
  onTestFinished(() => void server.close());
  await once(server.listen(socketPath), "listening");
  return tunnelOverSsh({ host, socketPath })();
}

const echo = (socket) => socket.on("error", () => {}).pipe(socket);

describe.skipIf(lacksProgram("perl"))("without forwarding", () => {
  test("many connections carry their own bytes both ways, each to its own end", async () => {
    const path = await tunnelTo(echo);
    const sent = [0, 1, 8_000_000, ...Array(20).fill(100_000)].map((size) => randomBytes(size));
    const back = await Promise.all(sent.map((bytes) => buffer(connect(path).end(bytes))));
    expect(back.map((bytes, at) => bytes.equals(sent[at]))).not.toContain(false);
    expect(readFileSync(join(folder, "logins"), "utf8").trim().split("\n")).toHaveLength(1);
  });

  test("a connection that nobody reads holds up its own sender, and no other connection", async () => {
    const path = await tunnelTo(echo);
    const stuck = connect(path).pause();
    onTestFinished(() => void stuck.destroy());
    stuck.write(Buffer.alloc(50_000_000));
    for (let round = 0; round < 40; round++) expect(await text(connect(path).end("hi"))).toBe("hi");
    expect(stuck.writableLength).toBeGreaterThan(0);
  });

  test.runIf(process.platform === "linux")("a missing socket is named", async () => {
    const client = new ApiClient(targetFrom(`ssh://box${folder}/none.sock`));
    await expect(client.call("/_ping")).rejects.toThrow("there is no such socket");
  });

  test("commands share a connection for equal settings, unless the user has one", async () => {
    const settings = ["proxyjump a", "proxyjump a", "proxyjump b", "controlpath /own"];
    for (const [at, line] of settings.entries()) {
      writeFileSync(join(folder, "settings"), `hostname ${folder}\n${line}\n`);
      await tunnelTo(echo, `box${at}`);
    }
    const logins = readFileSync(join(folder, "logins"), "utf8").trim().split("\n");
    const paths = logins.map((line) => / -S (\S+)/.exec(line)?.[1]);
    expect(paths.map((path) => path && paths.indexOf(path))).toEqual([0, 0, 2, undefined]);
  });
});
