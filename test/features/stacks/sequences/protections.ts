/** A password, an allow list and a port's address end only on purpose. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import type { Host } from "../../../lib/hosts.ts";
import { eventually } from "../../../lib/wait.ts";
import { ok, refused, type Sequences, SOON_MS, type Stage } from "../../volumes/sequences/stage.ts";

/** Answers `/` and `/admin/` with the word. */
function serving(word: string, more: object = {}, labels: object = {}, port = 80): object {
  const fill = `mkdir -p /tmp/admin; echo ${word} | tee /tmp/index.html > /tmp/admin/index.html`;
  return {
    image: BUSYBOX_IMAGE,
    init: true,
    command: ["sh", "-c", `${fill}; httpd -f -p ${port} -h /tmp`],
    deploy: { labels, update_config: { monitor: "1s" } },
    ...more,
  };
}

function stackDeploy({ manager }: Stage, folder: string, stack: string) {
  const flags = [
    "--detach",
    "--prune",
    "--resolve-image=never",
    "-c",
    join(folder, "compose.yaml"),
  ];
  return manager.docker("stack", "deploy", ...flags, stack);
}

/** Returns `000` if nothing answers. */
async function statusOf(from: Pick<Host, "run">, ...target: readonly string[]): Promise<string> {
  const flags = ["-sk", "--noproxy", "*", "--max-time", "2", "-o/dev/null", "-w%{http_code}"];
  return (await from.run("curl", ...flags, ...target)).stdout;
}

function visit({ hosts, manager }: Stage, place: string): Promise<string> {
  const via = `${place.split("/")[0]}:443:${manager.address}`;
  return statusOf(hosts.client, "--resolve", via, `https://${place}`);
}

async function answers(stage: Stage, place: string, status: string): Promise<void> {
  await eventually(`${place} answers ${status}`, SOON_MS, async () => {
    assert.equal(await visit(stage, place), status);
    return true;
  });
}

/** Fails if a stranger gets a page of that place while the steps run. */
async function staysClosed(stage: Stage, place: string, steps: () => Promise<void>): Promise<void> {
  const seen = new Set<string>();
  let isOver = false;
  const stranger = (async () => {
    while (!isOver) seen.add(await visit(stage, place));
  })();
  try {
    await steps();
  } finally {
    isOver = true;
    await stranger;
  }
  assert.ok(seen.size > 0 && !seen.has("200"), `a stranger got ${[...seen]}`);
}

const fromOutside = ({ hosts, manager }: Stage, port: number): Promise<string> =>
  statusOf(hosts.client, `http://${manager.address}:${port}/`);

async function expectLocal(stage: Stage, port: number): Promise<void> {
  await eventually(`port ${port} answers on loopback`, SOON_MS, async () => {
    return (await statusOf(stage.manager, `http://127.0.0.1:${port}/`)) === "200";
  });
  assert.equal(await fromOutside(stage, port), "000");
}

async function expectOpen(stage: Stage, port: number): Promise<void> {
  await eventually(`port ${port} is open`, SOON_MS, async () => {
    return (await fromOutside(stage, port)) === "200";
  });
}

async function boundPort(stage: Stage): Promise<void> {
  const file = (name: string, port: string): string =>
    stage.project("bound", { services: { [name]: serving("db", { ports: [port] }) } });
  await ok(stage.skepIn(file("db", "127.0.0.1:8301:80"), "up"));
  await expectLocal(stage, 8301);
  await ok(stackDeploy(stage, file("db", "127.0.0.1:8301:80"), "bound"));
  await expectLocal(stage, 8301);
  await ok(stackDeploy(stage, file("db", "127.0.0.1:8302:80"), "bound"));
  await expectLocal(stage, 8302);
  await ok(stackDeploy(stage, file("pg", "127.0.0.1:8302:80"), "bound"));
  await stage.container("bound_pg");
  await expectLocal(stage, 8302);
  assert.match(await refused(stage.skepIn(file("pg", "8302:80"), "up")), /as 0\.0\.0\.0:8302:80/);
  await ok(stage.skepIn(file("pg", "0.0.0.0:8302:80"), "up"));
  await expectOpen(stage, 8302);
  await ok(stage.skep("service", "update", "-d", "--publish-add", "127.0.0.1:8302:80", "bound_pg"));
  assert.match(await ok(stage.skep("service", "rollback", "-d", "bound_pg")), /keeps its present/);
  await expectLocal(stage, 8302);
  await ok(stage.skep("service", "update", "-d", "--label-rm", "skep.publish.bind", "bound_pg"));
  await expectOpen(stage, 8302);
}

