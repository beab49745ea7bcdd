import { execFileSync } from "node:child_process";
import { closeSync, openSync, statSync } from "node:fs";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { unavailable } from "../../../../test/lib/machine.ts";
import { tempFolder } from "../../../../test/lib/temp-folder.ts";
import { HOST_DISK as disk } from "../../../volumes/folder-driver.ts";
import { VolumeStore } from "../../../volumes/volume-store-driver.ts";
import { look, noteFolder } from "./looks-driver.ts";
import { LooksLoop } from "./looks-loop.ts";

const { signal } = new AbortController();
const SRC = "mkdir src; echo a > src/app.js; echo a > src/logo.png";
const ADD = "git init -q; git add -A";

function openNode(identity = "task:1") {
  const [cwd, dataRoot] = [tempFolder(), tempFolder()];
  const volumes = { root: "", find: async () => ({ identity, hostPath: cwd }) };
  const store = new VolumeStore(volumes, dataRoot);
  const ports = { store, disk, root: "", throughTask: () => undefined };
  /** Returns a time between the script's writes and all later ones, by the file system's clock. */
  const run = (script: string): number => {
    execFileSync("sh", ["-ec", script], { cwd });
    const stamp = (): number => {
      execFileSync("touch", [dataRoot]);
      return statSync(dataRoot).ctimeMs;
    };
    const endMs = stamp();
    while (stamp() < endMs + 60);
    return endMs + 30;
  };
  return { cwd, ports, run };
}

async function deployed(make: string, source: string, isNoted = true) {
  const { cwd, ports, run } = openNode();
  const storage = source === "." ? cwd : `${cwd}/${source}`;
  const sinceMs = run(`touch compose.yaml; ${make}`);
  if (isNoted) await noteFolder(ports, storage, sinceMs, signal);
  const ask = async (facts = {}) => {
    const folder = { identity: "", sinceMs, isLeft: false, ...facts };
    return (await look(ports, { storage, subpath: "", folder }, signal)).kind;
  };
  return { cwd, ports, run, ask };
}

async function expectKind(_name, make, source, edit, kind) {
  const { run, ask } = await deployed(make, source);
  run(edit);
  expect(await ask()).toBe(kind);
}

test.each([
  ["A: the edited Compose file", SRC, ".", "echo b > compose.yaml", "none"],
  [
    "C: a file that an editor replaced",
    "echo a > a.conf",
    "a.conf",
    "sed -i s/a/b/ a.conf",
    "none",
  ],
  ["D: a file that was written in place", "echo a > a.conf", "a.conf", "echo b >> a.conf", "data"],
  ["D: untouched sources", SRC, "src", ":", "none"],
  ["D: sources with one fewer", SRC, "src", "rm src/app.js", "none"],
  ["D: a new file with an old date", SRC, "src", "touch -d 2001-01-01 src/b.js", "data"],
  ["E: what Compose has left", "mkdir pg; echo 17 > pg/PG_VERSION", "pg", ":", "data"],
  ["E: an earlier dump", "mkdir backups; echo a > backups/a.sql", "backups", ":", "data"],
  ["sources outside a project", `${SRC}; rm compose.yaml`, "src", ":", "data"],
  ["a config file outside one", "mv compose.yaml a.conf", "a.conf", ":", "none"],
  ["such a file that was written", "mv compose.yaml a.conf", "a.conf", "echo b >> a.conf", "data"],
  ["another file outside one", "mv compose.yaml acme.json", "acme.json", ":", "data"],
  [
    "only folders and placeholders",
    "mkdir d; touch d/.gitkeep",
    "d",
    "mkdir d/a; mkfifo d/p",
    "none",
  ],
  ["Python's cache", SRC, "src", "mkdir src/__pycache__; touch src/__pycache__/a.pyc", "none"],
  ["a link to data", "mkdir d; ln -s d link", "link", "touch d/row", "data"],
])("a project's files, %s", expectKind);

describe.skipIf(unavailable("git"))("with git", () => {
  const DB = `echo a > app.db; ${ADD}`;
  test.each([
    ["B: an edit that git has", `${SRC}; ${ADD}`, ".", `echo b > src/app.js; ${ADD}`, "none"],
    ["B: touched sources", `${SRC}; ${ADD}`, "src", "touch src/*", "none"],
    ["D: an edit that git lacks", `${SRC}; ${ADD}`, "src", "echo b > src/app.js", "data"],
    ["D: an untouched database", DB, "app.db", ":", "none"],
    ["D: a written and added database", DB, "app.db", `echo b > app.db; ${ADD}`, "data"],
    ["E: a written database", DB, "app.db", "echo b > app.db", "data"],
    ["a container's repository", "mkdir w", "w", `cd w; echo a > a.js; ${ADD}`, "data"],
    ["a damaged index", `${SRC}; ${ADD}`, "src", "truncate -s 80 .git/index; touch src/*", "data"],
  ])("%s", expectKind);
});

