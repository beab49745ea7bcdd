/** Three machines get a new engine and reboot, while clients use a site and two databases. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { CommandResult } from "../../../lib/cluster.ts";
import { commandPid } from "../../../lib/command-pid.ts";
import { aptSources } from "../../../lib/hosts/apt-repository.ts";
import { debianRoot } from "../../../lib/hosts/debian.ts";
import { SERVERS } from "../../../lib/hosts/engines.ts";
import { outputOf, ROUTER_ADDRESS } from "../../../lib/hosts/lan.ts";
import type { Machine, Machines } from "../../../lib/hosts/machines.ts";
import { flag } from "../../../lib/options.ts";
import { eventually } from "../../../lib/wait.ts";
import { declare, type Run } from "../../../programs/program.ts";
import { buildImageOn, copyProject, SECRETS } from "../../postgres-ha/stack.ts";
import { loadPostgresImage } from "../../volumes/entrusted/postgres-image.ts";
import { startServers } from "../operator.ts";
import { Client } from "./clients.ts";
import { NEW_ENGINE, repositories } from "./updates.ts";

const [SITE, ADDRESS] = ["shop.test", "203.0.113.50"];
const WAIT_MS = 300_000;
const SINGLE = `postgresql://postgres@${ADDRESS}:5432/postgres`;
const TIMELINE = "select substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8)";
const REPLICATED = `postgresql://app:${SECRETS.app_password}@${ADDRESS}:5433/app`;

/** The page is slow, so that a request is open whenever something moves. */
const SERVE = `mkdir /tmp/cgi-bin && cd /tmp/cgi-bin
printf '#!/bin/sh\\nsleep 0.3; echo Content-Type: text/plain; echo; echo hello' >page
chmod +x page && exec httpd -f -p 8080 -h /tmp`;

const SHOP = {
  services: {
    web: {
      image: "pg",
      init: true,
      command: ["sh", "-c", SERVE],
      stop_signal: "SIGTERM",
      deploy: { replicas: 2, labels: { "skep.http": `${SITE}:8080` } },
    },
    db: {
      image: "pg",
      ports: ["0.0.0.0:5432:5432"],
      volumes: ["data:/var/lib/postgresql/data"],
      healthcheck: { test: ["CMD", "pg_isready", "-h", "127.0.0.1"], interval: "3s", retries: 20 },
      // A drain would move this volume. A reboot must not.
      deploy: { labels: { "skep.volume": "follow" } },
    },
  },
  volumes: { data: {} },
};

