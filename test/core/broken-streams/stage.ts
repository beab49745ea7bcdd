/** A manager and its workers, with what the routes need to do real work. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { request } from "node:http";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { connect as connectTls } from "node:tls";
import { ownErrors } from "../../../shared/node/owned/own-errors.ts";
import { BUSYBOX_IMAGE, buildTestImages } from "../../lib/engine.ts";
import { type Host, Hosts } from "../../lib/hosts.ts";
import { eventually } from "../../lib/wait.ts";
import { type Call, type Names, SHEET } from "./calls.ts";
import { installHook } from "./daemons.ts";

const PAGE_PORT = 8443;
const ENGINES = ["node.hostname!=host-3"];
const START_MS = 20_000;

/** Some thousand lines fit into a pipe at once, which the lines of `flood` don't. */
const TALK = `trap exit TERM; seq 3000 | sed 's/^/line /'
head -c 3000000 /dev/zero >/tmp/talk; busybox httpd -p 8080 -h /tmp
while sleep 1; do echo tick; done`;
const FLOOD = `yes "$(printf %0500d 0)" | head -n 6000; exec sleep 1000000`;
const KEEP = "head -c 3000000 /dev/urandom >/data/file; trap exit TERM; sleep 1000000 & wait";

/** Leads from a unix socket to the page in the hosts' network. A client that leaves causes a reset. */
const RELAY = `const net = require("node:net");
const [path, host, port] = process.argv.slice(1);
net.createServer({ allowHalfOpen: true }, (near) => {
  const far = net.connect({ host, port, allowHalfOpen: true });
  near.on("error", () => {}).on("close", () => far.destroy());
  near.on("end", () => setTimeout(() => (far.pending ? far.destroy() : far.resetAndDestroy()), 20));
  far.on("error", () => {}).on("close", () => near.destroy());
  near.pipe(far, { end: false }).pipe(near);
}).listen(path);
process.stdin.on("end", () => process.exit()).resume();`;

export interface StageOptions {
  /** Adds backups, and a worker whose tasks are processes. */
  readonly isWhole: boolean;
  /** The current build by default. */
  readonly program?: string | undefined;
}

export class Stage {
  readonly hosts: Hosts;
  readonly manager: Host;
  readonly worker: Host;
  session = "";
  names: Names;
  readonly #isWhole: boolean;
  readonly #pageSocket: string;

  constructor({ isWhole, program }: StageOptions) {
    this.#isWhole = isWhole;
    const engine = ["docker-28", "docker-28", "none"] as const;
    const flags = ["--ui-addr", `0.0.0.0:${PAGE_PORT}`];
    this.hosts = new Hosts({ count: isWhole ? 3 : 2, engine, flags, program });
    [this.manager, this.worker] = this.hosts.nodes;
    this.#pageSocket = join(this.hosts.folder, "page.sock");
  }

  get pageHeaders(): Readonly<Record<string, string>> {
    const Host = `${this.manager.address}:${PAGE_PORT}`;
    return { Host, Origin: `https://${Host}`, Authorization: `Bearer ${this.session}` };
  }

