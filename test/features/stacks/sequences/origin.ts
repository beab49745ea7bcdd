/** A deploy says first what is unusual, and can be traced. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { ok, refused, type Sequences, type Stage } from "../../volumes/sequences/stage.ts";

const IDLE = { image: BUSYBOX_IMAGE, init: true, command: ["sleep", "1d"] };

function git(folder: string, ...args: readonly string[]): string {
  const author = ["-c", "user.name=ada", "-c", "user.email=ada@example.com"];
  const options = { cwd: folder, encoding: "utf8", stdio: "pipe" } as const;
  return execFileSync("git", [...author, ...args], options).trim();
}

/** Makes a repository whose project, in a folder with the stack's name, has one volume. */
function repository(stage: Stage, name: string, stack: string): string {
  const db = { ...IDLE, environment: { OF: name }, volumes: ["data:/data"] };
  const folder = stage.project(`${name}/${stack}`, { services: { db }, volumes: { data: {} } });
  git(folder, "init", "..");
  git(folder, "add", ".");
  git(folder, "commit", "-m", name);
  git(folder, "remote", "add", "origin", `https://ada:s3cret@git.example/acme/${name}.git`);
  return folder;
}

export const ORIGIN: Sequences = {
  "renamed-folder": {
    title: "a renamed folder starts no second stack, and a second checkout does",
    async play(stage) {
      const first = repository(stage, "ren", "store");
      await ok(stage.skepIn(first, "up"));
      await stage.exec("store_db", "echo kept > /data/file");
      const second = join(first, "../store-staging");
      cpSync(first, second, { recursive: true });
      await ok(stage.skepIn(second, "up"));
      // A copy is known by its repository alone.
      const copy = join(first, "../store2");
      cpSync(first, copy, { recursive: true });
      rmSync(first, { recursive: true });
      const doubt = /deployed as the stack store, .* name: store /;
      assert.match(await refused(stage.skepIn(copy, "up")), doubt);
      await ok(stage.skep("down", "store", "--yes"));
      assert.match(await refused(stage.skepIn(copy, "up")), doubt);
      await ok(stage.skepIn(copy, "up", "-p", "store"));
      assert.equal(await stage.exec("store_db", "cat /data/file"), "kept");
      assert.doesNotMatch(await ok(stage.skep("service", "ls")), /store2/);

      const db = { ...IDLE, volumes: ["data:/data"] };
      const plain = stage.project("plain", { services: { db }, volumes: { data: {} } });
      await ok(stage.skepIn(plain, "up"));
      await stage.exec("plain_db", "echo kept > /data/file");
      const moved = `${plain}2`;
      renameSync(plain, moved);
      assert.match(await refused(stage.skepIn(moved, "up")), /deployed as the stack plain, /);
      await ok(stage.skepIn(moved, "up", "-p", "plain2"));
      await ok(stage.skepIn(moved, "up"));
    },
  },
  P8: {
    title: "another repository's folder of the same name is guarded, and deletes no volume",
    async play(stage) {
      const [first, second] = [repository(stage, "one", "app"), repository(stage, "two", "app")];
      await ok(stage.skepIn(first, "up", "--careful"));
      await stage.exec("app_db", "echo kept > /data/file");
      const foreign = /deployed from another git repository \(git.example\/acme\/one\)/;
      assert.match(await refused(stage.skepIn(second, "up", "--careful")), foreign);
      assert.match(await refused(stage.skepIn(second, "down", "--yes", "--careful")), foreign);
      const run = ["run", "--careful", "--build", "db", "true"];
      assert.match(await refused(stage.skepIn(second, ...run)), foreign);
      writeFileSync(join(second, ".env"), "COMPOSE_PROJECT_NAME=app");
      assert.doesNotMatch((await stage.skepIn(second, "diff")).stderr, foreign);
      rmSync(join(second, ".env"));
      await ok(stage.skepIn(first, "down", "--yes", "--careful"));
      assert.match(await refused(stage.skepIn(second, "up")), foreign);
      await ok(stage.skepIn(second, "up", "-p", "app"));
      await ok(stage.skepIn(second, "up", "--careful"));
      const down = await ok(stage.skepIn(second, "down", "--volumes", "--yes"));
      assert.match(down, /Kept volume app_data on \S+ another git repository/);
      await ok(stage.skepIn(first, "up", "-p", "app", "--careful"));
      assert.equal(await stage.exec("app_db", "cat /data/file"), "kept");
      const named = await ok(stage.skepIn(second, "down", "app", "--volumes", "--yes"));
      assert.match(named, /Deleted volume app_data/);
      await ok(stage.skepIn(second, "up", "--careful"));
      assert.match(await ok(stage.skepIn(second, "down", "-v", "-y")), /Deleted volume app_data/);
    },
  },
  traced: {
    title: "the history has each version's commit, and a clone is the same repository",
    async play(stage) {
      const folder = repository(stage, "laptop", "traced");
      await ok(stage.skepIn(folder, "up"));
      const [commit, { id }] = [
        git(folder, "rev-parse", "HEAD"),
        await stage.container("traced_db"),
      ];
      git(folder, "commit", "--allow-empty", "-m", "later");
      git(stage.hosts.folder, "clone", "--depth=1", `file://${join(folder, "..")}`, "job");
      const job = join(stage.hosts.folder, "job/traced");
      git(job, "remote", "set-url", "origin", "git@git.example:acme/laptop");
      await ok(stage.skepIn(job, "up", "--careful"));
      assert.equal((await stage.container("traced_db")).id, id);
      stage.project("job/traced", { services: { web: IDLE } });
      await ok(stage.skepIn(job, "up", "--careful", "-d"));
      const versions = JSON.parse(await ok(stage.skep("stack", "history", "traced", "--json")));
      assert.deepEqual(
        versions.map(({ Commit, IsDirty, Client }) => [Commit, IsDirty, Client]),
        [
          [git(job, "rev-parse", "HEAD"), true, stage.manager.name],
          [commit, false, stage.manager.name],
        ],
      );
      assert.match(await ok(stage.skep("stack", "history", "traced")), /COMMIT\n.* with changes\n/);
      assert.match(await ok(stage.skepIn(job, "down", "-v", "-y")), /Deleted volume traced_data/);
    },
  },
};
