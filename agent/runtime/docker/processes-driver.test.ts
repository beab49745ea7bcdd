import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, test } from "vitest";
import type { TaskId } from "../../../shared/util/ids.ts";
import { ContainerProcesses } from "./processes-driver.ts";

const taskId = "t" as TaskId;

test("notices the end of a process without the engine", async () => {
  const processes = new ContainerProcesses();
  const child = spawn("sleep", ["60"]);
  // Every cgroup's path contains this.
  await processes.see({ taskId, pid: child.pid ?? 0, containerId: "/" });
  const before = await processes.haveAllEnded();
  child.kill();
  await once(child, "exit");
  expect([before, await processes.haveAllEnded()]).toEqual([false, true]);
});

test("assumes that a process runs if it could never see one", async () => {
  const processes = new ContainerProcesses();
  await processes.see({ taskId, pid: process.pid, containerId: "on-another-machine" });
  expect(await processes.haveAllEnded()).toBe(false);
  await processes.see({ taskId, pid: 0, containerId: "on-another-machine" });
  expect(await processes.haveAllEnded()).toBe(true);
});

test("samples a process until it ends, although its cgroup stays", async () => {
  const processes = new ContainerProcesses();
  const child = spawn("sleep", ["60"]);
  await processes.see({ taskId, pid: child.pid ?? 0, containerId: "/" });
  const first = await processes.usageOf(taskId);
  const second = await processes.usageOf(taskId);
  child.kill();
  await once(child, "exit");
  // The root cgroup of version 2 has no figures.
  expect(second?.taskId).toBe(first?.taskId);
  expect(await processes.usageOf(taskId)).toBeNull();
});
