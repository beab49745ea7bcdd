import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { freeze, thaw } from "./freeze-driver.ts";

const stateOf = (pid: number) => /\) (\w)/.exec(readFileSync(`/proc/${pid}/stat`, "utf8"))?.[1];

test("stops and continues a task's processes, also one that has left its session", async () => {
  const script = "setsid sh -c 'echo $$; exec sleep 600' & wait";
  const task = spawn("sh", ["-c", script], { detached: true });
  const child = Number(String((await once(task.stdout, "data"))[0]));
  const pids = [task.pid, child];
  onTestFinished(() => {
    for (const pid of pids) process.kill(pid, "SIGKILL");
  });
  const target = { kind: "processes", pid: task.pid, cgroup: "" };
  await freeze(target);
  expect(pids.map(stateOf)).toEqual(["T", "T"]);
  await thaw(target);
  expect(pids.map(stateOf)).not.toContain("T");
});

test.each([
  ["unable to freeze", 2, 3, "paused"],
  ["unable to freeze", 9, 5, "unable to freeze"],
  ["no such cgroup", 9, 1, "no such cgroup"],
])("an engine that says %s %i times is asked %i times", async (why, failures, asked, outcome) => {
  let pauses = 0;
  const server = createServer(({ url }, response) => {
    const fails = url.endsWith("/pause") && ++pauses <= failures;
    const body = fails
      ? { message: `OCI runtime pause failed: ${why}` }
      : { State: { Status: "running" } };
    response.writeHead(fails ? 500 : 200, { "api-version": "1.44" }).end(JSON.stringify(body));
  });
  const socket = join(tempFolder(), "engine.sock");
  await once(server.listen(socket), "listening");
  onTestFinished(() => void server.close());
  const frozen = freeze({ kind: "container", engine: `unix://${socket}`, id: "c" });
  expect(await frozen.then(() => "paused", String)).toContain(outcome);
  expect(pauses).toBe(asked);
});
