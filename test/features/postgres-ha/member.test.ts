/** member.sh in a folder of its own, with stand-ins for the programs that it calls. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";

const SCRIPT = new URL("../../../deploy/stacks/postgres-ha/member.sh", import.meta.url);
const KEYS = "service/postgres";
const DATA = { "data/postgres/global/pg_control": "control" };
const PROGRAMS = {
  etcdctl: 'key=.$last; if [ "$5" = del ]; then rm "$key"; elif [ -e "$key" ]; then cat "$key"; fi',
  curl: '[ -e "empty/$last" ]',
  pg_isready: '[ -e "up/$last" ]',
  python3: "echo 10.0.1.5",
  // That file ends the script's background job.
  "supervisor.py": 'cat "$1"/*.yml; touch dev/shm/joined',
};

function memberWith(files: Readonly<Record<string, string>>, variables = {}) {
  const root = mkdtempSync(join(tmpdir(), "skep-member-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const write = (path: string, text = ""): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode: 0o755 });
  };
  const script = readFileSync(SCRIPT, "utf8");
  write("member", script.replace(/\/(dev\/shm|data|etc|run)\b/g, `${root}$&`));
  write("data/lost+found");
  write("dev/shm/address");
  write("etc/patroni.yml", "bootstrap: {}\n");
  for (const name of ["admin", "app", "replication"]) write(`run/secrets/${name}_password`, "x");
  for (const [name, text] of Object.entries(PROGRAMS))
    write(`bin/${name}`, `#!/bin/bash\nfor last; do :; done\n${text}`);
  for (const [path, text] of Object.entries(files)) write(path, text);
  const env = { PATH: `${root}/bin:/usr/bin:/bin`, HOSTNAME: "db3", TMPDIR: root };
  const options = { cwd: root, env: { ...env, ...variables }, encoding: "utf8", timeout: 60_000 };
  const run = (command: string) => spawnSync("bash", ["member", command], options);
  return { run, write, list: (path: string) => readdirSync(join(root, path)) };
}

test("a member removes the entries of earlier members that had its address", () => {
  const member = memberWith({
    ...DATA,
    [`${KEYS}/members/db1`]: '{"api_url":"http://10.0.1.55:8008/patroni"}',
    [`${KEYS}/members/db2`]: '{"api_url":"http://10.0.1.5:8008/patroni"}',
    [`${KEYS}/failsafe`]: '{"db2":"http://10.0.1.5:8008/patroni"}',
  });
  expect(member.run("db").status).toBe(0);
  expect([member.list(KEYS), member.list(`${KEYS}/members`)]).toEqual([["members"], ["db1"]]);
});

test("an empty member can create a database only if it has seen all three empty", () => {
  const joins = memberWith({ [`${KEYS}/initialize`]: "1" });
  expect(joins.run("db").stdout).toMatch(/bootstrap: null\n$/);
  const founds = memberWith({ "empty/db1:8009": "", "empty/db2:8009": "", "empty/db3:8009": "" });
  expect(founds.run("db").stdout).toMatch(/creating a new database\nbootstrap: {}\n$/);
});

test.each([
  ["empty", ""],
  ["only zeros", "\0".repeat(8192)],
])("a member sets a copy aside whose pg_control is %s", (_what, control) => {
  const files = { "data/postgres/global/pg_control": control, [`${KEYS}/initialize`]: "1" };
  const member = memberWith(files);
  expect(member.run("db").stdout).toMatch(/bootstrap: null\n$/);
  expect(member.list("data")).toEqual(["lost+found", "unfinished"]);
});

test("a copy that breaks off leaves the member empty", () => {
  const copies = (code: number) => {
    const member = memberWith({ "bin/pg_basebackup": `#!/bin/bash\nmkdir "$2"; exit ${code}` });
    member.run("copy");
    return member.list("data").includes("postgres");
  };
  expect([copies(1), copies(0)]).toEqual([false, true]);
});

test("with an archive, only the first member restores or creates the database", () => {
  const files = {
    ...{ "empty/db1:8009": "", "empty/db2:8009": "", "empty/db3:8009": "" },
    "bin/archive": "#!/bin/bash\nmkdir -p data/postgres/global; echo restored | tee $_/pg_control",
  };
  const said = (HOSTNAME: string) =>
    memberWith(files, { HOSTNAME, PGBACKREST_STANZA: "pg" })
      .run("db")
      .stdout.match(/restored|creating|bootstrap: null/g);
  expect([said("db1"), said("db2")]).toEqual([["restored"], ["bootstrap: null"]]);
});

test("after etcd's loss, a member is promoted only by an election among all", () => {
  const member = memberWith({ ...DATA, "up/db3": "", "empty/db1:8009": "" });
  const tries = () => [member.run("may-promote").status, member.run("may-promote").status];
  member.run("db");
  expect(tries()).toEqual([1, 1]);
  member.write("up/db2");
  expect(tries()).toEqual([1, 0]);
});

test("after etcd's loss, a member that was empty waits for the others too", () => {
  const member = memberWith({ [`${KEYS}/initialize`]: "1", "up/db1": "", "up/db3": "" });
  member.run("db");
  expect(member.run("may-promote").status).toBe(1);
});

test("after etcd's loss, a member that starts late becomes a candidate", () => {
  const member = memberWith({ "dev/shm/uncompared": "", [`${KEYS}/failsafe`]: '{"db1":""}' });
  expect([member.run("health").status, member.list(KEYS)]).toEqual([1, []]);
  for (const key of ["sync", "failsafe"]) member.write(`${KEYS}/${key}`, "{}");
  member.run("health");
  expect(member.list(KEYS)).toEqual(["failsafe", "sync"]);
});

test("after etcd's loss, a member that only holds the leader's key is not healthy", () => {
  const curl = "#!/bin/bash\n[[ $* = *quorum* ]]";
  const member = memberWith({ "dev/shm/uncompared": "", "bin/curl": curl });
  const runs = ["health", "may-promote", "may-promote"];
  expect(runs.map((command) => member.run(command).status)).toEqual([1, 1, 1]);
  member.write(`${KEYS}/sync`, "{}");
  expect(member.run("health").status).toBe(0);
});

test("a member is promoted at once while etcd knows who has all commits", () => {
  const usual = memberWith({ ...DATA, [`${KEYS}/sync`]: "{}" });
  const later = memberWith(DATA);
  for (const member of [usual, later]) member.run("db");
  later.write(`${KEYS}/sync`, "{}");
  expect([usual, later].map((member) => member.run("may-promote").status)).toEqual([0, 0]);
});
