import { setMaxListeners } from "node:events";
import { closeSync, constants, openSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { buildSync } from "esbuild";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { BRIEF, outputOf } from "../../shared/node/programs/run.ts";
import { projectFiles } from "../../test/lib/project-files.ts";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { PathHelpers } from "./jobs-driver.ts";

const JOBS = `
  import { readFile } from "node:fs/promises";
  import { pathJob, servePathJobs } from "./jobs-driver.ts";
  pathJob("read", (path) => readFile(path, "utf8"));
  pathJob("pid", async () => process.pid);
  let aborts = 0;
  pathJob("aborts", async () => aborts);
  pathJob("wait", (_, signal) => new Promise((end) => (signal.onabort = () => end(aborts++))));
  servePathJobs();`;
const { signal: never } = new AbortController();
let program = "";

beforeAll(() => {
  program = join(tempFolder(), "dist/helper.mjs");
  const stdin = { contents: JOBS, resolveDir: resolve("agent/paths") };
  buildSync({ stdin, bundle: true, platform: "node", format: "esm", outfile: program });
});

function helpers() {
  const made = new PathHelpers(program);
  onTestFinished(() => made.close());
  return made;
}

/** A pipe without a writer holds the thread that opens it, as a dead mount does. */
async function deadPaths(count) {
  const folder = tempFolder();
  const paths = Array.from({ length: count }, (_, at) => join(folder, `${at}`));
  await outputOf(["mkfifo", ...paths], BRIEF);
  return paths;
}

test("answers for one path while more paths hang than a helper has threads", async () => {
  const jobs = helpers();
  const first = await jobs.call("pid", 0, never);
  const end = new AbortController();
  setMaxListeners(0, end.signal);
  const hung = (await deadPaths(140)).map((path) => jobs.call("read", path, end.signal));
  const file = join(tempFolder(), "file");
  writeFileSync(file, "fine");
  expect(await jobs.call("read", file, never)).toBe("fine");
  end.abort(new Error("given up"));
  for (const call of hung) await expect(call).rejects.toThrow("given up");
  process.kill(first, "SIGKILL");
});

test("lets equal calls take turns, and answers when the path does", async () => {
  const jobs = helpers();
  const pid = await jobs.call("pid", 0, never);
  const [path] = await deadPaths(1);
  const first = jobs.call("read", path, never);
  const end = new AbortController();
  setMaxListeners(0, end.signal);
  const others = Promise.allSettled(
    Array.from({ length: 200 }, () => jobs.call("read", path, end.signal)),
  );
  expect(await jobs.call("pid", 0, never)).toBe(pid);
  end.abort();
  await others;
  closeSync(openSync(path, constants.O_WRONLY));
  expect(await first).toBe("");
});

test("passes on an error's code, and an abort", async () => {
  const jobs = helpers();
  await expect(jobs.call("read", "/no/such", never)).rejects.toMatchObject({ code: "ENOENT" });
  await expect(jobs.call("wait", 0, AbortSignal.timeout(100))).rejects.toThrow("timeout");
  expect(await jobs.call("aborts", 0, never)).toBe(1);
});

test("fails the calls of a helper that is killed, and starts another", async () => {
  const jobs = helpers();
  const pid = await jobs.call("pid", 0, never);
  const waiting = jobs.call("wait", 0, never);
  await jobs.call("pid", 0, never);
  process.kill(pid, "SIGKILL");
  await expect(waiting).rejects.toMatchObject({ code: "UNAVAILABLE" });
  expect(await jobs.call("pid", 0, never)).not.toBe(pid);
});

test("the helper imports each file that defines a job, and no two jobs have one name", () => {
  const main = readFileSync("agent/daemon/path-jobs/main.ts", "utf8");
  const names = [];
  for (const file of projectFiles(resolve(".")).filter((one) =>
    /^agent.*(?<!test)\.ts$/.test(one),
  )) {
    const own = [...readFileSync(file, "utf8").matchAll(/pathJob\(\s*"(.*?)"/g)];
    if (own.length > 0) expect(main).toContain(relative("agent/daemon/path-jobs", file));
    names.push(...own.map(([, name]) => name));
  }
  expect(names).toContain("look");
  expect([...new Set(names)]).toEqual(names);
});
