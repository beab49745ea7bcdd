/** What the last release's `skep` has deployed: a database with backups, the PostgreSQL stack, and a team's stack. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { INSTALLED } from "../../../cli/features/setup/packages/layout.ts";
import { type CommandResult, SKEP } from "../../lib/cluster.ts";
import { debianRoot } from "../../lib/hosts/debian.ts";
import { SERVERS } from "../../lib/hosts/engines.ts";
import { outputOf } from "../../lib/hosts/lan.ts";
import type { Machine, Machines } from "../../lib/hosts/machines.ts";
import { buildRelease } from "../../lib/release.ts";
import { eventually } from "../../lib/wait.ts";
import { buildImageOn, copyProject, SECRETS } from "../postgres-ha/stack.ts";
import { loadPostgresImage } from "../volumes/entrusted/postgres-image.ts";
import { Client } from "./reboots/clients.ts";
import { RELEASE } from "./released-cluster.ts";

const WAIT_MS = 120_000;
const TEAM_IMAGE = "team/app:1";
const ADMIN = "skep -H ssh://root@b";
const UP_REPLICATED = `${ADMIN} up --no-build --resolve-image never`;

/** The projects' folders. */
type Project = "store" | "pg" | "blog";

interface Database {
  readonly name: string;
  readonly url: (address: string) => string;
}

const SINGLE: Database = {
  name: "the single database",
  url: (address) => `postgresql://postgres@${address}/postgres`,
};
const REPLICATED: Database = {
  name: "the replicated database",
  url: (address) => `postgresql://app:${SECRETS.app_password}@${address}:5433/app`,
};

function storeFile(home: Machine): object {
  const labels = {
    // So that backups run during the upgrade.
    "skep.backup": "* * * * *",
    "skep.backup.keep": "1000",
    "skep.backup.repository": "backup_url",
    "skep.backup.password": "backup_password",
  };
  const db = {
    image: "pg",
    ports: ["0.0.0.0:5432:5432"],
    volumes: ["data:/var/lib/postgresql/data"],
    healthcheck: { test: ["CMD", "pg_isready", "-h", "127.0.0.1"], interval: "5s", retries: 20 },
    deploy: { labels, placement: { constraints: [`node.hostname==${home.name}`] } },
  };
  const secrets = { backup_url: { external: true }, backup_password: { external: true } };
  return { services: { db }, volumes: { data: {} }, secrets };
}

function replicatedOverride(without: Machine): object {
  const deploy = { placement: { constraints: [`node.hostname!=${without.name}`] } };
  const db = { deploy, ports: ["0.0.0.0:5433:5432"] };
  return { services: { db, etcd: { deploy }, backup: { deploy } } };
}

function blogFile(version: string): object {
  const app = { image: TEAM_IMAGE, command: ["sleep", "1d"], stop_signal: "SIGKILL" };
  return { services: { app: { ...app, environment: { VERSION: version } } } };
}

export class Tenants {
  readonly #servers: Machines;
  readonly #confirmed = new Map([SINGLE, REPLICATED].map((one) => [one, [] as string[]]));
  #releasedSkep = "";
  #snapshot = "";

  constructor(servers: Machines) {
    this.#servers = servers;
  }

  /** Runs a script on the laptop, in a folder that is that person's home and project. */
  #shell(who: Project, skep: string, script: string): Promise<CommandResult> {
    const home = join(this.#servers.folder, who);
    const words = ["sh", "-ec", `skep() { node ${skep} "$@"; }; ${script}`];
    return this.#servers.laptop.run("env", "-C", home, `HOME=${home}`, ...words);
  }

  async #ok(who: Project, skep: string, script: string): Promise<string> {
    return outputOf(who, [script], await this.#shell(who, skep, script));
  }

