import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { cached } from "../../../shared/util/cached.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { isOtherRepository, readCheckout } from "./git-driver.ts";

function git(folder: string, ...args: string[]): string {
  const author = ["-c", "user.name=ada", "-c", "user.email=ada@example.com"];
  const options = { cwd: folder, encoding: "utf8", stdio: "pipe" } as const;
  return execFileSync("git", [...author, ...args], options).trim();
}

function commit(folder: string, text: string): string {
  writeFileSync(join(folder, "file"), text);
  git(folder, "add", ".");
  git(folder, "commit", "-m", text);
  return git(folder, "rev-parse", "HEAD");
}

function repository(): string {
  const folder = tempFolder();
  git(folder, "init");
  commit(folder, folder);
  return folder;
}

function clone(from: string, ...flags: string[]): string {
  const folder = tempFolder();
  git(folder, "clone", ...flags, `file://${from}`, ".");
  return folder;
}

const checkouts = new Map<string, ReturnType<typeof readCheckout>>();
const checkoutOf = (folder: string) => cached(checkouts, folder, () => readCheckout(folder));
const isOther = async (folder: string, other: string) =>
  isOtherRepository(folder, await checkoutOf(folder), await checkoutOf(other));

test("reads the commit and the changes from a folder inside the checkout", async () => {
  const folder = repository();
  const [Root, Commit] = [git(folder, "rev-parse", "HEAD"), commit(folder, "second")];
  git(folder, "remote", "add", "origin", "https://ada:SECRET@git.example/acme/shop.git");
  const app = join(folder, "app");
  mkdirSync(app);
  const Remotes = ["git.example/acme/shop"];
  expect(await readCheckout(app)).toEqual({ Commit, Root, Remotes, IsDirty: false });
  writeFileSync(join(folder, "untracked"), "");
  expect(await readCheckout(app)).toMatchObject({ IsDirty: true });
});

test("reads nothing without a repository, a commit or git", async () => {
  const [folder, whole] = [tempFolder(), repository()];
  expect(await readCheckout(folder)).toBeUndefined();
  git(folder, "init");
  expect(await readCheckout(folder)).toBeUndefined();
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("PATH", folder);
  expect(await readCheckout(whole)).toBeUndefined();
});

test("runs no monitor, filter or hook of the repository", async () => {
  const folder = repository();
  writeFileSync(join(folder, ".gitattributes"), "file filter=own\n");
  commit(folder, "filtered");
  const [script, trace] = [join(folder, ".git/hooks/post-index-change"), join(folder, ".git/ran")];
  writeFileSync(script, `#!/bin/sh\ntouch ${trace}\ncat\n`, { mode: 0o755 });
  git(folder, "config", "core.fsmonitor", script);
  git(folder, "config", "filter.own.clean", script);
  git(folder, "config", "filter.own.required", "true");
  utimesSync(join(folder, "file"), 1, 1);
  expect(await readCheckout(folder)).toMatchObject({ IsDirty: false });
  expect(existsSync(trace)).toBe(false);
});

test("a partial clone fetches nothing for a comparison", async () => {
  const first = repository();
  git(first, "config", "uploadpack.allowFilter", "true");
  const folder = clone(first, "--filter=blob:none");
  const trace = join(folder, ".git/ran");
  git(folder, "config", "remote.origin.uploadpack", `touch ${trace}; git-upload-pack`);
  expect(await isOther(folder, repository())).toBe(true);
  expect(existsSync(trace)).toBe(false);
});

test("clones, forks and worktrees are the same repository, in both directions", async () => {
  const first = repository();
  commit(first, "second");
  const [fork, shallow, ci] = [clone(first), clone(first, "--depth=1"), clone(first, "--depth=1")];
  git(fork, "remote", "set-url", "origin", "git@git.example:ada/shop.git");
  git(ci, "remote", "set-url", "origin", "https://git.example/ada/shop");
  for (const folder of [fork, shallow, ci]) commit(folder, folder);
  const worktree = join(tempFolder(), "app");
  git(first, "worktree", "add", worktree);
  const pairs = [...[fork, shallow, worktree].map((one) => [first, one]), [fork, ci]];
  for (const [one, other] of pairs) {
    expect([await isOther(one, other), await isOther(other, one)]).toEqual([false, false]);
  }
  const stranger = repository();
  for (const one of [first, shallow, ci]) {
    expect([await isOther(one, stranger), await isOther(stranger, one)]).toEqual([true, true]);
  }
});

test("a clone that has the commit of a shallow one is the same repository", async () => {
  const first = repository();
  commit(first, "second");
  const ci = clone(first, "--depth=1");
  git(ci, "remote", "set-url", "origin", "https://git.example/old/name");
  commit(first, "third");
  expect(await isOther(first, ci)).toBe(false);
});

test("an ssh alias names the repository of a shallow clone, but not one with another root", async () => {
  const [first, stranger] = [repository(), repository()];
  const laptop = clone(first);
  commit(first, "second");
  const ci = clone(first, "--depth=1");
  git(laptop, "remote", "set-url", "origin", "work:acme/shop.git");
  git(ci, "remote", "set-url", "origin", "https://git.example/acme/shop");
  git(stranger, "remote", "add", "origin", "https://git.example/acme/shop");
  expect([await isOther(laptop, ci), await isOther(ci, laptop)]).toEqual([false, false]);
  expect(await isOther(laptop, stranger)).toBe(true);
});
