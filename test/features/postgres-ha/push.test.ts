/** `archive push` and `archive fetch`, with stand-ins for the programs that they call. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../lib/temp-folder.ts";

const SCRIPT = new URL("../../../deploy/stacks/postgres-ha/archive.sh", import.meta.url);

/** The queue's limit is two segments. */
function memberWith({ waiting = 1, freeMb = 1000, exitCode = 0, files = {} }) {
  const root = tempFolder();
  const queue = Array.from({ length: waiting }, (_, at) => [
    `data/postgres/pg_wal/archive_status/${at}.ready`,
    "",
  ]);
  const all = {
    archive: readFileSync(SCRIPT, "utf8").replace(/\/(dev\/shm|data)\//g, `${root}$&`),
    "dev/shm/address": "",
    "data/postgres/postmaster.pid": "ready",
    "bin/df": `#!/bin/sh\necho ${freeMb}`,
    "bin/pgbackrest": `#!/bin/sh\necho "$2" >>uploaded; exit ${exitCode}`,
    ...Object.fromEntries(queue),
    ...files,
  };
  for (const [path, text] of Object.entries(all)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode: 0o755 });
  }
  const PATH = `${root}/bin:/usr/bin:/bin`;
  const options = { cwd: root, env: { PATH, PGBACKREST_STANZA: "pg", ARCHIVE_QUEUE_MB: "32" } };
  const run = (...words: readonly string[]) =>
    spawnSync("bash", ["archive", ...words], { ...options, stdio: "ignore" }).status;
  const hasUploaded = () => existsSync(join(root, "uploaded"));
  const uploads = () => readFileSync(join(root, "uploaded"), "utf8").trim().split("\n");
  const write = (path: string, text: string) => writeFileSync(join(root, path), text);
  return { run, hasUploaded, uploads, write };
}

const FAILED_LONG_AGO = { "dev/shm/upload-failures": "1\n" };

test.each([
  ["uploads a long queue to a repository that works", { waiting: 9 }, [0, 0], true],
  ["keeps a short queue for a repository that fails", { waiting: 2, exitCode: 49 }, [1, 1], true],
  ["keeps a long queue after one failure", { waiting: 3, exitCode: 49 }, [1, 1], true],
  [
    "drops from a long queue after a minute of failures",
    { waiting: 3, exitCode: 49, files: FAILED_LONG_AGO },
    [1, 0],
    true,
  ],
  [
    "drops from a queue that is larger than the free space",
    { waiting: 2, freeMb: 20 },
    [0, 0],
    false,
  ],
])("a primary %s", (_what, state, codes, hasUploaded) => {
  const member = memberWith(state);
  expect([member.run("push", "pg_wal/1"), member.run("push", "pg_wal/1")]).toEqual(codes);
  expect(member.hasUploaded()).toBe(hasUploaded);
});

test("a full queue keeps a timeline's history, which goes up once, before the next file", () => {
  const member = memberWith({ waiting: 2, freeMb: 20, files: { "pg_wal/2.history": "" } });
  expect([member.run("push", "pg_wal/2.history"), member.run("push", "pg_wal/1")]).toEqual([0, 0]);
  member.write("bin/df", "#!/bin/sh\necho 1000");
  expect([member.run("push", "pg_wal/2"), member.run("push", "pg_wal/3")]).toEqual([0, 0]);
  expect(member.uploads()).toEqual(["pg_wal/2.history", "pg_wal/2", "pg_wal/3"]);
});

test("no file goes up before its timeline's history", () => {
  const member = memberWith({ exitCode: 49, files: { "pg_wal/2.history": "" } });
  const codes = ["2.history", "1", "1"].map((name) => member.run("push", `pg_wal/${name}`));
  expect(codes).toEqual([0, 1, 1]);
  expect(member.uploads()).toEqual(["pg_wal/2.history", "pg_wal/2.history"]);
});

test.each([
  ["releases a file that the primary has archived", "t", 0],
  ["keeps any other file", "f", 1],
])("a standby %s", (_what, answer, code) => {
  const files = {
    "data/postgres/standby.signal": "",
    "data/postgres/postmaster.pid": "stopping",
    "bin/member": `#!/bin/sh\necho ${answer}`,
    // It was the primary during an outage.
    "dev/shm/upload-failures": "1\n100\n",
  };
  const member = memberWith({ waiting: 3, files });
  expect([member.run("push", "pg_wal/1"), member.hasUploaded()]).toEqual([code, false]);
});

test("an upload that hangs at SIGTERM does not keep a member from stopping", () => {
  const files = {
    "data/postgres/postmaster.pid": "stopping",
    "bin/pgbackrest": "#!/bin/sh\ntrap '' TERM; exec /bin/sleep 600",
    "bin/sleep": "#!/bin/sh\nexec /bin/sleep 0.2",
  };
  expect(memberWith({ files }).run("push", "pg_wal/1")).toBe(1);
});

test("a restore whose files fail to arrive tries three times, and starts no server", () => {
  const files = {
    "bin/curl": "#!/bin/sh\necho pg latest",
    "bin/sleep": "#!/bin/sh",
    "bin/postgres": "#!/bin/sh\necho server >>uploaded",
  };
  const member = memberWith({ exitCode: 39, files });
  expect(member.run("restore-if-asked")).toBe(39);
  expect(member.uploads()).toEqual(["restore", "restore", "restore"]);
});

test("a recovery does not take a failing repository for the archive's end", () => {
  const fetch = (exitCode: number) =>
    memberWith({ exitCode, files: { "bin/sleep": "#!/bin/sh" } }).run("fetch", "pg", "1", "to");
  expect([0, 1, 49].map(fetch)).toEqual([0, 1, 255]);
});
