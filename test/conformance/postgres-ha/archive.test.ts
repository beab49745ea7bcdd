/** The archive's Python programs, with a stand-in for pgbackrest that lists given files. */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { findCommand, skipBecause } from "../../lib/machine.ts";
import { tempFolder } from "../../lib/temp-folder.ts";

const STACK = fileURLToPath(new URL("../../../deploy/stacks/postgres-ha", import.meta.url));
const PGBACKREST = '#!/bin/sh\nfor last; do :; done\ncat "$HOME/$(echo "$last" | tr / _)"';
const WAL = "archive_pg_17-1";
const hex = (value: number): string => value.toString(16).toUpperCase().padStart(8, "0");

/** `2:256` is the segment 256 of the timeline 2. */
function segment(short: string): string {
  const [timeline, number] = short.split(":").map(Number);
  return hex(timeline) + hex(number >> 8) + hex(number % 256);
}

/** One backup begins in the first segment, and ends at the time 100. Each segment takes 100 s. */
function python(code: string, segments: string, history = {}): string {
  const HOME = tempFolder();
  const write = (name: string, text: string) =>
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
  for (const [at, name] of names.entries()) {
    const file = { [`${name}-${"a".repeat(40)}.zst`]: { time: 115 + 100 * at } };
    folders[name.slice(0, 16)] = { ...folders[name.slice(0, 16)], ...file };
  }
  for (const [name, files] of Object.entries(folders))
    write(`${WAL}_${name}`, JSON.stringify(files));
  for (const [name, text] of Object.entries(history)) write(`${WAL}_${name}`, text);
  const top = Object.keys({ ...folders, ...history }).map((name) => [name, {}]);
  write(WAL, JSON.stringify(Object.fromEntries(top)));
  const PATH = `${HOME}:${process.env["PATH"]}`;
  const env = { HOME, PATH, PGBACKREST_STANZA: "pg2" };
  const program = `from archive_check import *\narchive = Archive("pg")\n${code}`;
  const options = { cwd: STACK, env, encoding: "utf8" };
  const { stdout, stderr } = spawnSync(findCommand("python3"), ["-Bc", program], options);
  return (stdout + stderr).trim();
}

const FORK_IN_5 = { "00000002.history": "1\t0/5000100\tno recovery target specified\n" };

describe.skipIf(skipBecause(findCommand("python3") ? undefined : "python3 is not installed"))(
  "an archive",
  () => {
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
      const code = "last, _, missing = archive.reach(archive.backups[0]); print(last, missing)";
      expect(python(code, segments, history)).toBe(`${segment(last)} ${missing}`);
    });

    test("lists the times up to its gap", () => {
      expect(python("print(archive.describe())", "1:4 1:5 1:7")).toMatch(
        /\n {2}from 1970-01-01 00:01:41\+00 to 1970-01-01 00:03:20\+00$/,
      );
    });

    test.each([
      ["pg", "2026-03-02 10:15:04+01", /^pg 2026-03-02 09:15:04\+00:00$/],
      ["pg", "2026-03-02 10:15:04 UTC", /^pg 2026-03-02 10:15:04\+00:00$/],
      ["pg", "latest", /^pg latest$/],
      ["pg", "2026-03-02 10:15:04", /expected latest, or a time with its offset/],
      ["", "latest", /RESTORE_FROM is ''/],
      ["pg2", "latest", /A restore goes into a new one/],
    ])("is restored from '%s' to '%s'", (source, target, said) => {
      const code = `print(restore_line(*parse_restore("${source}", "${target}")))`;
      expect(python(code, "1:4")).toMatch(said);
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
  },
);
