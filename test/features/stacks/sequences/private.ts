/** What a CI job prints has no password, and a private file is a secret. */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { SKEP } from "../../../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { ok, type Sequences, type Stage } from "../../volumes/sequences/stage.ts";
import { MARKER, markedProject } from "../marked-project.ts";
import { BUILT, builtProject } from "./built-project.ts";

const IDLE = { image: BUSYBOX_IMAGE, init: true, command: ["sleep", "1d"] };
const PLAN = ["plan", "--", process.execPath, SKEP];

/** Returns all that the command has printed, which must have no marker. */
async function quiet(stage: Stage, folder: string, ...args: readonly string[]): Promise<string> {
  const { stdout, stderr } = await stage.skepIn(folder, ...args);
  assert.doesNotMatch(stdout + stderr, new RegExp(MARKER), `skep ${args.join(" ")}`);
  assert.doesNotMatch(stderr, /unknown option/);
  return stdout + stderr;
}

async function assertQuietReports(stage: Stage, folder: string, stack: string): Promise<void> {
  const reports = [
    `service ps --no-trunc ${stack}_web`,
    "status --json",
    "audit --json",
    `events --json --since 10m --until ${new Date().toISOString()}`,
    `stack history --json ${stack}`,
    `service history --json ${stack}_web`,
    `why --json ${stack}_web`,
  ];
  for (const line of reports) await quiet(stage, folder, ...line.split(" "));
  for (const host of stage.hosts.nodes) assert.doesNotMatch(host.log(), new RegExp(MARKER));
}

async function deploysQuietly(stage: Stage): Promise<void> {
  const write = (version: number) => stage.project("marked", markedProject(BUSYBOX_IMAGE, version));
  const folder = write(1);
  await quiet(stage, folder, ...PLAN.toSpliced(1, 0, "--json"), "up");
  assert.match(await quiet(stage, folder, "up"), /Creating service marked_web/);
  write(2);
  assert.match(await quiet(stage, folder, "diff"), /Env\.DB_PASSWORD +\[hidden\] → \[hidden\]/);
  await quiet(stage, folder, "diff", "--json");
  assert.match(await quiet(stage, folder, ...PLAN, "up"), /MemoryBytes +64.* → 128/);
  assert.match(await ok(stage.skepIn(folder, "diff", "--show-values")), /m4rker-1 → m4rker-2/);
  assert.match(await ok(stage.skepIn(folder, "up", "--dry-run")), /m4rker-2/);
  await quiet(stage, folder, "stack", "deploy", "--wait", "marked");
  assert.match(await stage.exec("marked_web", "echo $PLAIN"), /m4rker-2/);
  await quiet(stage, folder, "run", "--rm", "-e", `KEY=${MARKER}`, "web", "true", MARKER);
  await quiet(stage, folder, "exec", "web", "true", MARKER);
  await quiet(stage, folder, "stack", "rollback", "marked");
  const update = ["service", "update", "--env-add", `KEY=${MARKER}`, "missing"];
  assert.match(await quiet(stage, folder, ...PLAN, ...update), /nothing was changed/);
  await assertQuietReports(stage, folder, "marked");
}

async function failsQuietly(stage: Stage): Promise<void> {
  const value = `${MARKER}-value`;
  const o = `addr=127.0.0.1,username=me,password=${value},secret=${value}`;
  const volumes = { share: { driver_opts: { type: "cifs", device: "//127.0.0.1/share", o } } };
  const healthcheck = { test: ["CMD", "ls", value], interval: "1s", retries: 1 };
  const faults = {
    program: [{ command: [`login ${value}`], init: false }, /not found/],
    tini: [{ command: [`login ${value}`] }, /exec \[hidden\] failed/],
    hook: [{ post_start: [{ command: ["ls", value] }] }, /post_start hook ls exited/],
    share: [{ volumes: ["share:/share"] }, /127\.0\.0\.1\/share/],
    health: [{ healthcheck, deploy: { labels: { "skep.start.timeout": "3s" } } }, /ls: \[hidden\]/],
  };
  for (const [name, [fields, reason]] of Object.entries(faults)) {
    const folder = stage.project(name, { services: { web: { ...IDLE, ...fields } }, volumes });
    assert.match(await quiet(stage, folder, "up", "--timeout", "40s"), reason);
    await assertQuietReports(stage, folder, name);
  }
  const unreadable = stage.project("unreadable", { services: { web: IDLE } });
  writeFileSync(join(unreadable, ".env"), `PW="${value}\n`);
  assert.match(await quiet(stage, unreadable, "up"), /unterminated quoted value/);
  const compose = { services: { web: { ...BUILT, build: { args: { TOKEN: value } } } } };
  const built = builtProject(stage, "argued", "v1", {
    compose,
    steps: ["ARG TOKEN", "RUN ls $TOKEN"],
  });
  assert.match(await quiet(stage, built, "up"), /ls: \$\{TOKEN\}/);
}

/** The project is on a worker's own disk, so that its folder is copied. */
async function copiesAsSecrets(stage: Stage): Promise<void> {
  const [host, folder] = [stage.host(3), "/home/ann/keys"];
  const write = (name: string, text: string, mode = 0o644): void => {
    const path = host.file(join(folder, name));
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text, { mode });
  };
  const skep = (...args: readonly string[]) =>
    host.run("env", "-C", folder, process.execPath, SKEP, "-H", stage.manager.host, ...args);
  for (const name of ["key.pem", "tls/key.pem", "declared"]) write(name, `${MARKER},`, 0o600);
  write("run", "#!/bin/sh\necho ran", 0o700);
  write("tls/cert.pem", "open,");
  const volumes = ["./key.pem:/key.pem:ro", "./tls:/tls:ro", "./run:/start:ro"];
  const services = { web: { ...IDLE, volumes, configs: ["declared"] } };
  write("compose.yaml", JSON.stringify({ services, configs: { declared: { file: "declared" } } }));
  await ok(skep("up"));
  const read = () => stage.exec("keys_web", "cat /key.pem /tls/*.pem /declared; /start");
  assert.equal(await read(), "m4rker,open,m4rker,m4rker,ran");
  assert.equal(await stage.exec("keys_web", "stat -c %a /key.pem /tls/key.pem"), "600\n600");
  const filter = ["--filter", "label=com.docker.stack.namespace=keys"];
  const config = await stage.manager.dockerOk("config", "ls", "-q", ...filter);
  const [{ Spec }] = JSON.parse(await stage.manager.dockerOk("config", "inspect", config));
  assert.ok(!gunzipSync(Buffer.from(Spec.Data, "base64")).includes(MARKER));
  await ok(skep("diff", "--exit-code"));
  write("tls/key.pem", "renewed,");
  assert.doesNotMatch(await ok(skep("diff", "--show-values")), /m4rker|renewed/);
  await ok(skep("up"));
  assert.equal(await read(), "m4rker,open,renewed,m4rker,ran");
}

export const PRIVATE: Sequences = {
  "quiet-deploys": { title: "plans, deploys and histories print no value", play: deploysQuietly },
  "quiet-failures": {
    title: "errors of the engine, hooks and Compose print no value",
    play: failsQuietly,
  },
  "private-files": { title: "a private file reaches its task as a secret", play: copiesAsSecrets },
};
