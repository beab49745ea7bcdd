/** import.awk, with dumps in the form that pg_dump writes. */
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const SCRIPT = new URL("../../../deploy/stacks/postgres-ha/import.awk", import.meta.url);
const comment = (text: string): string => `--\n-- ${text}\n--\n\n`;
const entry = (name: string, type: string, sql: string): string =>
  `${comment(`Name: ${name}; Type: ${type}; Schema: public; Owner: old`)}${sql}\n\n`;
const BEGIN = comment("PostgreSQL database dump");
const END = comment("PostgreSQL database dump complete");

function rewrite(input: string) {
  const options = { input, encoding: "utf8" };
  const { status, stdout, stderr } = spawnSync("awk", ["-f", fileURLToPath(SCRIPT)], options);
  return { status, stderr, sql: stdout.split("\n").filter((line) => !/^(--|$)/.test(line)) };
}

test("leaves out owners, grants and the dump's own transactions", () => {
  const entries = [
    entry("pgcrypto", "EXTENSION", "CREATE EXTENSION pgcrypto;"),
    entry("EXTENSION pgcrypto", "COMMENT", "COMMENT ON EXTENSION pgcrypto IS 'x';"),
    entry("t", "TABLE", "CREATE TABLE t ();\nALTER TABLE public.t OWNER TO old;"),
    entry("1", "BLOBS", "BEGIN;\nSELECT lo_open(1, 2);\nCOMMIT;"),
    entry("TABLE t", "ACL", "GRANT SELECT ON t TO reader;"),
  ];
  expect(rewrite(BEGIN + entries.join("") + END)).toMatchObject({
    status: 0,
    sql: [
      ...["RESET ROLE;", "CREATE EXTENSION pgcrypto;", 'SET ROLE :"user";'],
      ...["CREATE TABLE t ();", "SELECT lo_open(1, 2);"],
    ],
  });
});

test.each([
  ["rows", "TABLE DATA", ["COPY t (a) FROM stdin;", "ALTER TABLE t OWNER TO x;", "COMMIT;", "\\."]],
  ["inserted text", "TABLE DATA", ["INSERT INTO t VALUES ('", "ALTER TABLE t OWNER TO x;", "');"]],
  ["a function's body", "FUNCTION", ["AS $$", "ALTER TABLE t OWNER TO x;", "COMMIT;", "$$;"]],
])("keeps %s as they are", (_what, type, sql) => {
  expect(rewrite(BEGIN + entry("t", type, sql.join("\n")) + END)).toMatchObject({ status: 0, sql });
});

test.each([
  ["no input", "", /is no dump/],
  ["other SQL", "DROP TABLE t;\n".repeat(9), /is no dump/],
  ["pg_dumpall", comment("PostgreSQL database cluster dump") + BEGIN + END, /pg_dumpall/],
  ["--create", BEGIN + entry("x", "DATABASE", "CREATE DATABASE x;") + END, /without --create/],
  ["a dump without its end", BEGIN, /ends early/],
])("refuses %s", (_what, input, message) => {
  expect(rewrite(input)).toEqual({ status: 1, stderr: expect.stringMatching(message), sql: [] });
});
