import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { hasUncheckedPipe, withPipefail } from "./pipefail.ts";

const run = ([program, ...args]: readonly string[]) =>
  spawnSync(program, args, { encoding: "utf8" });

test.each([
  [["/bin/sh", "-c", "(exit 7) | cat"], 7, ""],
  [["sh", "-ec", 'echo "$1" | cat', "name", "it's"], 0, "it's\n"],
  [["bash", "-e", "-c", "(exit 7) | cat; echo later"], 7, ""],
])("%j fails if a part of its pipeline does", (command, status, stdout) => {
  const { argv, probe } = withPipefail(command);
  expect(run(argv)).toMatchObject({ status, stdout });
  expect(run(probe).status).toBe(0);
});

test.each([[["/bin/sh", "-c", "a || b"]], [["psql", "-c", "select 1 | 2"]], [["sh", "a|b"]]])(
  "%j stays as it is",
  (argv) => {
    expect(withPipefail(argv)).toEqual({ argv });
  },
);

test.each([
  [["/bin/sh", "-c", "su postgres -c 'pg_dump | gzip > /d/x'"], true],
  [["gosu", "postgres", "sh", "-c", "pg_dump | gzip"], true],
  [["/bin/sh", "-c", "bash -c 'set -o pipefail; a | b'"], false],
  [["/bin/sh", "-c", "su postgres -c 'pg_dump' | gzip"], false],
  [["/bin/sh", "-c", "grep -c 'a|b' file"], false],
])("tells whether %j has a pipeline in another shell", (argv, expected) => {
  expect(hasUncheckedPipe(argv)).toBe(expected);
});
