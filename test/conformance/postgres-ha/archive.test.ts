/** The archive's Python programs, with stand-ins for pgbackrest and pg_waldump. */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { findCommand, lacksProgram } from "../../lib/machine.ts";
import { tempFolder } from "../../lib/temp-folder.ts";

const STACK = fileURLToPath(new URL("../../../deploy/stacks/postgres-ha", import.meta.url));
const PGBACKREST = '#!/bin/sh\nfor last; do :; done\ncat "$HOME/$(echo "$last" | tr / _)"';
/** 16 MiB of zeros in zstd's format: a header, and 128 blocks that repeat one byte. */
const PACKED = Buffer.from(`28b52ffd0038${"02001000".repeat(127)}03001000`, "hex");
const WAL = "archive_pg_17-1";
const hex = (value: number): string => value.toString(16).toUpperCase().padStart(8, "0");

/** `2:256` is the segment 256 of the timeline 2. */
function segment(short: string): string {
  const [timeline, number] = short.split(":").map(Number);
  return hex(timeline) + hex(number >> 8) + hex(number % 256);
}

/** One backup begins in the first segment, and ends at the time 100. All uploads are late. */
function python(code: string, segments: string, history = {}, commits = {}): string {
  const HOME = tempFolder();
  const write = (name: string, text: string | Buffer) =>
    writeFileSync(join(HOME, name), text, { mode: 0o755 });
  const names = segments.split(" ").map(segment);
  const backup = {
    type: "full",
    timestamp: { start: 90, stop: 100 },
    archive: { start: names[0] },
  };
  const info = { repo: [{ status: { code: 0 } }], db: [{ "system-id": 7 }], backup: [backup] };
  write("pgbackrest", PGBACKREST);
  write("--output=json", JSON.stringify([{ ...info, archive: [{ id: "17-1" }] }]));
  const folders = {};
  for (const name of names) {
    const [folder, file] = [name.slice(0, 16), `${name}-${"a".repeat(40)}.zst`];
    folders[folder] = { ...folders[folder], [file]: { time: 9_000 } };
    write(`${WAL}_${folder}_${file}`, PACKED);
  }
  write("pg_waldump", '#!/bin/sh\ncat "$HOME/$2"');
  for (const [short, time] of Object.entries(commits))
    write(segment(short), `rmgr: Transaction, desc: COMMIT 1970-01-01 ${time} UTC\n`);
  for (const [name, files] of Object.entries(folders))
    write(`${WAL}_${name}`, JSON.stringify(files));
  for (const [name, text] of Object.entries(history)) write(`${WAL}_${name}`, text);
  const top = Object.keys({ ...folders, ...history }).map((name) => [name, {}]);
  write(WAL, JSON.stringify(Object.fromEntries(top)));
  const PATH = `${HOME}:${process.env["PATH"]}`;
  const env = { HOME, PATH, PGBACKREST_STANZA: "pg2", SERVICE_ID: "abc" };
  const program = `from archive_check import *\narchive = Archive("pg")\n${code}`;
  const options = { cwd: STACK, env, encoding: "utf8" };
  const { stdout, stderr } = spawnSync(findCommand("python3"), ["-Bc", program], options);
  return (stdout + stderr).trim();
}

const FORK_IN_5 = { "00000002.history": "1\t0/5000100\tno recovery target specified\n" };

