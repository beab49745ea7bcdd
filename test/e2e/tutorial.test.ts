/** Follows the tutorial on three bare servers. See test/features/setup/README.md. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  expectBundledRuntime,
  expectNoChangeBy,
  nodesOf,
  SUDO,
  startServers,
  YES,
} from "../features/setup/operator.ts";
import { imageRepositories, loadTutorialImages } from "../features/setup/tutorial-images.ts";
import type { Pebble } from "../lib/acme/pebble.ts";
import { startInternet } from "../lib/hosts/internet.ts";
import type { Machines } from "../lib/hosts/machines.ts";
import type { Terminal } from "../lib/hosts/terminal.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { blocksOf } from "../lib/manual.ts";
import { eventually } from "../lib/wait.ts";

const PAGE = "docs/start/tutorial.md";
const SITE = "guestbook.example.com";
const FOLDER = "/root/guestbook";
const ENTRY = "Hello from my laptop";
const WITH_ENTRY = `Guestbook\n- ${ENTRY}`;
const NOT_CONVERGED = 5;

const NEEDS = [...HOSTS_NEED, "tcpdump"] as const;

describe.skipIf(unavailable(...NEEDS))("the tutorial", { ...LONG, timeout: 1_800_000 }, () => {
  let servers: Machines;
  let pebble: Pebble;
  const unread = new Set(blocksOf(PAGE));

  beforeAll(async () => {
    servers = await startServers({
      machines: [
        { name: "a.example.com", system: "debian-12" },
        { name: "b.example.com", system: "debian-13" },
        { name: "c.example.com", system: "debian-13", user: "admin" },
      ],
      repositories: await imageRepositories(),
    });
    const internet = await startInternet(servers);
    await internet.names.point(SITE, ...servers.machines.map(({ station }) => station.address));
    ({ pebble } = internet);
    servers.laptop.variables["CURL_CA_BUNDLE"] = pebble.rootFile;
  }, 1_800_000);
  afterAll(() => servers?.stop());

  function read(heading: string): readonly string[] {
    const blocks = blocksOf(PAGE, heading);
    for (const block of blocks) unread.delete(block);
    return blocks;
  }
  /** The block ends at its first command that fails. */
  const type = (block: string, folder = FOLDER): Terminal =>
    servers.laptop.terminal(`set -e; cd ${folder}\n${block}`, SUDO, YES);

  const everyServerShows = (text: string): Promise<true> =>
    eventually("every server shows the guestbook", 120_000, async () => {
      for (const { station } of servers.machines) {
        const curl = ["-sS", "--max-time", "10", "--resolve", `${SITE}:443:${station.address}`];
        expect(await servers.laptop.runOk("curl", ...curl, `https://${SITE}`)).toBe(text);
      }
      return true;
    });

  test("skep setup makes a cluster of bare servers", async () => {
    const { laptop, machines } = servers;
    for (const machine of machines) {
      const found = await machine.run("sh", "-c", "command -v node || command -v dockerd");
      expect(found.stdout).toBe("");
    }
    const [setup, look] = read("Set up the cluster");
    const shown = await type(setup, "/root").succeeds();
    expect(shown).toContain("public addresses, so all networks are encrypted");
    const [, all, apt] = /Took (\d+) s, (\d+) s of them/.exec(shown) ?? expect.fail(shown);
    console.log(`skep setup added ${Number(all) - Number(apt)} s to apt's own ${apt} s`);

    expect(await type(look, "/root").succeeds()).toContain("All is well");
    expect(await nodesOf(laptop)).toEqual(
      machines.map(({ name, station }) => `${name[0]} ready manager ${station.address}`),
    );
    expect(await laptop.runOk("docker", "context", "show")).toBe("default");
    for (const machine of machines) {
      await expectBundledRuntime(machine);
      const { builder } = JSON.parse((await machine.run("cat", "/etc/docker/daemon.json")).stdout);
      expect(builder.gc.defaultKeepStorage).toMatch(/^[1-9]\d*MB$/);
      expect((await machine.run("sh", "-c", "command -v node")).stdout).toBe("");
    }
    await expectNoChangeBy(servers, setup);
  });

  test("the guestbook gets a certificate, and keeps an entry in PostgreSQL", async () => {
    await loadTutorialImages(servers.machines[0]);
    const [account] = read("Name a certificate authority");
    const directory = `${pebble.directory} --ca ${pebble.directoryCaFile}`;
    await type(account.replace("letsencrypt", directory), "/root").succeeds();

    await type(read("Say where backups go")[0], "/root").succeeds();

    const [makeFolder, ...files] = read("Write the application");
    await type(makeFolder, "/root").succeeds();
    for (const [at, name] of ["index.php", "Dockerfile", "compose.yaml"].entries()) {
      servers.laptop.write(join(FOLDER, name), files[at]);
    }
    const [deploy, visit] = read("Deploy it");
    expect(await type(deploy).succeeds()).toContain(`https://${SITE}`);
    const shown = await type(visit).succeeds();
    expect(shown).toContain(WITH_ENTRY);
    expect(shown).toMatch(/guestbook_web .* 2\/2 +acme, until/);
    await everyServerShows(WITH_ENTRY);
  });

  test("the entry crosses the public network only encrypted", async () => {
    const file = join(servers.folder, "between.pcap");
    const [command = "", ...args] = [...servers.enterRouter, "tcpdump", "--immediate-mode", "-U"];
    const tcpdump = spawn(command, [...args, "-Z", "root", "-i", "any", "-w", file, "udp"]);
    await once(tcpdump.stderr, "data");
    await eventually("tunnels carry the requests", 30_000, async () => {
      await everyServerShows(WITH_ENTRY);
      const tunnels = await servers.laptop.runOk("tcpdump", "-nr", file, "portrange 7946-7947");
      return tunnels.split("\n").length > 50;
    });
    tcpdump.kill();
    await once(tcpdump, "exit");
    expect(readFileSync(file).includes(ENTRY)).toBe(false);
  });

  test("a backup brings a deleted entry back", async () => {
    const [lose, restore] = read("Back up and restore");
    expect(await type(lose).succeeds()).toMatch(/DELETE 1\nGuestbook\n$/);
    expect(await type(restore).succeeds()).toContain(WITH_ENTRY);
  });

  test("a broken deploy fails, visitors notice nothing, and a rollback ends it", async () => {
    const [deploy, look] = read("Break a deploy");
    const broken = type(deploy);
    expect(await broken.ends(), broken.text).toBe(NOT_CONVERGED);
    expect(broken.text).toContain("guestbook_web: 2 tasks of the version before");
    // On a busy machine, the new task may not have started yet.
    const shown = await eventually("the log has the error", 60_000, () => type(look).succeeds());
    expect(shown).toContain(WITH_ENTRY);
    expect(shown).toContain("Parse error");

    expect(await type(read("Roll it back").join("")).succeeds()).toContain(
      "! The volume guestbook_data has no backup off its machine",
    );
    await everyServerShows(WITH_ENTRY);
    expect([...unread], `${PAGE} has blocks that this test does not run`).toEqual([]);
  });

  test("the site and its data are back after a power cut of all servers", async () => {
    const { laptop, machines } = servers;
    const { certificates } = pebble.counts();
    for (const machine of machines) machine.powerOff();
    await Promise.all(machines.map((machine) => machine.powerOn()));
    await everyServerShows(WITH_ENTRY);
    await eventually("all is well", 120_000, () => laptop.runOk("skep", "status"));
    expect(pebble.counts().certificates).toBe(certificates);
    for (const machine of machines) await expectBundledRuntime(machine);
  });
});
