import { expect, test } from "vitest";
import { levelOf } from "./level.ts";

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