export const program = declare({
  needs: "hosts",
  options: {
    single: flag("leaves the replicated database out"),
    interrupt: flag("presses Ctrl-C three times, and runs the command again"),
  },
  async run({ single, interrupt }, run) {
    const servers = await startCluster(run, single);
    const { laptop, machines } = servers;
    const skep = (...args: readonly string[]): Promise<string> => laptop.runOk("skep", ...args);
    const root = await debianRoot(SERVERS);
    const psql = (url: string, sql: string): Promise<CommandResult> =>
      laptop.station.run(
        "chroot",
        root,
        "/usr/lib/postgresql/15/bin/psql",
        `${url}?connect_timeout=5&tcp_user_timeout=5000`,
        "-Atqc",
        sql,
      );
    const rowsOf = (url: string, sql: string): Promise<string> =>
      eventually(`${url} answers`, WAIT_MS, async () => ({
        rows: outputOf("laptop", [sql], await psql(url, sql)),
      })).then(({ rows }) => rows);
    const visit = (): Promise<CommandResult> =>
      laptop.station.run(
        "curl",
        "-sSfk",
        "--max-time",
        "10",
        "--resolve",
        `${SITE}:443:${ADDRESS}`,
        `https://${SITE}/cgi-bin/page`,
      );
    const databases = Object.entries({
      "the single database": SINGLE,
      ...(!single && { "the replicated database": REPLICATED }),
    });
    for (const [, url] of databases)
      await rowsOf(url, "create table if not exists confirmed (id int)");
    await eventually("the site answers", WAIT_MS, async () => (await visit()).code === 0);
    const homes = (): Promise<string> => skep("volume", "ls", "--format", "{{.Name}} {{.Node}}");
    const [homesBefore, nodes, messages] = await Promise.all([
      homes(),
      skep("node", "ls"),
      receiveNotifications(run, servers),
      expectWell(run, servers),
    ]);
    if (!/\sb +Ready \(needs reboot\)/.test(nodes)) run.fault(`b needs no reboot:\n${nodes}`);
    for (const one of machines) one.write("/etc/apt/sources.list", aptSources("updates"));

    const site = new Client("the site", 50, run.note, visit);
    const writers = databases.map(
      ([name, url]) =>
        new Client(name, 400, run.note, (id) => psql(url, `insert into confirmed values (${id})`)),
    );
    const stop = (): Promise<unknown> => Promise.all([site, ...writers].map((one) => one.stop()));
    const served = () => Promise.all([site, ...writers].map((one) => one.succeeds(WAIT_MS)));
    run.atEnd(stop);
    const timeline = async (): Promise<number> =>
      single ? 0 : Number.parseInt(await rowsOf(REPLICATED, TIMELINE), 16);
    const timelineBefore = await timeline();
    await served();
    const statuses: string[] = [];
    if (interrupt) await interruptThrice(run, servers, statuses);
    const code = await reboot(run, servers, statuses);
    if (code === 0) await served();
    await stop();
    for (const { name, confirmed, gaps } of [site, ...writers])
      run.note(`${name}: ${confirmed.length} successes, ${gaps} gaps`);
    if (code !== 0) {
      const script =
        "skep status; docker service ps $(docker service ls -q); journalctl -n 40 -u skepd";
      for (const one of machines) run.note((await one.run("sh", "-c", script)).stdout);
      throw new Error(`skep node reboot exited with ${code}`);
    }

    if (site.gaps > 0) run.fault("requests to the site have failed");
    if (!statuses.some((text) => text.includes("shop_db runs 0 of 1")))
      run.fault("`skep status` never said that the single database was down");
    if (messages.length > 0) run.fault(`notifications were sent: ${messages.join("\n")}`);
    for (const [at, [name, url]] of databases.entries()) {
      const kept = new Set((await rowsOf(url, "select id from confirmed")).split("\n").map(Number));
      const lost = writers[at].confirmed.filter((id) => !kept.has(id));
      if (lost.length > 0) run.fault(`${name} has lost the confirmed writes ${lost.join(", ")}`);
    }
    const switches = (await timeline()) - timelineBefore;
    if (switches > 1) run.fault(`the replicated database switched over ${switches} times`);
    const log = await laptop.runOk("sh", "-c", "skep service logs shop_db 2>&1");
    // The first task has logged that too, after initdb.
    if (
      log.split("was shut down at").length < 3 ||
      /was interrupted|not properly shut down/.test(log)
    ) {
      run.fault(`the single database did not stop cleanly:\n${log}`);
    }
    const moved = (await homes())
      .split("\n")
      .filter((line) => !homesBefore.includes(line) && !line.includes("_dump"));
    if (moved.length > 0) run.fault(`volumes have moved: ${moved.join(", ")}`);
    for (const one of machines) {
      const versions = await one.runOk("dpkg-query", "--show", "docker.io", "skep");
      if (!versions.includes(NEW_ENGINE) || /skep\s99/.test(versions))
        run.fault(`${one.name} has ${versions}`);
      if ((await one.run("test", "-e", "/run/before")).code === 0)
        run.fault(`${one.name} was not rebooted`);
    }
    const states = await skep("node", "ls");
    if (states.match(/\sReady +Active\s/g)?.length !== 3) run.fault(`the nodes are:\n${states}`);
    await expectWell(run, servers);
    const again = await skep("node", "reboot", "--all", "--if-needed", "--yes");
    if (!again.startsWith("Nothing to change")) run.fault(`--if-needed said: ${again}`);
  },
});

async function expectWell(run: Run, { laptop }: Machines): Promise<void> {
  const status = eventually("all is well", 10_000, () => laptop.runOk("skep", "status"));
  await status.then(run.note, ({ message }) => {
    run.note(message);
    run.fault("`skep status` is not green");
  });
}

