/** `npm start` works below /root, and for unprivileged users. */
import {
  chmodSync,
  chownSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { runCommand } from "../lib/cluster.ts";
import { lacksRoot, unavailable } from "../lib/machine.ts";
import { DOWN_MS, Quickstart, UP_MS } from "../lib/quickstart.ts";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const SUBNET = String(10 + (process.pid % 100));
const SOMEBODY = 54_321;

describe.skipIf(unavailable("docker") || lacksRoot())("a local cluster", () => {
  let home: string;
  let cluster: Quickstart | undefined;

  beforeEach(() => {
    home = mkdtempSync(join(tmpdir(), "skep-home-"));
    for (const name of ["skep", "own"]) mkdirSync(join(home, name));
    copyFileSync(process.execPath, join(home, "node"));
  });
  afterEach(async () => {
    cluster?.signal("SIGINT");
    await cluster?.ends();
    rmSync(home, { recursive: true, force: true });
  });

  /** Mounts the checkout in `home` for this cluster only. */
  async function up(...as: readonly string[]): Promise<Quickstart> {
    const enter = 'mount --bind "$0" "$1/skep" && cd "$1/skep" && shift && exec "$@"';
    const skep = [join(home, "node"), join(home, "skep/cli/bin/skep.js"), "local", "up"];
    const flags = ["--engine", "none", "--subnet", SUBNET, "--folder", join(home, "own/cluster")];
    const size = ["--managers", "1", "--workers", "1"];
    const words = ["--mount", "sh", "-c", enter, ROOT, home, ...as, ...skep, ...flags, ...size];
    cluster = new Quickstart("unshare", words);
    await cluster.isUp();
    for (const url of cluster.urls) {
      expect(await (await fetch(url)).json()).toMatchObject({ hello: "from Skep" });
    }
    return cluster;
  }

  /** Other clusters may run the same example. */
  const usersOf = (task: string): readonly number[] =>
    readdirSync("/proc")
      .filter((name) => /^\d+$/.test(name) && environmentOf(name).includes(task))
      .map((name) => statSync(`/proc/${name}`, { throwIfNoEntry: false })?.uid ?? 0);

  const taskAt = async (url = ""): Promise<string> =>
    ((await (await fetch(url)).json()) as { readonly task: string }).task;

  test("runs in a folder that only root can read, without root tasks", {
    timeout: UP_MS + DOWN_MS,
  }, async () => {
    expect(statSync(home).mode & 0o777).toBe(0o700);
    const { urls } = await up();
    const users = usersOf(await taskAt(urls[0]));
    expect(Math.max(...users)).toBeGreaterThan(1_000_000);
  });

  test("runs for an ordinary user, and warns that tasks run as that user", {
    timeout: UP_MS + DOWN_MS,
  }, async () => {
    chmodSync(home, 0o755);
    chownSync(join(home, "own"), SOMEBODY, SOMEBODY);
    const ids = [`--reuid=${SOMEBODY}`, `--regid=${SOMEBODY}`, "--clear-groups"];
    const { urls, text } = await up("setpriv", ...ids, "--");
    expect(new Set(usersOf(await taskAt(urls[0])))).toEqual(new Set([SOMEBODY]));
    const host = /DOCKER_HOST=(\S+)/.exec(text)?.[1] ?? "";
    const info = await runCommand("docker", ["-H", host, "info"]);
    expect(info.stderr + info.stdout).toContain("skepd is not root, so tasks run as its own user");
  });
});

function environmentOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/environ`, "latin1");
  } catch {
    return ""; // it has ended
  }
}