  connect(door: Call["door"]): Socket {
    if (door === "manager" || door === "worker") return ownErrors(connect(this[door].plan.socket));
    return ownErrors(connectTls({ path: this.#pageSocket, rejectUnauthorized: false }));
  }

  async start(): Promise<void> {
    const { hosts, manager, worker } = this;
    for (const host of hosts.nodes) installHook(host);
    await Promise.all(hosts.nodes.map((host) => host.powerOn()));
    for (const host of [manager, worker]) buildTestImages(host.engineAddress);
    await hosts.init();
    await Promise.all([this.#deploy(), this.#logIn()]);
    const tasks = await eventually("all tasks run", START_MS, async () => {
      const all = await manager.api("/tasks");
      const running = all.filter(({ Status }) => Status.State === "running");
      const states = JSON.stringify(all.map(({ Status }) => Status.Err ?? Status.State));
      assert.equal(running.length, this.#isWhole ? 6 : 4, states);
      return running;
    });
    const ids = await Promise.all(
      hosts.nodes.map(async (host) => (await host.api("/info")).Swarm.NodeID),
    );
    const talkers = ids.map((id) => tasks.find(({ NodeID, Slot }) => NodeID === id && !Slot).ID);
    const [{ Name: localBackup }] = await eventually(
      "a local backup exists",
      START_MS,
      async () => {
        const backups = await manager.api("/skep/v1/backup/local");
        return backups.length > 0 && backups;
      },
    );
    const { Id: imageId } = await manager.api(`/images/${BUSYBOX_IMAGE}/json`);
    const backups = this.#isWhole && (await this.#backUp());
    this.names = { nodes: ids, tasks: talkers, imageId, localBackup, ...backups };
  }

  #post(path: string, body: object) {
    return this.manager.api(path, { method: "POST", body });
  }

  async #deploy(): Promise<void> {
    const files = { talk: "text", ...SHEET };
    for (const [Name, text] of Object.entries(files))
      await this.#post("/secrets/create", { Name, Data: btoa(text) });
    await this.#post("/configs/create", { Name: "talk", Data: btoa("text") });
    const constraints = { talk: ENGINES, move: ENGINES, process: ["node.hostname==host-3"] };
    const create = (Name: string, script: string, more: object, container: object = {}) => {
      const ContainerSpec = { Image: BUSYBOX_IMAGE, Command: ["sh", "-c", script], ...container };
      const Placement = { Constraints: constraints[Name] ?? ["node.hostname==host-2"] };
      const TaskTemplate = { ContainerSpec, Placement };
      return this.#post("/services/create", { Name, TaskTemplate, ...more });
    };
    const Labels = {
      "skep.backup": "manual",
      "skep.backup.repository": "repository",
      "skep.backup.password": "password",
    };
    await create("talk", TALK, { Mode: { Global: {} } });
    await create("process", TALK, { Mode: { Global: {} } }, { Image: "host" });
    await create("flood", FLOOD, { Labels: { "com.docker.stack.namespace": "shop" } });
    const on = (Source: string) => ({ Mounts: [{ Type: "volume", Source, Target: "/data" }] });
    await create("keep", KEEP, this.#isWhole ? { Labels } : {}, on("data"));
    if (this.#isWhole) await create("move", KEEP, {}, on("moved"));
    await this.manager.skepOk("settings", "set", "http-access-log", "on");
    const login = ["--role", "deploy", "--stack", "team", "-o", join(this.hosts.folder, "login")];
    await this.manager.skepOk("access", "create", "talk", ...login);
  }

  async #backUp(): Promise<Pick<Names, "snapshot" | "backupRun">> {
    const { manager, hosts } = this;
    for (const host of hosts.nodes) await host.runOk("mkdir", "-p", "/srv/backups");
    const place = ["--repository", "repository", "--password", "password"];
    await manager.skepOk("backup", "schedule", "@yearly", ...place);
    await manager.skepOk("backup", "now");
    const { Run: backupRun } = await this.#post("/skep/v1/volumes/backup", { Name: "data" });
    const snapshot = await eventually("the volume has a snapshot", START_MS, async () => {
      const listed = await manager.skepOk("volume", "snapshots", "data", "--json");
      return /[0-9a-f]{64}/.exec(listed)?.[0];
    });
    return { snapshot, backupRun };
  }

  async #logIn(): Promise<void> {
    const relay = [
      process.execPath,
      "-e",
      RELAY,
      this.#pageSocket,
      this.manager.address,
      PAGE_PORT,
    ];
    const [program, ...args] = [...this.hosts.client.enter, ...relay].map(String);
    // It ends with the sandbox, or with this process.
    spawn(program, args, { stdio: ["pipe", "ignore", "inherit"] });
    const created = await this.manager.skepOk(
      "ui",
      "token",
      "create",
      "--json",
      "--role",
      "operator",
    );
    this.session = await eventually("the page takes the token", START_MS, async () => {
      const asked = request({
        method: "POST",
        path: "/login",
        headers: { ...this.pageHeaders, "Content-Type": "application/json" },
        createConnection: () => this.connect("page"),
      });
      asked.end(JSON.stringify({ token: JSON.parse(created).Token }));
      const [answer] = await once(asked, "response");
      return (await json(answer)).session;
    });
  }
}