  #write(who: Project, file: object, name = "compose.yaml"): void {
    mkdirSync(join(this.#servers.folder, who), { recursive: true });
    writeFileSync(join(this.#servers.folder, who, name), JSON.stringify(file));
  }

  /** Connects through a manager's published port. */
  async #psql(database: Database, sql: string): Promise<CommandResult> {
    const { laptop, machines } = this.#servers;
    const url = `${database.url(machines[1].station.address)}?connect_timeout=30`;
    const psql = [await debianRoot(SERVERS), "/usr/lib/postgresql/15/bin/psql"];
    return laptop.station.run("chroot", ...psql, url, "-Atqc", sql);
  }

  /** Tries until the database answers. */
  async #query(database: Database, sql: string): Promise<readonly string[]> {
    const ask = async () => [outputOf("laptop", ["psql"], await this.#psql(database, sql))];
    return (await eventually(`${database.name} answers`, WAIT_MS, ask))[0].split("\n");
  }

  /** The database runs on `worker`. The laptop gets its `skep` from the release's package. */
  async deploy(worker: Machine, released: string): Promise<void> {
    const { laptop, machines, folder } = this.#servers;
    await laptop.runOk("dpkg-deb", "--extract", released, join(folder, "released"));
    const old = join(folder, "released", INSTALLED.root, "cli/bin/skep.js");
    this.#releasedSkep = old;
    await loadPostgresImage(machines);
    this.#write("store", storeFile(worker));
    this.#write("blog", blogFile("1"));
    mkdirSync(join(folder, "store-backups"));
    const secret = (name: string, text: string) =>
      machines[0].runOk("sh", "-c", `echo ${text} | docker secret create ${name} -`);
    await secret("backup_url", join(folder, "store-backups"));
    await secret("backup_password", "sesame");
    const admin = (script: string) => this.#ok("store", old, `${ADMIN} ${script}`);
    await admin("up");
    await this.#query(SINGLE, "insert into written values ('first')");
    await eventually("a backup has that row", WAIT_MS, () => admin("volume backup store_data"));
    const [last] = JSON.parse(await admin("volume snapshots store_data --json")).toSorted((a, b) =>
      b.Time.localeCompare(a.Time),
    );
    this.#snapshot = last.ID;
    await admin("backup schedule @hourly --repository backup_url --password backup_password");

    const login = join(folder, "jane.dockercontext");
    const address = machines[1].station.address;
    await admin("access listen");
    await admin(`access create jane --role deploy --stack blog --address ${address} -o ${login}`);
    await worker.engine("tag", "pg", TEAM_IMAGE);
    const push = `skep login ${login}; skep --context skep-jane image push ${TEAM_IMAGE} --stack blog`;
    await worker.runOk("env", "HOME=/tmp/jane", "SKEP_BUILD_CONTEXT=default", "sh", "-ec", push);
    await this.#ok("blog", old, `skep login ${login}; skep up`);
    this.#write("blog", blogFile("2"));
    await this.#ok("blog", old, "skep up");
  }

  /** Deploys the release's own files of the stack, on all machines but the first. */
  async deployReplicated(): Promise<void> {
    const { machines, folder } = this.#servers;
    const [first, ...others] = machines;
    const files = join(await buildRelease(RELEASE), "deploy/stacks/postgres-ha");
    await buildImageOn(others, copyProject(folder, "pg", files));
    this.#write("pg", replicatedOverride(first), "compose.override.yaml");
    await this.#ok("pg", this.#releasedSkep, UP_REPLICATED);
    await this.#query(REPLICATED, "create table written (id text primary key)");
  }

  /** No write to either database fails meanwhile, and none is lost. */
  async writeDuring<T>(change: () => Promise<T>): Promise<T> {
    const writers = [...this.#confirmed].map(([database, confirmed]) => {
      const prefix = `${crypto.randomUUID()}-`;
      const client = new Client(database.name, 400, console.log, (id) =>
        this.#psql(database, `insert into written values ('${prefix}${id}')`),
      );
      return { database, confirmed, prefix, client };
    });
    let result: T;
    try {
      result = await change();
    } finally {
      await Promise.all(writers.map(({ client }) => client.stop()));
    }
    for (const { database, confirmed, prefix, client } of writers) {
      console.log(`${database.name} has confirmed ${client.confirmed.length} writes`);
      expect([client.gaps, client.confirmed.length > 0], database.name).toEqual([0, true]);
      confirmed.push(...client.confirmed.map((id) => prefix + id));
      const rows = await this.#query(database, "table written");
      expect(rows).toEqual(expect.arrayContaining(confirmed));
    }
    return result;
  }

  /** With either `skep`, the unchanged files replace no container. */
  async deployAgain(): Promise<void> {
    for (const skep of [this.#releasedSkep, SKEP]) {
      await this.#ok("store", skep, `${ADMIN} up`);
      await this.#ok("pg", skep, UP_REPLICATED);
      await this.#ok("blog", skep, "skep up");
    }
  }

  /** The login has its rights and no more, and rolls back to a version of the release. */
  async expectTeam(): Promise<void> {
    const jane = (script: string) => this.#ok("blog", SKEP, script);
    expect(await jane("skep service ls --format '{{.Name}}'")).toBe("blog_app");
    expect((await this.#shell("blog", SKEP, "skep exec store_db true")).code).not.toBe(0);
    await jane("skep stack rollback blog --to 1");
    expect(await jane("skep exec blog_app sh -c 'echo $VERSION'")).toBe("1");
  }

  /** Both schedules go on, the PostgreSQL stack makes a dump, and a snapshot of the release restores. */
  async expectBackups(): Promise<void> {
    const admin = (script: string) => this.#ok("store", SKEP, `${ADMIN} ${script}`);
    const count = async () => JSON.parse(await admin("volume snapshots store_data --json")).length;
    const before = await count();
    await eventually("a scheduled backup is made", WAIT_MS, async () => (await count()) > before);
    await admin("volume backup pg_dump");
    await admin("backup now");
    expect(await admin("backup schedule")).toContain("@hourly");
    await admin("service update --detach --label-add skep.backup=manual store_db");
    await admin(`volume restore store_data --snapshot ${this.#snapshot} --yes`);
    expect(await this.#query(SINGLE, "table written")).toEqual(["first"]);
  }
}
