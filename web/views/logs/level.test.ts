import { expect, test } from "vitest";
import { compilePattern } from "../../../shared/features/logs/pattern.ts";
import { levelOf, levelPattern } from "./level.ts";

test.each([
  ['{"time":1,"level":"warn","msg":"slow"}', "warning"],
  ['{"level":50,"msg":"pino"}', "error"],
  ['{"severity":"NOTICE","message":"Google Cloud"}', "info"],
  ['{"msg":"ECS","log.level":"debug"}', "debug"],
  ['time="2026-12-24T03:12:00Z" level=info msg="logfmt"', "info"],
  ["E1224 03:12:00.000000       1 main.go:1] klog", "error"],
  ["<4>kernel: syslog", "warning"],
  ["2026/12/24 03:12:00 [error] 31#31: *1 nginx", "error"],
  ["2026-12-24 03:12:00,123 - app - WARNING - python", "warning"],
  ["2026-12-24 03:12:00.123 UTC [1] LOG:  postgres", undefined],
  ["2026-12-24 03:12:00.123 UTC [1] FATAL:  postgres", "error"],
  ["[2026-12-24 03:12:00 +0000] [7] [INFO] gunicorn", "info"],
  ["Error: Cannot find module 'x'", "error"],
  ["warn: something", "warning"],
  ["GET /error 200", undefined],
  ["no error was found", undefined],
  ["INFORMATION_SCHEMA is read", undefined],
  ["", undefined],
])("%s: %s", (line, level) => {
  expect(levelOf(line)).toBe(level);
});

test.each([
  "FATAL no disk",
  '{"level":50,"msg":"no"}',
  "level=crit",
  "E1224 03:12:00.000000 no",
  "<3>no",
])("the nodes' search for errors finds %s", (line) => {
  const search = { grep: levelPattern("error"), isFixed: false, ignoresCase: true };
  const { matches } = compilePattern(search, "grep");
  expect([levelOf(line), matches(line), matches('{"level":30}')]).toEqual(["error", true, false]);
});
