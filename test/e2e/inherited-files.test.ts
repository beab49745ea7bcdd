/** skepd closes the files that it has inherited, and none that Node.js is reading. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import {
  closeSync,
  mkdtempDisposableSync,
  openSync,
  readdirSync,
  readlinkSync,
  realpathSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { CHECKOUT } from "../lib/manual.ts";
import { eventually } from "../lib/wait.ts";

/** Node.js itself marks the first 16 files as not inheritable. */
const INHERITED = 40;

test.runIf(process.platform === "linux")("with NODE_EXTRA_CA_CERTS", async () => {
  using folder = mkdtempDisposableSync(join(realpathSync(tmpdir()), "skep-inherited-"));
  const [certificates, secret] = ["certificates", "secret"].map((one) => join(folder.path, one));
  // Node.js reads the pipe until it is closed here, and does not exit before.
  execFileSync("mkfifo", [certificates]);
  const [pipe, file] = [openSync(certificates, "r+"), openSync(secret, "w")];
  const skepd = spawn(process.execPath, [join(CHECKOUT, "cli/bin/skepd.js"), "--help"], {
    env: { ...process.env, NODE_EXTRA_CA_CERTS: certificates },
    stdio: ["ignore", "pipe", ...Array(INHERITED - 2).fill("ignore"), file],
  });
  const exit = once(skepd, "exit");
  try {
    await once(skepd.stdout, "data");
    const fds = `/proc/${skepd.pid}/fd`;
    await eventually("skepd reads the certificates", 5_000, () =>
      readdirSync(fds).some((fd) => readlinkSync(join(fds, fd)) === certificates),
    );
    expect(readdirSync(fds)).not.toContain(String(INHERITED));
  } finally {
    for (const fd of [pipe, file]) closeSync(fd);
  }
  expect(await exit).toEqual([0, null]);
});
