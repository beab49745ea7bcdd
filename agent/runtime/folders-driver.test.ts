import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { isSameVolume, MISSING, SHARED } from "../../shared/domain/volumes/volume-identity.ts";
import { ensureFolders, identityOfFolder } from "./folders-driver.ts";
import { type RunnableTask, TaskRejected } from "./runtime.ts";

const { signal } = new AbortController();
const OPTIONS = { owner: async () => undefined, engineMakes: false };

function scratch(): string {
  const folder = mkdtempSync(join(tmpdir(), "skep-folders-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

function mounting(Source: string, CreateMountpoint = true): RunnableTask {
  const Mounts = [{ Type: "bind", Source, Target: "/x", BindOptions: { CreateMountpoint } }];
  return { spec: { TaskTemplate: { ContainerSpec: { Mounts } } } } as RunnableTask;
}

test("makes a folder with its parents only if the mount asks for it", async () => {
  const path = join(scratch(), "a/b");
  await ensureFolders(mounting(path, false), OPTIONS, signal);
  expect(existsSync(path)).toBe(false);
  const { spec } = await ensureFolders(mounting(path), OPTIONS, signal);
  expect(existsSync(path)).toBe(true);
  expect(spec.TaskTemplate?.ContainerSpec?.Mounts?.[0]?.BindOptions).toEqual({});
});

test("a skepd in a container makes the folder on the host, through the host's links", async () => {
  const root = scratch();
  mkdirSync(join(root, "mnt/disk"), { recursive: true });
  symlinkSync("/mnt/disk", join(root, "link"));
  symlinkSync("../link", join(root, "mnt/again"));
  expect(await identityOfFolder("/mnt/again/pg", signal, root)).toBe(MISSING);
  await ensureFolders(mounting("/mnt/again/pg"), { ...OPTIONS, root }, signal);
  const made = await identityOfFolder(join(root, "mnt/disk/pg"), signal);
  expect(made).not.toBe(MISSING);
  expect(await identityOfFolder("/link/pg", signal, root)).toBe(made);
});

test("makes nothing for a task whose folder is gone from its home", async () => {
  const path = join(scratch(), "pg");
  const beforeCreate = (): Promise<void> => Promise.reject(new Error("it is gone"));
  const made = ensureFolders({ ...mounting(path), beforeCreate }, OPTIONS, signal);
  await expect(made).rejects.toThrow("it is gone");
  expect(existsSync(path)).toBe(false);
});

test("rejects a task whose folder would lie inside a file", async () => {
  const file = join(scratch(), "file");
  writeFileSync(file, "");
  await expect(ensureFolders(mounting(`${file}/x`), OPTIONS, signal)).rejects.toThrow(TaskRejected);
});

test("tells a folder from an empty one in its place, but not from a restored one", async () => {
  const path = join(scratch(), "pg");
  const identity = (): Promise<string> => identityOfFolder(path, signal);
  expect(await identity()).toBe(MISSING);
  mkdirSync(path);
  const first = await identity();
  writeFileSync(join(path, "rows"), "");
  expect(isSameVolume(first, await identity())).toBe(true);
  renameSync(path, `${path}.old`);
  mkdirSync(path);
  expect(isSameVolume(first, await identity())).toBe(false);
  writeFileSync(join(path, "rows"), "");
  expect(isSameVolume(first, await identity())).toBe(true);
  expect(await identityOfFolder("/dev/null", signal)).toBe(SHARED);
});