async function databasePort(stage: Stage): Promise<void> {
  const file = (port: string): string =>
    stage.project("cache", { services: { redis: serving("redis", { ports: [port] }, {}, 6379) } });
  await ok(stackDeploy(stage, file("127.0.0.1:6379:6379"), "cache"));
  await eventually("the status names the private port", SOON_MS, async () => {
    const status = (await stage.skep("status")).stdout.replace(/\s+/g, " ");
    return /only to private addresses.*0\.0\.0\.0:6379:6379/.test(status);
  });
  await expectLocal(stage, 6379);
  await ok(stage.skepIn(file("127.0.0.1:6379:6379"), "up"));
  await expectLocal(stage, 6379);
  await ok(stage.skepIn(file("0.0.0.0:6379:6379"), "up"));
  await expectOpen(stage, 6379);
  assert.equal(await stage.exec("cache_redis", `wget -qO- ${stage.manager.address}:6379`), "redis");
  await ok(stage.skepIn(file("6379:6379"), "up"));
  await eventually(
    "the port closes",
    SOON_MS,
    async () => (await fromOutside(stage, 6379)) === "000",
  );
}

async function password(stage: Stage): Promise<void> {
  const file = (word: string, labels = {}): string =>
    stage.project("locked", {
      services: { web: serving(word, {}, { "skep.http": "locked.test:80", ...labels }) },
    });
  const users = join(file("v1"), "users");
  writeFileSync(users, "ada:sesame");
  await ok(stage.skep("secret", "create", "locked-users", users));
  await ok(stage.skepIn(file("v1"), "up"));
  await answers(stage, "locked.test/", "200");
  const add = ["--label-add", "skep.http.auth=secret:locked-users"];
  await ok(stage.skep("service", "update", "-d", ...add, "locked_web"));
  await answers(stage, "locked.test/", "401");
  await staysClosed(stage, "locked.test/", async () => {
    const ways = /skep\.http\.auth=secret:locked-users.*skep\.http\.auth=off/;
    assert.match(await refused(stage.skepIn(file("v2"), "up")), ways);
    assert.match(await refused(stackDeploy(stage, file("v2"), "locked")), ways);
    await ok(stage.manager.docker("service", "rollback", "-d", "locked_web"));
    await ok(stage.skepIn(file("v2", { "skep.http.auth": "secret:locked-users" }), "up"));
    await ok(stage.skep("stack", "rollback", "--to", "1", "locked"));
    assert.equal(await stage.exec("locked_web", "cat /tmp/index.html"), "v1");
    await ok(stage.skepIn(file("v2"), "down", "--yes"));
    assert.match(await refused(stage.skepIn(file("v2"), "up")), /without its password/);
  });
  await ok(stage.skepIn(file("v2", { "skep.http.auth": "off" }), "up"));
  await answers(stage, "locked.test/", "200");
}

async function protectedPath(stage: Stage): Promise<void> {
  const web = serving("web", {}, { "skep.http": "path.test:80" });
  const rules = { "skep.http": "path.test:80/admin", "skep.http.allow": "192.0.2.0/24" };
  const file = (services: object): string => stage.project("path", { services });
  const whole = { web, admin: serving("admin", {}, rules) };
  await ok(stage.skepIn(file(whole), "up"));
  await answers(stage, "path.test/", "200");
  await staysClosed(stage, "path.test/admin/", async () => {
    await ok(stage.skep("stop", "path_admin"));
    await ok(stage.manager.docker("service", "rm", "path_admin"));
    assert.match(await ok(stage.skep("http", "claim", "ls")), /path\.test\/admin +path_admin/);
    await ok(stage.skepIn(file(whole), "down", "--yes"));
    await ok(stackDeploy(stage, file({ web }), "path"));
    await answers(stage, "path.test/", "200");
    await stage.upgrade(stage.manager);
    await answers(stage, "path.test/admin/", "403");
    await answers(stage, "path.test//admin/", "400");
  });
  await ok(stage.skep("http", "claim", "rm", "path.test/admin"));
  await answers(stage, "path.test/admin/", "200");
}

export const PROTECTIONS: Sequences = {
  "bound-port": { title: "a port keeps its address through every client", play: boundPort },
  "database-port": { title: "a database's port opens only with an address", play: databasePort },
  password: { title: "no deploy, rollback or down removes a password", play: password },
  "protected-path": { title: "a path stays closed without its service", play: protectedPath },
};
