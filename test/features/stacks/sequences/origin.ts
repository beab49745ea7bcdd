/** A deploy says first what is unusual, and can be traced. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { ok, refused, type Sequences, type Stage } from "../../volumes/sequences/stage.ts";

const IDLE = { image: BUSYBOX_IMAGE, init: true, command: ["sleep", "1d"] };
const variable = (name: string): string => `\${${name}}`;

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
  P7: {
    title: "an unset variable that would empty a running value is guarded",
    async play(stage) {
      const environment = {
        SECRET_KEY: variable("SECRET_KEY"),
        URL: `postgres://u:${variable("PW")}@db`,
        PASSED: null,
        OPTIONAL: variable("NEVER_SET"),
      };
      const web = { ...IDLE, environment, configs: ["site"], ports: [`${variable("PORT")}:80`] };
      const configs = { site: { content: `token=${variable("TOKEN")}` } };
      const folder = stage.project("unset", { services: { web }, configs });
      const names = ["SECRET_KEY", "PW", "PASSED", "TOKEN"];
      const dotEnv = (value: string, port: string): void => {
        const lines = [...names.map((name) => `${name}=${value}`), `PORT=${port}`];
        writeFileSync(join(folder, ".env"), lines.join("\n"));
      };
      dotEnv("s3cret", "8077");
      await ok(stage.skepIn(folder, "up", "--careful"));
      rmSync(join(folder, ".env"));
      const refusal = await refused(stage.skepIn(folder, "up", "--careful"));
      const named = [...refusal.matchAll(/(\w+) is not set, so/g)].map(([, name]) => name);
      assert.deepEqual(named.sort(), [...names, "PORT"].sort());
      assert.doesNotMatch(refusal, /s3cret/);
      assert.equal(await stage.exec("unset_web", "echo $SECRET_KEY"), "s3cret");
      assert.match((await stage.skepIn(folder, "diff")).stderr, /warning: PW is not set/);
      dotEnv("", "8077");
      await ok(stage.skepIn(folder, "up", "--careful", "-d"));
      rmSync(join(folder, ".env"));
      const warned = await ok(stage.skepIn(folder, "up", "-d"));
      assert.deepEqual(warned.match(/warning: \w+ is not set/g), ["warning: PORT is not set"]);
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
      assert.match(await ok(stage.skepIn(second, "up")), foreign);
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
