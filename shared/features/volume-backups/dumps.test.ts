import { expect, test } from "vitest";
import { DumpSizes, dumpsOf, withWrittenDumps } from "./dumps.ts";

test.each([
  ["pg_dumpall -U postgres -f /data/dump.sql", ["dump.sql"]],
  ["cat /missing | gzip >/data/dump.gz 2>/data/errors", ["dump.gz"]],
  ['dump > "/data/out/db-$(date +%F).sql"; date >> /data/backup.log', ["out/db-*"]],
  ["mongodump --out=/data/dump/ && cp /etc/hosts /database/x", ["dump"]],
  ['cd /data && dump > a.sql && dump -f "$PGDATA/b.sql"', ["a.sql", "b.sql"]],
  ["save /data /data/../etc /data/$NAME >/dev/null 2>&1", []],
])("finds the dumps of %s", (line, dumps) => {
  expect(dumpsOf(["/bin/sh", "-c", line], [["/data/", ""]])).toEqual(dumps);
});

test("finds a dump in a mount of a part of the volume", () => {
  expect(dumpsOf(["save", "/data/dump"], [["/data", "db"]])).toEqual(["db/dump"]);
});

test("takes the files that a script has written for dumps if their names look so", () => {
  const changed = ["named/a.gz", "base/16384", "db-wal", "log/old.gz", "all.sql", "db-2026-03.zst"];
  expect(withWrittenDumps(["named"], changed)).toEqual(["named", "all.sql", "db-*"]);
});

test("measures a file, a whole folder, and the newest match of a pattern", () => {
  const sizes = new DumpSizes(["a", "dir", "day-*", "missing"]);
  const files = {
    a: 1,
    ab: 2,
    "dir/x": 4,
    "dir/y/z": 8,
    "day-1": 16,
    "day-2/x": 32,
    "day-2/y": 64,
  };
  for (const [path, bytes] of Object.entries(files)) sizes.add({ path, bytes, changedMs: bytes });
  expect(sizes.sizes()).toEqual({ a: 1, dir: 12, "day-*": 96, missing: 0 });
});
