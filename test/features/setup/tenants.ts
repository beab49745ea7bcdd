/**
 * What the last release's `skep` has deployed: a database with backups, the PostgreSQL stack, and a
 * team's stack with a preview.
 */
import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { type CommandResult, SKEP } from "../../lib/cluster.ts";
import { debianRoot } from "../../lib/hosts/debian.ts";
import { SERVERS } from "../../lib/hosts/engines.ts";
import { outputOf } from "../../lib/hosts/lan.ts";
import type { Machine, Machines } from "../../lib/hosts/machines.ts";
import { buildRelease } from "../../lib/release.ts";
import { eventually } from "../../lib/wait.ts";
import { buildImageOn, copyProject, SECRETS } from "../postgres-ha/stack.ts";
import { LABELS, type Storage, startStorage } from "../volume-backups/storage.ts";
import { loadPostgresImage } from "../volumes/entrusted/postgres-image.ts";
import { Client } from "./reboots/clients.ts";
import { RELEASE } from "./released-cluster.ts";

const WAIT_MS = 120_000;
const TEAM_IMAGE = "team/app:1";
const ADMIN = "skep -H ssh://root@b";
const UP_REPLICATED = `${ADMIN} up --no-build --resolve-image never`;
const UP_PREVIEW = "skep up blog --preview pr-1";
const [BLOG_HOST, PREVIEW_HOST] = ["blog.internal", "app-pr-1.preview.internal"];
const PREVIEW_USER = "ada:secret";
const EXTERNAL = { external: true };

/** What the team's login may not do, with the exit code and the words of each refusal. */
const FORBIDDEN: readonly (readonly [string, number, RegExp])[] = [
  ["skep exec store_db true", 3, /no service or running task store_db/],
  ["skep service update --publish-add 9000:8080 blog_app", 1, /jane has no grant/],
  ["skep join-token manager", 1, /jane has the role deploy/],
];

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
  // With this schedule, backups run during the upgrade.
  const labels = { ...LABELS, "skep.backup": "* * * * *", "skep.backup.keep": "1000" };
  const db = {
    image: "pg",
    ports: ["0.0.0.0:5432:5432"],
    volumes: ["data:/var/lib/postgresql/data"],
    healthcheck: { test: ["CMD", "pg_isready", "-h", "127.0.0.1"], interval: "5s", retries: 20 },
    deploy: { labels, placement: { constraints: [`node.hostname==${home.name}`] } },
  };
  const secrets = { url: EXTERNAL, password: EXTERNAL, keys: EXTERNAL };
  return { services: { db }, volumes: { data: {} }, secrets };
}

function replicatedOverride(without: readonly Machine[]): object {
  const deploy = {
    placement: { constraints: without.map(({ name }) => `node.hostname!=${name}`) },
  };
  const db = { deploy, ports: ["0.0.0.0:5433:5432"] };
  const backup = { deploy: { ...deploy, labels: { "skep.backup.credentials": "keys" } } };
  return { services: { db, etcd: { deploy }, backup }, secrets: { keys: EXTERNAL } };
}

/** The site answers with its version. */
function blogFile(version: string): object {
  const serve = "echo $$VERSION >/tmp/index.html; exec httpd -f -p 8080 -h /tmp";
  const app = {
    image: TEAM_IMAGE,
    command: ["sh", "-c", serve],
    stop_signal: "SIGKILL",
    environment: { VERSION: version },
    deploy: { labels: { "skep.http": `${BLOG_HOST}:8080` } },
  };
  return { services: { app } };
}

export class Tenants {
  readonly #servers: Machines;
  readonly #confirmed = new Map([SINGLE, REPLICATED].map((one) => [one, [] as string[]]));
  readonly #releasedSkep: string;
  #storage: Storage;
  /** The release has made these snapshots, of the single database and of the cluster. */
  #volumeSnapshot = "";
  #clusterSnapshot = "";

  constructor(servers: Machines, releasedSkep: string) {
    this.#servers = servers;
    this.#releasedSkep = releasedSkep;
  }

