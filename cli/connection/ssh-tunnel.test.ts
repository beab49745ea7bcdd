import { execFile } from "node:child_process";
import { once } from "node:events";
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { endTunnelsAfterTest } from "../../test/lib/end-tunnels.ts";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { ApiClient, targetFrom } from "./api-client.ts";

/** Does with `-L LOCAL:REMOTE` what ssh does, on this machine. */
const SSH = `#!${process.execPath}
const { rmSync } = require("node:fs");
const { connect, createServer } = require("node:net");
const { dirname } = require("node:path");
if (process.argv.includes("-G")) process.exit();
const [local, remote] = process.argv[process.argv.indexOf("-L") + 1].split(":");
if (process.argv.includes("ops@nowhere")) {
  console.error("ssh: Could not resolve hostname nowhere");
  process.exit(255);
}
createServer((socket) => socket.pipe(connect(remote)).pipe(socket)).listen(local, () => {
  console.log("open");
});
process.stdin.on("end", () => {
  rmSync(dirname(local), { recursive: true, force: true });
  process.exit();
}).resume();
`;

/** Like an ssh whose forwarding leads to a server. */
const ANSWERING = SSH.replace(
  "socket.pipe(connect(remote)).pipe(socket)",
  'socket.resume().end("400")',
);

beforeEach(endTunnelsAfterTest);

test("calls go through one ssh, which names its errors", async () => {
  const folder = mkdtempSync(join(tmpdir(), "skep-ssh-test-"));
  const { PATH: path = "" } = process.env;
  writeFileSync(join(folder, "ssh"), SSH);
  chmodSync(join(folder, "ssh"), 0o755);
  process.env["PATH"] = `${folder}:${path}`;
  const api = createServer((incoming, response) => response.end(incoming.url));
  onTestFinished(() => {
    process.env["PATH"] = path;
    api.close();
    rmSync(folder, { recursive: true });
  });
  await once(api.listen(join(folder, "api.sock")), "listening");
  const client = new ApiClient(targetFrom(`ssh://ops@box:22${folder}/api.sock`));
  expect([await client.call("/a"), await client.call("/b")]).toEqual(["/a", "/b"]);
  const lost = new ApiClient(targetFrom(`ssh://ops@nowhere${folder}/api.sock`));
  const listeners = process.listenerCount("exit");
  await expect(lost.call("/a")).rejects.toThrow("ssh: Could not resolve hostname nowhere");
  expect(process.listenerCount("exit"), "each lost tunnel leaves one").toBe(listeners);
});

test("an early login holds up no exit, and a request waits for it", async () => {
  const folder = mkdtempSync(join(tmpdir(), "skep-ssh-test-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const ssh = `#!/bin/sh
case "$*" in -G*) exit;; *silent*) exec cat;; esac
sleep 0.2; exec ${folder}/forward "$@"`;
  writeFileSync(join(folder, "forward"), ANSWERING, { mode: 0o755 });
  writeFileSync(join(folder, "ssh"), ssh, { mode: 0o755 });
  const script = `import { tunnelOverSsh } from "${new URL("ssh-tunnel.ts", import.meta.url)}";
    const [silent, slow] = ["silent", "slow"].map((host) => tunnelOverSsh({ host, socketPath: "/s" }));
    silent("early");
    slow("early");
    console.log(await slow());`;
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ["--input-type=module", "-e", script],
    { env: { ...process.env, PATH: `${folder}:${process.env["PATH"]}` }, timeout: 60_000 },
  );
  expect(stdout).toMatch(/api\.sock\n$/);
});

test("a killed command's forwarding is cancelled on the shared connection", async () => {
  const folder = tempFolder();
  const [control, log] = [join(folder, "control"), join(folder, "log")];
  const master = createServer();
  onTestFinished(() => void master.close());
  await once(master.listen(control), "listening");
  const ssh = `#!/bin/sh
case "$*" in
  -G*) echo controlpath ${control};;
  *cancel*) echo "$*" > ${log};;
  *) exec ${folder}/forward "$@";;
esac`;
  writeFileSync(join(folder, "forward"), ANSWERING, { mode: 0o755 });
  writeFileSync(join(folder, "ssh"), ssh, { mode: 0o755 });
  const script = `import { tunnelOverSsh } from "${new URL("ssh-tunnel.ts", import.meta.url)}";
    console.log(await tunnelOverSsh({ host: "box", socketPath: "/s" })());
    process.kill(process.pid, "SIGKILL");`;
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ["--input-type=module", "-e", script],
    { env: { ...process.env, PATH: `${folder}:${process.env["PATH"]}` }, timeout: 60_000 },
  ).catch((killed) => killed);
  const path = stdout.trim();
  await expect
    .poll(() => readFileSync(log, "utf8"), { timeout: 30_000 })
    .toBe(`-F /dev/null -S ${control} -O cancel -L ${path}:/s skepd\n`);
  expect(existsSync(dirname(path))).toBe(false);
});

test.each(["ssh://-oProxyCommand=x/s", "ssh://box", "ssh://a b/s"])("refuses %s", (name) => {
  expect(() => targetFrom(name)).toThrow(`host: invalid value "${name}"`);
});
