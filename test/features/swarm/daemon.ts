/** skepd's start, configuration and log, and the connections that it upgrades. */
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { WEB_IMAGE } from "../../lib/engine.ts";
import type { Host } from "../../lib/hosts.ts";
import { LONG } from "../../lib/later.ts";
import { eventually } from "../../lib/wait.ts";
import { ON_SWARM, on, type Site, WAIT_MS } from "./site.ts";

/** More than the ten listeners at which Node warns. */
const MANY = 12;
const IDLE_MS = 11 * 60_000;
/** Node writes its own warnings as `(node:PID) …`. */
const WARNING = /^.*(\b(WARN|ERROR)\b|\(node:\d+\)).*$/gm;

/** @returns reads the warnings that the hosts have logged since this call */
function watchLogs(hosts: readonly Host[]): () => readonly string[] {
  const starts = hosts.map((host) => host.log().length);
  return () =>
    hosts.flatMap((host, at) =>
      (host.log().slice(starts[at]).match(WARNING) ?? []).map((line) => `${host.name} ${line}`),
    );
}

async function restart(host: Host): Promise<void> {
  await host.stop();
  const start = host.log().length;
  await host.start();
  await eventually(`${host.name} is ready`, WAIT_MS, () =>
    host.log().includes("skepd is ready", start),
  );
}

export function daemon(site: Site): void {
  describe("exec", () => exec(site));
  describe.skipIf(ON_SWARM)("start", () => start(site));
  describe.skipIf(ON_SWARM)("log", () => log(site));
}

function exec(site: Site): void {
  let container = "";
  beforeAll(async () => {
    await site.create("shell", ...on(site.worker), WEB_IMAGE);
    await site.running("shell", 1);
    container = await site.container(site.worker, "shell");
  });
  afterAll(() => site.removeServices());

  const shout = (host: Host, name: string) =>
    host.run(
      "sh",
      "-c",
      `echo hi | docker -H ${host.host} exec -i ${name} sh -c 'tr a-z A-Z; exit 3'`,
    );

  test("passes input, output and the exit code", async () => {
    expect(await shout(site.worker, container)).toEqual({ code: 3, stdout: "HI\n", stderr: "" });
  });

  test.skipIf(ON_SWARM)("reaches a task of another node, with both CLIs", async () => {
    expect(await shout(site.manager, "shell.1")).toEqual({ code: 3, stdout: "HI\n", stderr: "" });
    const result = await site.manager.skep("exec", "shell.1", "echo", "hi");
    expect(result).toEqual({ code: 0, stdout: "hi\n", stderr: "" });
  });

  test("is not the only upgrade: attach and BuildKit's session work too", async () => {
    const { worker } = site;
    const docker = `docker -H ${worker.host}`;
    const build = `cd $(mktemp -d) && echo sent > file &&
      printf 'FROM ${WEB_IMAGE}\\nCOPY file /\\n' > Dockerfile && ${docker} buildx build -q -t built .`;
    await worker.runOk("sh", "-c", build);
    const run = `echo typed | ${docker} run --rm -i --network none --entrypoint cat built /file -`;
    expect(await worker.runOk("sh", "-c", run)).toBe("sent\ntyped");
    await worker.dockerOk("rmi", "built");
  });

  test.skipIf(ON_SWARM)("leaves no warning of Node's in any log", () => {
    for (const host of site.hosts.nodes) expect(host.log()).not.toMatch(/\(node:\d+\)/);
  });
}

function start(site: Site): void {
  test("refuses a bad value, and reads a file as Windows saves it", async () => {
    const { worker } = site;
    const file = join(worker.folder, "skepd.json");
    await worker.stop();
    try {
      writeFileSync(file, '{"ui-addr":"127.0.0.1:99999"}');
      const refused = await worker.run(process.execPath, worker.program, ...worker.plan.flags);
      expect(refused).toMatchObject({ code: 2, stderr: expect.stringMatching(/ui-addr: .*99999/) });
      const text = '\uFEFF{\r\n  "labels": "rack=7", // top\r\n  "raft-port": 7946,\r\n}\r\n';
      writeFileSync(file, Buffer.from(text, "utf16le"));
      await worker.start();
      const inspect = ["node", "inspect", "--format", "{{.Description.Engine.Labels.rack}}"];
      await expect.poll(() => site.manager.dockerOk(...inspect, worker.name)).toBe("7");
    } finally {
      writeFileSync(file, "{}\n");
      await (worker.pid === undefined ? worker.start() : restart(worker));
    }
  });

  test("says that nft refuses the rules, and gets no task that needs them", LONG, async () => {
    const { manager, worker } = site;
    const nft = worker.file("/usr/local/sbin/nft");
    const oldNft = `#!/bin/sh
      [ "$1" = --version ] && exec echo "nftables v0.9.3 (Topsy)"
      sed s/typeof/unknown/ | /usr/sbin/nft "$@"`;
    writeFileSync(nft, oldNft, { mode: 0o755 });
    try {
      await restart(worker);
      const words = /nftables 0\.9\.3 refuses Skep's rules .*install nftables 1\.0\.2 or later/;
      expect(worker.log()).toMatch(words);
      expect((await worker.docker("info")).stderr).toMatch(words);
      expect((await worker.skep("network", "doctor")).stdout).toMatch(words);
      await site.create("plain", ...on(worker), WEB_IMAGE);
      await site.running("plain", 1);
      await site.create("published", ...on(worker), "--publish", "8090:8080", WEB_IMAGE);
      const ps = ["service", "ps", "--no-trunc", "--format", "{{.Error}}", "published"];
      await expect
        .poll(() => manager.dockerOk(...ps))
        .toMatch(/networks are unavailable on 1 node/);
    } finally {
      rmSync(nft);
      await restart(worker);
    }
    await site.running("published", 1);
    await site.removeServices();
  });
}

function log(site: Site): void {
  beforeAll(async () => {
    await site.manager.dockerOk("network", "create", "--driver", "overlay", "quiet");
    const flags = ["--replicas", String(MANY), "--network", "quiet", "--publish", "8091:8080"];
    await site.create("many", ...on(site.worker), ...flags, WEB_IMAGE);
    await site.running("many", MANY);
  });
  afterAll(async () => {
    await site.removeServices();
    await site.manager.dockerOk("network", "rm", "quiet");
  });

  /** New tasks run only when all nodes have their sessions and networks again. */
  const settled = async (): Promise<void> => {
    await site.create("everywhere", "--mode", "global", "--network", "quiet", WEB_IMAGE);
    await site.running("everywhere", site.hosts.nodes.length);
    await site.running("many", MANY);
    await site.manager.dockerOk("service", "rm", "everywhere");
  };

  test.for(["worker", "manager"] as const)(
    "has no warning after a %s's restart",
    LONG,
    async (role) => {
      const warnings = watchLogs([site[role]]);
      await restart(site[role]);
      await settled();
      expect(warnings()).toEqual([]);
    },
  );

  test("has no warning after a reboot", LONG, async () => {
    site.worker.powerOff();
    const warnings = watchLogs([site.worker]);
    await site.worker.powerOn();
    await settled();
    expect(warnings()).toEqual([]);
  });

  test("has no warning after eleven idle minutes", { ...LONG, timeout: 2 * IDLE_MS }, async () => {
    await settled();
    const warnings = watchLogs(site.hosts.nodes);
    await pause(IDLE_MS);
    await settled();
    expect(warnings()).toEqual([]);
  });
}