async function startCluster(run: Run, isSingle: boolean): Promise<Machines> {
  const servers = await startServers({
    machines: ["a", "b", "c"].map((name) => ({ name, system: "prepared" })),
    privateNetwork: true,
    repositories: await repositories(),
  });
  run.atEnd(servers.stop);
  const { laptop, machines, folder } = servers;
  for (const one of machines) {
    one.write("/etc/apt/sources.list", aptSources("keepalived"));
    one.write("/run/before", "");
  }
  machines[1].write("/run/reboot-required", "");
  run.note("the machines are up");
  const project = copyProject(folder, "pg");
  await Promise.all([
    laptop.runOk("skep", "setup", "--yes", ...machines.map(({ login }) => login)),
    loadPostgresImage(machines),
    isSingle || buildImageOn(machines, project),
  ]);
  run.note("the cluster is set up");
  const up = (at: string, ...flags: string[]): Promise<string> =>
    laptop.runOk("env", "-C", at, "skep", "up", ...flags);
  const shop = join(folder, "shop");
  mkdirSync(shop);
  writeFileSync(join(shop, "compose.yaml"), JSON.stringify(SHOP));
  const deploys = [
    up(shop),
    laptop
      .runOk("skep", "settings", "set", "autolock", "on")
      .then(() => laptop.runOk("skep", "http", "address", "add", `${ADDRESS}/24`)),
  ];
  if (!isSingle) {
    const published = { services: { db: { ports: ["0.0.0.0:5433:5432"] } } };
    writeFileSync(join(project, "compose.override.yaml"), JSON.stringify(published));
    deploys.push(up(project, "--no-build", "--resolve-image", "never"));
  }
  await Promise.all(deploys);
  run.note("the stacks run");
  return servers;
}

/** Returns a list that gets each message's body. */
async function receiveNotifications(
  run: Run,
  { laptop, enterRouter }: Machines,
): Promise<readonly string[]> {
  const server = `http.createServer((asked, answer) => asked.on("end", () => console.log() ?? answer.end()).pipe(process.stdout)).listen(8099)`;
  const [command, ...args] = [...enterRouter, process.execPath, "-e", server];
  const child = spawn(command, args, { stdio: ["ignore", "pipe", "inherit"] });
  run.atEnd(() => child.kill());
  const messages: string[] = [];
  const lines = createInterface(child.stdout).on("line", (line) => messages.push(line));
  await laptop.runOk("skep", "notify", "add", `http://${ROUTER_ADDRESS}:8099/hook`);
  await eventually("the receiver listens", WAIT_MS, () => laptop.runOk("skep", "notify", "test"));
  await eventually("the test has arrived", WAIT_MS, () => messages.length > 0);
  messages.length = 0;
  lines.on("line", run.note);
  return messages;
}

/** The third run begins while the first node is away. Nobody but the managers ends the second reboot. */
async function interruptThrice(run: Run, servers: Machines, statuses: string[]): Promise<void> {
  const { laptop, machines } = servers;
  const key = await laptop.runOk("skep", "unlock-key", "-q");
  const rebooted: Machine[] = [];
  const isNewReboot = (line: string): boolean => {
    const named = machines.find(({ name }) => new RegExp(`\\b${name}\\b.*rebooting$`).test(line));
    return named !== undefined && !rebooted.includes(named) && rebooted.push(named) > 0;
  };
  for (const isDue of [isInstalling, isNewReboot, isNewReboot]) {
    const code = await reboot(run, servers, statuses, isDue);
    if (code !== 130) throw new Error(`the interrupted command exited with ${code}`);
  }
  const unlock = `[ ! -e /run/before ] && skep unlock "$0"`;
  await eventually("it is unlocked", WAIT_MS, () => rebooted[1].runOk("sh", "-c", unlock, key));
  await eventually("its tasks have returned", WAIT_MS, async () => {
    const { stdout } = await laptop.run("skep", "status", "--json");
    return JSON.parse(stdout).services.every(({ isOk }) => isOk);
  });
  run.note((await laptop.run("skep", "status")).stdout);
}

const isInstalling = (line: string): boolean => line.endsWith("installing updates");

/**
 * Prints each line of the command with its time, and the status during each reboot.
 * @param isDue is true for the line after which Ctrl-C is pressed
 */
async function reboot(
  run: Run,
  { laptop }: Machines,
  statuses: string[],
  isDue = (_: string) => false,
): Promise<number> {
  const [command, ...args] = [
    ...laptop.enter,
    "skep",
    "node",
    "reboot",
    "--all",
    "--upgrade",
    "--yes",
  ];
  const child = spawn(command, args, { stdio: ["ignore", "pipe", "pipe"] });
  run.atEnd(() => child.kill("SIGKILL"));
  const onLine = async (line: string): Promise<void> => {
    run.note(`| ${line}`);
    if (isDue(line)) process.kill(commandPid(child.pid), "SIGINT");
    if (!isInstalling(line)) return;
    const { code, stdout } = await laptop.run("skep", "status");
    run.note(stdout);
    statuses.push(stdout);
    if (code === 0 || !stdout.includes("is being rebooted"))
      run.fault("`skep status` did not name the reboot");
  };
  for (const output of [child.stdout, child.stderr])
    createInterface(output).on("line", (line) => void onLine(line));
  const [code] = await once(child, "close");
  return code;
}
