import { readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { sleep } from "../../../../shared/node/sleep.ts";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { tempFolder } from "../../../../test/lib/temp-folder.ts";
import { probeDisks } from "./probe-loop.ts";
import { resultOfError, writeSynced } from "./write-driver.ts";

const works = async () => {};
const hangs = () => new Promise<void>(() => {});
const failsWith = (code: string) => () => Promise.reject(Object.assign(new Error(code), { code }));

function start(ports = {}) {
  const clock = new HandClock();
  const life = new AbortController();
  onTestFinished(() => life.abort());
  const disks = { skepd: works, engine: works };
  const writes = { skepd: 0, engine: 0 };
  /** Like "ok hang": the results of skepd's disk and the engine's. */
  const rounds: string[] = [];
  const folders = new Map(Object.entries({ skepd: "/skep", engine: "/docker" }));
  const write = (use: string) => {
    writes[use]++;
    return disks[use]();
  };
  const report = (results) =>
    rounds.push([...results.values()].map(({ state, cause }) => cause ?? state).join(" "));
  const usual = { expectsEngine: true, awaitFreeThread: works, hasProbeFile: async () => false };
  void probeDisks({ clock, folders, write, report, ...usual, ...ports }, life.signal);
  const after = async (seconds: number) => {
    for (let i = 0; i < seconds; i++) await clock.advance(1_000);
    return rounds.at(-1);
  };
  return { clock, folders, disks, writes, rounds, after };
}

test("writes to each healthy disk every 10 s", async () => {
  const { writes, after } = start();
  expect(await after(60)).toBe("ok ok");
  expect(writes).toEqual({ skepd: 6, engine: 6 });
});

test.each([
  ["EIO", "error"],
  ["EROFS", "read-only"],
  ["ENOENT", "error"],
  ["ENOSPC", "not-checked"],
  ["EACCES", "not-checked"],
])("reports %s as %s, until writes succeed again", async (code, result) => {
  const { disks, after } = start();
  await after(5);
  disks.engine = failsWith(code);
  expect(await after(10)).toBe(`ok ${result}`);
  disks.engine = works;
  expect(await after(10)).toBe("ok ok");
});

test("does not blame an engine's folder that skepd could never write", async () => {
  const { disks, after } = start();
  disks.engine = failsWith("EROFS");
  expect(await after(5)).toBe("ok not-checked");
});

test("a restart of skepd ends no fault, even if the engine is slow to name its folder", async () => {
  const { folders, disks, rounds, after } = start({ hasProbeFile: async () => true });
  disks.engine = failsWith("EROFS");
  folders.delete("engine");
  await after(5);
  folders.set("engine", "/docker");
  await after(5);
  expect(new Set(rounds)).toEqual(new Set(["ok read-only"]));
});

test("follows the engine to another folder", async () => {
  const { folders, disks, after } = start();
  disks.engine = hangs;
  expect(await after(30)).toBe("ok hang");
  disks.engine = works;
  folders.set("engine", "/new");
  expect(await after(3)).toBe("ok ok");
});

test("a disk that takes every second write keeps failing", async () => {
  const { disks, writes, rounds, after } = start();
  disks.engine = () => (writes.engine % 2 === 0 ? works() : failsWith("EIO")());
  await after(30);
  expect(new Set(rounds)).toEqual(new Set(["ok error"]));
});

test("a slow disk is healthy", async () => {
  const { clock, disks, rounds, after } = start();
  disks.engine = () => sleep(clock, 15_000);
  await after(120);
  expect(new Set(rounds)).toEqual(new Set(["ok ok"]));
});

test("a disk that hangs gets no second write, and delays no other disk's result", async () => {
  const { clock, disks, writes, after } = start();
  disks.engine = () => sleep(clock, 60_000);
  expect(await after(20)).toBe("ok hang");
  disks.skepd = failsWith("EIO");
  expect(await after(30)).toBe("error hang");
  expect(writes.engine).toBe(1);
  expect(await after(15)).toBe("error ok");
});

test("does not blame the engine's disk for a write that has no thread", async () => {
  const { disks, after } = start({ awaitFreeThread: hangs });
  Object.assign(disks, { skepd: hangs, engine: hangs });
  expect(await after(30)).toBe("hang not-checked");
});

test("writes one file, and follows no link in its place", async () => {
  const [folder, linked] = [tempFolder("disk"), tempFolder("disk")];
  await writeSynced(folder);
  await writeSynced(folder);
  expect(readdirSync(folder)).toEqual([".skep-disk-probe"]);
  writeFileSync(join(linked, "other"), "data");
  symlinkSync("other", join(linked, ".skep-disk-probe"));
  const result = await writeSynced(linked).catch((error) => resultOfError(error, true));
  expect(result).toMatchObject({ state: "not-checked" });
  expect(readFileSync(join(linked, "other"), "utf8")).toBe("data");
});
