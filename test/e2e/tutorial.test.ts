/** Follows both pages of the tutorial on three bare servers. See test/features/setup/README.md. */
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
import { commandsOf, DATABASE, GUESTBOOK, TUTORIAL } from "../features/setup/tutorial.ts";
import {
  imageRepositories,
  loadGuestbookImages,
  loadHelloImage,
} from "../features/setup/tutorial-images.ts";
import type { Pebble } from "../lib/acme/pebble.ts";
import { startInternet } from "../lib/hosts/internet.ts";
import type { Machines } from "../lib/hosts/machines.ts";
import type { Terminal } from "../lib/hosts/terminal.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const PUBLIC_HELLO = "hello.203.0.113.1.sslip.io";
const FOLDER = "/root/guestbook";
const ENTRY = "Hello from my laptop";
const WITH_ENTRY = `Guestbook\n- ${ENTRY}`;
const NOT_CONVERGED = 5;
const LEFTOVERS = `
{ nft list tables; ip -brief link; ip netns; ls -d /var/lib/* /usr/lib/* /run/*; } | grep -i skep
ss -Htlnu | grep -E ':(80|443|2377|7946|7947) '
true`;

const NEEDS = [...HOSTS_NEED, "tcpdump"] as const;

describe.skipIf(unavailable(...NEEDS))("the tutorial", { ...LONG, timeout: 1_800_000 }, () => {
  let servers: Machines;
  let pebble: Pebble;
  const unread = new Set([...commandsOf(TUTORIAL), ...commandsOf(DATABASE)]);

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
    await internet.names.point(
      GUESTBOOK,
      ...servers.machines.map(({ station }) => station.address),
    );
    await internet.names.point(PUBLIC_HELLO, servers.machines[0].station.address);
    ({ pebble } = internet);
  }, 1_800_000);
  afterAll(() => servers?.stop());

  function read(page: string, heading: string): readonly string[] {
    const blocks = commandsOf(page, heading);
    for (const block of blocks) unread.delete(block);
    return blocks;
  }
  /** The block ends at its first command that fails. */
  const type = (block: string, folder = "/root"): Terminal =>
    servers.laptop.terminal(`set -e; cd ${folder}\n${block}`, SUDO, YES);

  async function nodesWithHello(): Promise<readonly string[]> {
    const format = "{{.Node}} {{.DesiredState}} {{.CurrentState}}";
    const shown = await servers.laptop.runOk("skep", "ps", "--format", format, "hello");
    return (shown.match(/^\w+(?= Running Running)/gm) ?? []).toSorted();
  }

  const everyServerShows = (text: string): Promise<true> =>
    eventually("every server shows the guestbook", 120_000, async () => {
      for (const { station } of servers.machines) {
        const curl = [
          "-sS",
          "--max-time",
          "10",
          "--resolve",
          `${GUESTBOOK}:443:${station.address}`,
        ];
        expect(await servers.laptop.runOk("curl", ...curl, `https://${GUESTBOOK}`)).toBe(text);
      }
      return true;
    });

  test("three commands give one bare server a site with HTTPS", async () => {
    const { machines } = servers;
    for (const machine of machines) {
      const found = await machine.run("sh", "-c", "command -v node || command -v dockerd");
      expect(found.stdout).toBe("");
    }
    const [setup, ...others] = read(TUTORIAL, "Three commands to HTTPS")[0].trim().split("\n");
    expect(others).toHaveLength(2);
    const shown = await type(setup).succeeds();
    const [, all, apt] = /Took (\d+) s, (\d+) s of them/.exec(shown) ?? expect.fail(shown);
    console.log(`skep setup added ${Number(all) - Number(apt)} s to apt's own ${apt} s`);
    await loadHelloImage(machines[0]);
    const site = await type(others.join("\n")).succeeds();
    expect(site).toMatch(/https:\/\/hello\.test.*\nHello from a\n$/s);
  });

  test("two more servers become managers, and each runs a task", async () => {
    const { laptop, machines } = servers;
    const [grow] = read(TUTORIAL, "Add two servers");
    const shown = await type(grow).succeeds();
    expect(shown).toContain("public addresses, so all networks are encrypted");
    expect(await nodesWithHello()).toEqual(["a", "b", "c"]);
    expect(await laptop.runOk("skep", "status")).toContain("All is well");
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
    await expectNoChangeBy(servers, grow.split("\n")[0]);
  });

  test("the site answers while the first server has no power", async () => {
    const [first] = servers.machines;
    const [visit, look] = read(TUTORIAL, "Cut the power");
    const visitor = servers.laptop.terminal(visit);
    const count = (line: RegExp): number => visitor.text.match(line)?.length ?? 0;
    await visitor.until("the site answers", () => count(/^Hello/gm) >= 3);
    first.powerOff();
    const before = count(/^Hello/gm);
    await visitor.until("the others answer", () => count(/^Hello/gm) >= before + 10);

    const shown = await servers.laptop.terminal(look).succeeds();
    expect(shown).toContain("so skep continues through");
    expect(shown).toMatch(/\ba is down/);
    await eventually("another server runs the lost task", 60_000, async () => {
      expect((await nodesWithHello()).join()).toMatch(/^b,[bc],c$/);
      return true;
    });
    await first.powerOn();
    await eventually("all is well", 120_000, () => servers.laptop.runOk("skep", "status"));
    const failures = count(/^(?!Hello from [abc]$).+\n/gm);
    visitor.pressCtrlC();
    expect(failures, visitor.text).toBeLessThanOrEqual(1);
  });

  test("a public name gets its certificate from the public authority", async () => {
    const { laptop } = servers;
    const [publish] = read(TUTORIAL, "Open it in a browser");
    const directory = `${pebble.directory} --ca ${pebble.directoryCaFile}`;
    const shown = await type(publish.replace("letsencrypt", directory)).succeeds();
    laptop.variables["CURL_CA_BUNDLE"] = pebble.rootFile;
    expect(shown).toContain(`https://${PUBLIC_HELLO}`);
    const visit = (): Promise<string> => laptop.runOk("curl", "-sS", `https://${PUBLIC_HELLO}`);
    expect(await eventually("the site has its certificate", 60_000, visit)).toContain("Hello from");
  });

  test("the guestbook gets a certificate, and keeps an entry in PostgreSQL", async () => {
    await loadGuestbookImages(servers.machines[0]);
    await type(read(DATABASE, "Prepare")[0]).succeeds();
    const shown = await type(read(DATABASE, "Deploy it")[0], FOLDER).succeeds();
    expect(shown).toContain(`https://${GUESTBOOK}`);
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
    const [lose, restore] = read(DATABASE, "Back up and restore");
    expect(await type(lose).succeeds()).toMatch(/DELETE 1\nGuestbook\n$/);
    expect(await type(restore).succeeds()).toContain(WITH_ENTRY);
  });

  test("a broken deploy fails, visitors notice nothing, and a rollback ends it", async () => {
    const [deploy, look] = read(DATABASE, "Break a deploy");
    const broken = type(deploy, FOLDER);
    expect(await broken.ends(), broken.text).toBe(NOT_CONVERGED);
    expect(broken.text).toContain("guestbook_web: 2 tasks of the version before");
    // On a busy machine, the new task may not have started yet.
    const shown = await eventually("the log has the error", 60_000, () => type(look).succeeds());
    expect(shown).toContain(WITH_ENTRY);
    expect(shown).toContain("Parse error");

    expect(await type(read(DATABASE, "Roll it back").join("")).succeeds()).toContain(
      "! The volume guestbook_data has no backup off its machine",
    );
    await everyServerShows(WITH_ENTRY);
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

  test("the last commands leave no container, listener, rule or state of Skep", async () => {
    const { laptop, machines } = servers;
    const [onLaptop, onServer] = read(TUTORIAL, "Remove everything");
    await type(onLaptop).succeeds();
    expect(await laptop.runOk("docker", "context", "ls", "--quiet")).toBe("default");
    for (const machine of machines) await machine.runOk("sh", "-ec", onServer);
    for (const machine of machines) {
      expect.soft(await machine.engine("ps", "--quiet"), machine.name).toBe("");
      expect.soft(await machine.runOk("sh", "-c", LEFTOVERS), machine.name).toBe("");
    }
    expect([...unread], "the pages have blocks that this test does not run").toEqual([]);
  });
});