  stop(): void {
    this.#storage?.stop();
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

  /** Asks the first manager's edge. */
  #visit(host: string, ...flags: readonly string[]): Promise<CommandResult> {
    const { laptop, machines } = this.#servers;
    const via = ["--noproxy", "*", "--resolve", `${host}:443:${machines[0].station.address}`];
    return laptop.station.run("curl", "-sSfk", "-m", "30", ...via, ...flags, `https://${host}/`);
  }

  /** The database runs on `home`, and all backups go to an S3 server on the laptop. */
  async deploy(home: Machine): Promise<void> {
    const { laptop, machines, folder } = this.#servers;
    const old = this.#releasedSkep;
    await loadPostgresImage(machines);
    this.#write("store", storeFile(home));
    this.#write("blog", blogFile("1"));
    this.#storage = await startStorage({ client: laptop.station, folder });
    for (const [name, file] of Object.entries(this.#storage.secrets))
      await machines[0].runOk("docker", "secret", "create", name, file);
    const admin = (script: string) => this.#ok("store", old, `${ADMIN} ${script}`);
    await admin("up");
    await this.#query(SINGLE, "insert into written values ('first')");
    await eventually("a backup has that row", WAIT_MS, () => admin("volume backup store_data"));
    const [last] = JSON.parse(await admin("volume snapshots store_data --json")).toSorted((a, b) =>
      b.Time.localeCompare(a.Time),
    );
    this.#volumeSnapshot = last.ID;
    await admin("backup schedule @hourly --repository url --password password --credentials keys");

    const login = join(folder, "jane.dockercontext");
    const address = machines[1].station.address;
    await admin("access listen");
    const rights = `--role deploy --stack blog --host ${BLOG_HOST}`;
    await admin(`access create jane ${rights} --address ${address} -o ${login}`);
    await home.engine("tag", "pg", TEAM_IMAGE);
    const push = `skep login ${login}; skep --context skep-jane image push ${TEAM_IMAGE} --stack blog`;
    await home.runOk("env", "HOME=/tmp/jane", "SKEP_BUILD_CONTEXT=default", "sh", "-ec", push);
    await this.#ok("blog", old, `skep login ${login}; skep up`);
    this.#write("blog", blogFile("2"));
    await this.#ok("blog", old, "skep up");

    await this.#ok("store", old, `echo ${PREVIEW_USER} | ${ADMIN} secret create users -`);
    await admin("preview enable blog --domain preview.internal --auth secret:users");
    await this.#ok("blog", old, UP_PREVIEW);
    await this.expectPreview();
  }

  /** Deploys the release's own files of the stack on the last three machines, and backs up all. */
  async deployReplicated(): Promise<void> {
    const { machines, folder } = this.#servers;
    const files = join(await buildRelease(RELEASE), "deploy/stacks/postgres-ha");
    const project = copyProject(folder, "pg", files);
    copyFileSync(this.#storage.secrets["url"], join(project, "secrets/backup_url"));
    await buildImageOn(machines.slice(-3), project);
    this.#write("pg", replicatedOverride(machines.slice(0, -3)), "compose.override.yaml");
    await this.#ok("pg", this.#releasedSkep, UP_REPLICATED);
    await this.#query(REPLICATED, "create table written (id text primary key)");
    const backUp = `${ADMIN} volume backup pg_dump; ${ADMIN} backup now`;
    const shown = await this.#ok("pg", this.#releasedSkep, backUp);
    [, this.#clusterSnapshot] = /the cluster .*as snapshot (\w+)/.exec(shown);
  }

  /** Meanwhile, no request to the preview or write to a database fails, and no write is lost. */
  async useDuring(change: () => Promise<unknown>): Promise<void> {
    const writers = [...this.#confirmed].map(([database, confirmed]) => {
      const prefix = `${crypto.randomUUID()}-`;
      const client = new Client(database.name, 400, console.log, (id) =>
        this.#psql(database, `insert into written values ('${prefix}${id}')`),
      );
      return { database, confirmed, prefix, client };
    });
    const reviewer = new Client("the preview", 500, console.log, () =>
      this.#visit(PREVIEW_HOST, "--user", PREVIEW_USER),
    );
    try {
      await change();
    } finally {
      await Promise.all([reviewer.stop(), ...writers.map(({ client }) => client.stop())]);
    }
    expect([reviewer.gaps, reviewer.confirmed.length > 0], reviewer.name).toEqual([0, true]);
    for (const { database, confirmed, prefix, client } of writers) {
      console.log(`${database.name} has confirmed ${client.confirmed.length} writes`);
      expect([client.gaps, client.confirmed.length > 0], database.name).toEqual([0, true]);
      confirmed.push(...client.confirmed.map((id) => prefix + id));
      const rows = await this.#query(database, "table written");
      expect(rows).toEqual(expect.arrayContaining(confirmed));
    }
  }

  /** With either `skep`, the unchanged files replace no container. */
  async deployAgain(): Promise<void> {
    for (const skep of [this.#releasedSkep, SKEP]) {
      await this.#ok("store", skep, `${ADMIN} up`);
      await this.#ok("pg", skep, UP_REPLICATED);
      await this.#ok("blog", skep, `skep up; ${UP_PREVIEW}`);
    }
  }

  /** The preview answers, and refuses a visitor without its password. */
  async expectPreview(): Promise<void> {
    const page = await eventually("the preview answers", WAIT_MS, async () =>
      outputOf("laptop", ["curl"], await this.#visit(PREVIEW_HOST, "--user", PREVIEW_USER)),
    );
    expect(page).toBe("2");
    expect((await this.#visit(PREVIEW_HOST)).stderr).toContain("401");
  }

  /** The login has its rights and no more, and rolls back to a version of the release. */
  async expectTeam(): Promise<void> {
    const jane = (script: string) => this.#ok("blog", SKEP, script);
    const services = await jane("skep service ls --format '{{.Name}}'");
    expect(services.split("\n").toSorted()).toEqual(["blog-pr-1_app", "blog_app"]);
    for (const [script, exitCode, refusal] of FORBIDDEN) {
      const { code, stderr } = await this.#shell("blog", SKEP, script);
      expect([code, stderr], script).toEqual([exitCode, expect.stringMatching(refusal)]);
    }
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
    await admin(`volume restore store_data --snapshot ${this.#volumeSnapshot} --yes`);
    expect(await this.#query(SINGLE, "table written")).toEqual(["first"]);
  }

  /**
   * Cuts the power of all machines but the second, which recovers from the release's snapshot.
   * Needs a private network, and the rollback of `expectTeam`.
   */
  async expectRecovery(): Promise<void> {
    const { machines } = this.#servers;
    const survivor = machines[1];
    const services = () =>
      survivor.runOk("docker", "service", "ls", "--format", "{{.ID}} {{.Name}}");
    const before = await services();
    const sheet = await survivor.runOk("skep", "backup", "sheet");
    for (const machine of machines) if (machine !== survivor) machine.powerOff();
    await survivor.runOk("skep", "leave", "--force");
    const { password, keys } = this.#storage.secrets;
    const { code, stdout, stderr } = await survivor.run(
      ...["skep", "recover", "--repository", /recover --repository '?([^\s']+)/.exec(sheet)[1]],
      ...["--password-file", password, "--credentials-file", keys],
      ...["--snapshot", this.#clusterSnapshot],
      ...["--advertise-addr", survivor.station.privateAddress, "--yes"],
    );
    // The members of the PostgreSQL stack wait, because only its dump has a backup.
    expect(code, stdout + stderr).toBe(5);
    expect(await services()).toBe(before);
    expect(await this.#query(SINGLE, "table written")).toContain("first");
    // The team has rolled its stack back since that snapshot.
    const version = () => survivor.runOk("skep", "exec", "blog_app", "sh", "-c", "echo $VERSION");
    expect(await eventually("the team's stack runs", WAIT_MS, version)).toBe("2");
  }
}
