import { expect, test } from "vitest";
import { CHECK_LABEL } from "./check-labels.ts";

const read = (text: string): unknown => CHECK_LABEL.parse(CHECK_LABEL.respell?.(text) as string);

test.each([
  ["8008/primary", { Port: 8008, Path: "/primary" }],
  ["8008/replica?lag=1MB", { Port: 8008, Path: "/replica?lag=1MB" }],
  [":8008", { Port: 8008, Path: "/" }],
  ["http://localhost:8008/primary", { Port: 8008, Path: "/primary" }],
  ["cmd: test -e /a || exit 1", { Cmd: ["/bin/sh", "-c", "test -e /a || exit 1"] }],
  ['["/app","is ready"]', { Cmd: ["/app", "is ready"] }],
])("reads %s", (text, check) => {
  expect(read(text)).toEqual(check);
});

test.each([
  ...["", "/ready", "0/", "65536/", "80/a b", "80/a\r\nHost: x", "http://other:80/", "pg_isready"],
  ...["cmd:", "cmd:a\0", "[]", '[""]', '["a",1]', '["a\\u0000"]', '{"0":"a"}', "null"],
])("refuses %j", (text) => {
  expect(read(text)).toBeUndefined();
});
