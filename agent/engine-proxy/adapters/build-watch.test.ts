import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { expect, onTestFinished, test } from "vitest";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { BuildWatch } from "./build-watch.ts";

const STEP = "zhgr1uhyc93amhlvz5okpepa7";
const TASK = "5f".repeat(32);
const SLOWLY = { timeout: 30_000 };

test("only a build's steps get the highest OOM score, and a kill among them is noted", async () => {
  const proc = tempFolder();
  const cgroups = [
    `0::/system.slice/docker-${TASK}.scope`,
    `4:memory:/docker/${TASK}`,
    "0::/system.slice/docker.service",
    `4:memory:/docker/buildkit/${STEP}`,
    `0::/system.slice/system.slice:docker:${STEP}`,
  ];
  const scoreFiles = cgroups.map((cgroup, at) => {
    const folder = join(proc, `${at + 1}`);
    mkdirSync(folder);
    writeFileSync(join(folder, "cgroup"), `${cgroup}\n`);
    writeFileSync(join(folder, "oom_score_adj"), "0");
    return join(folder, "oom_score_adj");
  });
  writeFileSync(join(proc, "vmstat"), "oom_kill 3\n");
  let now = 7;
  const [watch, call] = [new BuildWatch(() => now, proc), new PassThrough()];
  onTestFinished(() => void call.destroy());
  watch.follow("/grpc", call);
  await expect
    .poll(() => scoreFiles.map((file) => readFileSync(file, "utf8")), SLOWLY)
    .toEqual(["0", "0", "0", "1000", "1000"]);
  expect(watch.lastKillMs).toBeUndefined();
  writeFileSync(join(proc, "vmstat"), "oom_kill 4\n", { flag: "r+" });
  await expect.poll(() => watch.lastKillMs, SLOWLY).toBe(7);
  now = 8;
  writeFileSync(join(proc, "vmstat"), "oom_kill 5\n", { flag: "r+" });
  await watch.countKills();
  expect(watch.lastKillMs).toBe(8);
});
