import { expect, test } from "vitest";
import { settingsOf } from "./labels.ts";

const settings = (suffix: string, value: string) =>
  settingsOf({ Labels: { "skep.backup": "@daily", [`skep.backup.${suffix}`]: value } });
const DEFAULT_KEEP = { last: 3, daily: 7, weekly: 4, monthly: 6 };

test.each([
  ["14", { last: 14 }],
  ["daily=7, weekly = 4", { daily: 7, weekly: 4 }],
  ["0", DEFAULT_KEEP],
  ["daily=1,daily=2", DEFAULT_KEEP],
  ["within=7", DEFAULT_KEEP],
])("keep=%s is read, or left out if it is invalid", (text, keep) => {
  expect(settings("keep", text)?.keep).toEqual(keep);
});

test.each([
  ["pg_dump > /d/dump", ["/bin/sh", "-c", "pg_dump > /d/dump"]],
  ['["redis-cli", "save"]', ["redis-cli", "save"]],
  ['[ "sync" ]', ["sync"]],
  ["[ -d /d ] && sync", ["/bin/sh", "-c", "[ -d /d ] && sync"]],
  ['[ "$A" ] && sync', ["/bin/sh", "-c", '[ "$A" ] && sync']],
  ["['sync']", undefined],
  ["[]", undefined],
  ['["sleep", 1]', undefined],
])("reads the command %s", (text, command) => {
  expect(settings("command", text)?.command).toEqual(command);
});

test("a command takes the place of the pause, unless the label asks for both", () => {
  expect(settings("keep", "1")?.pauseMs).toBe(60_000);
  expect(settings("command", "sync")?.pauseMs).toBe(0);
  const Labels = {
    "skep.backup": "manual",
    "skep.backup.command": "sync",
    "skep.backup.pause": "5s",
  };
  expect(settingsOf({ Labels })?.pauseMs).toBe(5_000);
});

test("skep.backup.restore keeps hourly snapshots by default, and at least the last two", () => {
  const restored = (Labels) =>
    settingsOf({ Labels: { "skep.backup": "@hourly", "skep.backup.restore": "2h", ...Labels } });
  expect(restored({})).toMatchObject({
    keep: { ...DEFAULT_KEEP, hourly: 24 },
    skipsUnchanged: true,
  });
  expect(restored({ "skep.backup.keep": "daily=2" }).keep).toEqual({ daily: 2, last: 2 });
  const command = { "skep.backup.command": "sync", "skep.backup.pause": "1m" };
  expect(restored(command).skipsUnchanged).toBe(false);
  expect(settings("keep", "1").skipsUnchanged).toBe(false);
});
