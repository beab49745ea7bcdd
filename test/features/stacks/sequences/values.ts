/** A deploy gives a stack neither empty values nor those of another environment. */
import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { copyProject } from "../../postgres-ha/stack.ts";
import { ok, refused, type Sequences, type Stage } from "../../volumes/sequences/stage.ts";

const deploy = { update_config: { monitor: "1s" } };
const IDLE = { image: BUSYBOX_IMAGE, init: true, command: ["sleep", "1d"], deploy };
const variable = (name: string): string => `\${${name}}`;

function unsetIn(refusal: string): readonly string[] {
  return [...refusal.matchAll(/(\w+) is not set, so/g)].map(([, name]) => name).sort();
}

async function unsetVariables(stage: Stage): Promise<void> {
  const environment = {
    SECRET_KEY: variable("SECRET_KEY"),
    URL: `postgres://u:${variable("PW")}@db`,
    PASSED: null,
    OPTIONAL: variable("NEVER_SET"),
    KEYBOARD: variable("KEYBOARD"),
    PASSWORD_FILE: variable("PASSWORD_FILE"),
    SMTP_PASSWORD: variable("SMTP_PASSWORD:-"),
  };
  const web = { ...IDLE, environment, configs: ["site"], ports: [`${variable("PORT")}:80`] };
  const configs = { site: { content: `token=${variable("TOKEN")}` } };
  const folder = stage.project("unset", { services: { web }, configs });
  const names = ["PASSED", "PW", "SECRET_KEY", "TOKEN"];
  const dotEnv = (value: string): void => {
    const lines = [...names.map((name) => `${name}=${value}`), "PORT=8077"];
    writeFileSync(join(folder, ".env"), lines.join("\n"));
  };
  const up = () => stage.skepIn(folder, "up");
  assert.deepEqual(unsetIn(await refused(up())), ["PW", "SECRET_KEY", "TOKEN"]);
  assert.doesNotMatch(await ok(stage.skep("service", "ls")), /unset_web/);
  dotEnv("s3cret");
  await ok(up());
  rmSync(join(folder, ".env"));
  for (const command of [["up"], ["stack", "deploy", "unset"]]) {
    const refusal = await refused(stage.skepIn(folder, ...command));
    assert.deepEqual(unsetIn(refusal), [...names, "PORT"].sort());
    assert.doesNotMatch(refusal, /s3cret|--yes/);
  }
  assert.equal(await stage.exec("unset_web", "echo $SECRET_KEY"), "s3cret");
  assert.match(await refused(stage.skepIn(folder, "diff")), /PW is not set, so/);
  dotEnv("");
  await ok(up());
  assert.equal(await stage.exec("unset_web", 'echo "[$SECRET_KEY]"'), "[]");
}

async function dockerWithoutVariables(stage: Stage): Promise<void> {
  const { manager } = stage;
  const environment = { DB_PASSWORD: variable("PW"), KEYBOARD: variable("KEYBOARD") };
  const folder = stage.project("stock", {
    version: "3.9",
    services: { db: { ...IDLE, environment } },
  });
  const stackDeploy = (...variables: readonly string[]) => {
    const flags = ["--detach=false", "-c", join(folder, "compose.yaml")];
    const docker = ["docker", "-H", manager.host, "stack", "deploy", ...flags, "stock"];
    return manager.run("env", ...variables, ...docker);
  };
  await ok(stackDeploy());
  await ok(stackDeploy("PW=s3cret", "KEYBOARD=de"));
  const refusal = await refused(stackDeploy());
  assert.doesNotMatch(refusal, /s3cret|KEYBOARD/);
  assert.equal(await stage.exec("stock_db", "echo $DB_PASSWORD"), "s3cret");
  await ok(stackDeploy("PW=s3cret"));
  const [, advised = ""] = /first run `docker ([^`]+)`/.exec(refusal) ?? [];
  await ok(manager.docker(...advised.split(" ")));
  await ok(stackDeploy());
}

async function otherEnvFile(stage: Stage): Promise<void> {
  const web = { ...IDLE, environment: { STAGE: variable("STAGE") } };
  const [folder, clone] = ["envs", "job/envs"].map((name) => {
    const made = stage.project(name, { services: { web } });
    writeFileSync(join(made, ".env"), "STAGE=production");
    writeFileSync(join(made, ".env.staging"), "STAGE=staging");
    const override = { services: { web: { environment: { STAGE: "test" } } } };
    writeFileSync(join(made, "test.yaml"), JSON.stringify(override));
    return made;
  });
  const up = (...flags: readonly string[]) => stage.skepIn(folder, "up", ...flags);
  const staging = ["--env-file", ".env.staging"];
  await ok(up());
  assert.match(await refused(up(...staging)), /with \.env, and .* of \.env\.staging.*-p envs/);
  assert.match(await refused(up("-f", "compose.yaml", "-f", "test.yaml")), /test\.yaml.*-p envs/);
  await ok(up("-p", "envs-staging", ...staging));
  await ok(stage.skepIn(clone, "up", "--env-file", join(clone, ".env"), "-f", "./compose.yaml"));
  assert.equal(await stage.exec("envs_web", "echo $STAGE"), "production");
  await ok(up("-p", "envs", ...staging));
  await ok(stage.skepIn(clone, "up", ...staging));
  assert.match(await refused(up()), /with \.env\.staging, and .* of \.env\./);
  assert.equal(await stage.exec("envs_web", "echo $STAGE"), "staging");
}

/** The refusal comes before the build, so one idle service can stand in for the running stack. */
async function restoreWithoutArchive(stage: Stage): Promise<void> {
  await ok(stage.skepIn(stage.project("idle/pgx", { services: { db: IDLE } }), "up"));
  const { id } = await stage.container("pgx_db");
  const folder = copyProject(stage.hosts.folder, "pgx");
  writeFileSync(join(folder, ".env"), "RESTORE_FROM=old\nRESTORE_TO=latest\n");
  for (const command of [["up"], ["stack", "deploy", "pgx"], ["up", "pgy"]]) {
    const refusal = await refused(stage.skepIn(folder, ...command));
    assert.match(refusal, /RESTORE_FROM needs COMPOSE_FILE=compose.yaml:compose.archive.yaml/);
  }
  assert.equal((await stage.container("pgx_db")).id, id);
}

export const VALUES: Sequences = {
  "unset-variables": {
    title: "an unset variable empties no running value, and no new credential",
    play: unsetVariables,
  },
  "docker-credentials": {
    title: "the docker CLI can't empty a running password by mistake",
    play: dockerWithoutVariables,
  },
  "other-env-file": {
    title: "a stack that only its folder names gets no values of other files",
    play: otherEnvFile,
  },
  "restore-without-archive": {
    title: "the PostgreSQL stack refuses RESTORE_FROM without its archive's file",
    play: restoreWithoutArchive,
  },
};