describe.skipIf(lacksProgram("python3"))("an archive", () => {
  test.each([
    ["across folders", "1:255 1:256 1:257", {}, "1:257", "None"],
    ["through a failover", "1:4 2:5 2:6", FORK_IN_5, "2:6", "None"],
    ["beside a former primary's late segments", "1:4 1:5 1:6 1:7", FORK_IN_5, "1:4", "None"],
    ["up to a missing segment", "1:4 1:5 1:7", {}, "1:5", segment("1:6")],
    [
      "up to a segment that only the old timeline has",
      "1:4 1:5 2:6",
      FORK_IN_5,
      "1:4",
      segment("2:5"),
    ],
    ["up to a missing history", "1:4 2:5", {}, "1:4", "00000002.history"],
  ])("reaches %s", (_what, segments, history, last, missing) => {
    const code = "found, missing = archive.reach(archive.backups[0]); print(found[-1], missing)";
    expect(python(code, segments, history)).toBe(`${segment(last)} ${missing}`);
  });

  test.each([
    ["before its gap", { "1:5": "00:03:20.500000", "1:7": "00:09:00.500000" }, "00:03:20"],
    ["in an earlier segment", { "1:4": "00:02:00.500000" }, "00:02:00"],
    ["at a whole second", { "1:5": "00:03:20.000000" }, "00:03:19"],
  ])("lists the times before its last commit, %s", (_what, commits, end) => {
    expect(python("print(archive.describe())", "1:4 1:5 1:7", {}, commits)).toContain(
      `\n  from 1970-01-01 00:01:41+00 to 1970-01-01 ${end}+00`,
    );
  });

  test.each([
    ["pg", "2026-03-02 10:15:04+01", /^pg 2026-03-02 09:15:04\+00:00$/],
    ["pg", "2026-03-02 10:15:04 UTC", /^pg 2026-03-02 10:15:04\+00:00$/],
    ["pg", "latest", /^pg latest \(for the service abc\)$/],
    ["pg", "2026-03-02 10:15:04", /expected latest, or a time with its offset/],
    ["", "latest", /RESTORE_FROM is ''/],
    ["pg2", "latest", /A restore goes into a new one/],
  ])("is restored from '%s' to '%s'", (source, target, said) => {
    const code = `print(restore_line(*parse_restore("${source}", "${target}")))`;
    expect(python(code, "1:4")).toMatch(said);
  });

  test.each([
    [
      "on its error output",
      "echo 'HTTP request failed with 429 (Too Many Requests):' >&2; exit 39",
    ],
    ["as the status of info", "echo '[ProtocolError] HTTP request failed with 429'; exit 0"],
  ])("is read again if pgBackRest prints an answer 429 %s", (_where, answer) => {
    const script = `[ -e $HOME/asked ] && exec echo read; : >$HOME/asked; ${answer}`;
    const code = `time.sleep = lambda _: None; print(run("sh", "-c", ${JSON.stringify(script)}))`;
    expect(python(code, "1:4")).toBe("read");
  });

  test("in a bucket with a dot in its name says why it can't be read", () => {
    const said = "ERROR: [029]: bucket names with dots fail TLS verification: see RFC-2818";
    const code = `from repository import summary; print(summary("${said}"))`;
    expect(python(code, "1:4")).toContain("no bucket with a dot");
  });

  test("whose old backups stay is pruned again, and is a problem after three failures", () => {
    const code = `check = Check(None); time.time = lambda: 300; check.has_seen_commit = True
for has_failed in (True, True, True, False):
    check.note_outcome(has_failed)
    print(check.judge(archive, "7", False)[:28], check.due, sep="|", end=";")`;
    expect(python(code, "1:4")).toBe("|expire;|expire;Old backups can't be removed|expire;|;");
  });

  test("gets a backup each night, and a full one each week", () => {
    const code =
      "print([due_backup(archive.backups, hours * 3600) for hours in (0.5, 2, 144, 146)])";
    expect(python(code, "1:4")).toBe("['', 'diff', 'diff', 'full']");
  });

  test.each([
    ["has the last commit", "1:5", "7", /^''$/],
    ["has lacked a commit for over a minute", "1:6", "7", /is stale/],
    ["has the commit's segment only in an earlier timeline", "2:5", "7", /is stale/],
    ["is of another database", "1:5", "8", /belongs to another database/],
  ])("that %s is judged so", (_what, commit, systemId, fault) => {
    const code = `check = Check(None); time.time = lambda: 300
check.unarchived = [Heartbeat(time.monotonic() - 61, "${segment(commit)}")]
print(repr(check.judge(archive, "${systemId}", False)))`;
    expect(python(code, "1:4 1:5")).toMatch(fault);
  });
});
