/** A build and a task compete for the memory of a small cgroup, so that this machine never runs out. */
import assert from "node:assert/strict";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { eventually } from "../../lib/wait.ts";
import { ok } from "../volumes/sequences/stage.ts";
import { IMAGE, type Sequences } from "./stage.ts";

const SLOW_MS = 30_000;
const NAME = `skep-test-oom-${process.pid}`;
/** The machines use cgroup v2, so only a controller of version 1 can take their processes. */
const CGROUP = `/sys/fs/cgroup/memory/${NAME}`;

const read = (path: string): string => {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return ""; // The process has ended.
  }
};

const scriptOf = (role: string, then: string): string =>
  `: ${NAME}-${role}; until grep -q ${NAME} /proc/self/cgroup; do sleep 1; done; ${then}`;

/** Returns the id, outside the machine, of the shell that runs the script. */
const shellOf = (role: string): Promise<string> =>
  eventually(`the ${role} runs`, SLOW_MS, async () =>
    readdirSync("/proc").find((pid) =>
      read(`/proc/${pid}/cmdline`).startsWith(`/bin/sh\0-c\0: ${NAME}-${role};`),
    ),
  );

export const MEMORY: Sequences = {
  M5: {
    title: "a build dies before a larger task when memory runs out, and says why",
    async play(stage) {
      assert.ok(existsSync(join(CGROUP, "..")), "this needs the memory controller of cgroup v1");
      const db = {
        image: IMAGE,
        command: ["/bin/sh", "-c", scriptOf("task", "dd if=/dev/zero bs=180M count=1 | sleep 1d")],
        stop_signal: "SIGKILL",
        deploy: { placement: { constraints: ["node.hostname==a"] } },
      };
      await ok(stage.skepIn(stage.project("data", { services: { db } }), "up"));
      const folder = stage.project("app", { services: { app: { build: "." } } });
      const step = scriptOf("build", "dd if=/dev/zero of=/dev/null bs=150M count=1");
      writeFileSync(join(folder, "Dockerfile"), `FROM ${IMAGE}\nRUN ${step}\n`);
      const members = () => read(`${CGROUP}/cgroup.procs`).split("\n").filter(Boolean);
      mkdirSync(CGROUP);
      try {
        for (const file of ["memory.limit_in_bytes", "memory.memsw.limit_in_bytes"])
          if (existsSync(`${CGROUP}/${file}`)) writeFileSync(`${CGROUP}/${file}`, "256M");
        const task = await shellOf("task");
        writeFileSync(`${CGROUP}/cgroup.procs`, task);
        await eventually(
          "the task has its memory",
          SLOW_MS,
          async () => Number(read(`${CGROUP}/memory.usage_in_bytes`)) > 180 * 2 ** 20 || undefined,
        );
        const ofTask = members();
        const deploy = stage.skepIn(folder, "up");
        const build = await shellOf("build");
        await eventually(
          "the build is the first choice",
          10_000,
          async () => read(`/proc/${build}/oom_score_adj`) === "1000\n" || undefined,
        );
        assert.equal(read(`/proc/${task}/oom_score_adj`), "800\n");
        writeFileSync(`${CGROUP}/cgroup.procs`, build);
        const { code, stderr } = await deploy;
        assert.equal(code, 1);
        assert.match(stderr, /ran out of memory during the build/);
        assert.deepEqual(members(), ofTask);
      } finally {
        await stage.removeServices();
        await eventually("the cgroup is removed", SLOW_MS, async () => rmdirSync(CGROUP) ?? true);
      }
    },
  },
};