describe("a missing folder", () => {
  test.each([
    ["B: had only sources", SRC, "src", "rm -r src", "none"],
    ["B: had only sources, and was renamed", SRC, "src", "mv src old", "none"],
    ["E: was written, and then renamed", SRC, "src", "touch src/row; mv src old", "missing"],
    ["E: was there to be filled", "mkdir d", "d", "rmdir d", "missing"],
    ["E: has an empty stand-in", "mkdir d; touch d/row", "d", "mv d e; mkdir d", "missing"],
  ])("%s", expectKind);

  test.each([
    ["A: was deleted after it was left", "rm -r d", "none"],
    ["E: was renamed after it was left", "mv d e", "missing"],
  ])("%s", async (_name, edit, kind) => {
    const { run, ask } = await deployed("mkdir d; touch d/row", "d");
    expect(await ask()).toBe("data");
    run(edit);
    expect(await ask({ isLeft: true })).toBe(kind);
  });

  test.each([
    ["C: is a source by its name", "init.sql", "filled:1-1", "none"],
    ["E: has a source's type as its name", "config", "filled:1-1", "missing"],
    ["D: was never here", "d", "", "absent"],
    ["E: was at its home", "d", "filled:1-1", "missing"],
  ])("without a note, %s", async (_name, source, identity, kind) => {
    expect(await (await deployed(":", source, false)).ask({ identity })).toBe(kind);
  });

  test.each([
    ["B: was deleted unused", "rmdir d", "none"],
    ["B: was renamed unused", "mv d e", "none"],
    ["E: was written, and then deleted", "touch d/row; rm -r d", "missing"],
  ])("under a running task, %s", async (_name, edit, kind) => {
    const { cwd, ports, run, ask } = await deployed("mkdir d", "d");
    const held = openSync(`${cwd}/d`, "r");
    onTestFinished(() => closeSync(held));
    run(edit);
    ports.throughTask = () => `/proc/self/fd/${held}/.`;
    expect(await ask()).toBe(kind);
    ports.throughTask = () => undefined;
    expect(await ask({ isLeft: true })).toBe(kind);
  });

  test("is read through the task that still has it, and may be mounted at its new path", async () => {
    const { cwd, ports, run, ask } = await deployed(SRC, "src");
    run("touch src/row; mv src app");
    ports.throughTask = () => `${cwd}/app`;
    expect([await ask(), await ask({ successor: `${cwd}/app` })]).toEqual(["missing", "none"]);
  });
});

test.each([
  ["the image's files", ":", {}, "none"],
  ["a changed one", "echo b > a/seed", {}, "data"],
  ["an unpacked archive", "touch -d 2001-01-01 row", {}, "data"],
  ["data beside the subpath", "touch row", { subpath: "/a" }, "none"],
  ["data in the subpath", "touch a/row", { subpath: "/a" }, "data"],
  ["a link as the subpath", "ln -s a b", { subpath: "/b/c" }, "data"],
  ["the next task's files", "touch row", { isReused: true }, "none"],
])("a volume with %s", async (_name, write, { subpath = "", isReused }, kind) => {
  const { ports, run } = openNode();
  const fromMs = run(":");
  const untilMs = run("mkdir a; touch -d 2001-01-01 a/seed");
  await ports.store.records.write("seeded", "data", { fromMs, untilMs });
  run(write);
  const order = { storage: "data", subpath, beforeMs: isReused && untilMs };
  expect((await look(ports, order, signal)).kind).toBe(kind);
});

test("no subpath leads out of a volume", async () => {
  const { ports, run } = openNode();
  run("mkdir a");
  const order = { storage: "data", subpath: "/a/../../other" };
  await expect(look(ports, order, signal)).rejects.toThrow("may lead out");
});

test.each([
  ["task:1.shop", "data"],
  ["created:1", "unknown"],
])("a team looks only into its own volume: %s", async (identity, kind) => {
  const { ports, run } = openNode(identity);
  run("touch row");
  const team = { stack: "shop", owner: "shop", identities: [] };
  expect((await look(ports, { storage: "data", subpath: "", team }, signal)).kind).toBe(kind);
});

test("the files that are restored while a task waits for its start are data", async () => {
  const { ports, run } = openNode();
  const worker = { onStatus: vi.fn(), mountsOf: () => [] };
  const topics = { follow: () => ({ report: () => {} }) };
  const clock = { now: () => run(":"), after: () => ({ cancel: () => {} }) };
  const { hooks } = new LooksLoop({ ...ports, worker, topics, clock });
  const Mounts = [{ Type: "volume", Source: "data" }];
  await hooks.prepare({ task: { id: "1" }, spec: { TaskTemplate: { ContainerSpec: { Mounts } } } });
  worker.onStatus.mock.calls[0][0]("1", { state: "ready" });
  run("touch -d 2001-01-01 row");
  await hooks.start("1", async () => {});
  await expect.poll(() => ports.store.records.read("seeded", "data")).toBeDefined();
  expect((await look(ports, { storage: "data", subpath: "" }, signal)).kind).toBe("data");
});

test("the files that a move has brought are data", async () => {
  const { ports, run } = openNode("task:move-0");
  run("touch -d 2001-01-01 row");
  expect((await look(ports, { storage: "data", subpath: "" }, signal)).kind).toBe("data");
});
