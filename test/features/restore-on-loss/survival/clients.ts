/** Clients on the laptop that keep writing to Gitea and to MariaDB, and the checks of what is stored. */
import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import { debianRoot } from "../../../lib/hosts/debian.ts";
import type { Station } from "../../../lib/hosts/lan.ts";
import type { Machine } from "../../../lib/hosts/machines.ts";
import { eventually } from "../../../lib/wait.ts";
import { MARIADB } from "./images.ts";
import { WAIT_MS, type World } from "./world.ts";

const SITE = "forge.test";
const PAUSE_MS = 1_000;

interface Application {
  readonly service: string;
  readonly volumes: readonly string[];
  write(id: number): Promise<unknown>;
  /** Returns the ids of the stored writes. Throws if the database fails its own check. */
  check(home: Machine): Promise<readonly number[]>;
}

/** Runs a shell script in the service's container on that machine. */
export async function inTask(machine: Machine, service: string, script: string): Promise<string> {
  const container = await machine.engine("ps", "-q", "--filter", `name=${service}`);
  return machine.engine("exec", container, "sh", "-ec", script);
}

const idsIn = (text: string): readonly number[] => text.split("\n").filter(Boolean).map(Number);

/** Each write is an issue with an upload. Its row and its file are in different volumes. */
export async function gitea(world: World): Promise<Application> {
  const [service, volumes] = ["forge_gitea", ["forge_data", "forge_uploads"]];
  const admin = "gitea -c /etc/app.ini admin user";
  const token = await inTask(
    await world.homeOf(volumes[0]),
    service,
    `${admin} create --username ada --password only-a-test --email ada@example.com --admin >&2
    ${admin} generate-access-token --username ada --scopes all --raw`,
  );
  const call = async (path: string, ...flags: readonly string[]) => {
    const via = ["--insecure", "--resolve", `${SITE}:443:${world.up[0].station.address}`];
    const limits = ["--connect-timeout", "3", "--max-time", "15"];
    const login = ["-H", `Authorization: token ${token.split("\n").at(-1)}`];
    const url = `https://${SITE}/api/v1/${path}`;
    return JSON.parse(
      await world.servers.laptop.station.curl(url, ...via, ...limits, ...login, ...flags),
    );
  };
  await eventually("the site answers", WAIT_MS, () => call("user"));
  await call("user/repos", "--max-time", "120", "-d", "name=notes");
  const sql = (query: string): string => `sqlite3 -cmd '.timeout 60000' /data/gitea.db "${query}"`;
  return {
    service,
    volumes,
    async write(id) {
      const { number } = await call("repos/ada/notes/issues", "-d", `title=${id}`);
      const file = `attachment=${id};filename=${id}.txt`;
      return call(`repos/ada/notes/issues/${number}/assets`, "-F", file);
    },
    async check(home) {
      assert.equal(await inTask(home, service, sql("PRAGMA integrity_check")), "ok");
      const path = "'/uploads/' || substr(uuid, 1, 1) || '/' || substr(uuid, 2, 1) || '/' || uuid";
      // A row without its file fails here.
      const read = `${sql(`SELECT name, ${path} FROM attachment`)} >/tmp/rows
        while IFS='|' read -r name file; do
          read -r id <"$file" || :; [ "$id.txt" = "$name" ] || { echo "$name has: $id" >&2; exit 1; }
          echo "$id"
        done </tmp/rows`;
      return idsIn(await inTask(home, service, read));
    },
  };
}

export async function mariadb(world: World): Promise<Application> {
  const root = await debianRoot(MARIADB);
  const ask = (from: Station, { station }: Machine, sql: string): Promise<string> => {
    const client = ["mariadb", "--no-defaults", "--connect-timeout=3", "-h", station.address];
    return from.runOk("timeout", "15", "chroot", root, ...client, "-u", "app", "-Ne", sql, "app");
  };
  const { station: laptop } = world.servers.laptop;
  return {
    service: "forge_db",
    volumes: ["forge_db"],
    write: (id) => ask(laptop, world.up[0], `INSERT INTO writes VALUES (${id})`),
    async check(home) {
      assert.match(await ask(laptop, home, "CHECK TABLE writes EXTENDED"), /\tstatus\tOK$/);
      return idsIn(await ask(laptop, home, "SELECT id FROM writes"));
    },
  };
}

interface Write {
  readonly id: number;
  readonly sentMs: number;
  readonly confirmedMs: number;
}

export class Writer {
  readonly application: Application;
  confirmed: Write[] = [];
  /** The longest wait for an answer, of whatever kind. */
  longestStallMs = 0;
  #error: unknown;
  #lastId = 0;
  #isOn = false;
  #loop: Promise<void> = Promise.resolve();

  constructor(application: Application) {
    this.application = application;
  }

  start(): void {
    this.#isOn = true;
    this.#loop = (async () => {
      for (; this.#isOn; await pause(PAUSE_MS)) {
        const [id, sentMs] = [++this.#lastId, Date.now()];
        await this.application.write(id).then(
          () => this.confirmed.push({ id, sentMs, confirmedMs: Date.now() }),
          (error) => {
            this.#error = error;
          },
        );
        this.longestStallMs = Math.max(this.longestStallMs, Date.now() - sentMs);
      }
    })();
  }

  stop(): Promise<void> {
    this.#isOn = false;
    return this.#loop;
  }

  /** Resolves with the first write that was sent after that time, and confirmed. */
  writesAfter(sinceMs: number, timeoutMs = WAIT_MS): Promise<Write> {
    return eventually(`${this.application.service} takes writes`, timeoutMs, () => {
      const write = this.confirmed.find(({ sentMs }) => sentMs > sinceMs);
      if (write === undefined) throw this.#error;
      return write;
    });
  }

  /** Returns the confirmed writes that are not stored, and forgets them. */
  async takeLost(home: Machine): Promise<readonly Write[]> {
    const known = [...this.confirmed];
    const stored = new Set(
      await eventually("a check", WAIT_MS / 3, () => this.application.check(home)),
    );
    const lost = known.filter(({ id }) => !stored.has(id));
    this.confirmed = this.confirmed.filter((write) => !lost.includes(write));
    return lost;
  }
}
