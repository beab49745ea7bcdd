/** A deploy runs the images that it built and resolved. */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runCommand, SKEP } from "../../../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { eventually } from "../../../lib/wait.ts";
import { ok, refused, type Sequences, type Stage } from "../../volumes/sequences/stage.ts";
import { BUILT, builtProject, contentOf } from "./built-project.ts";
import { KEPT_IMAGES } from "./kept-images.ts";

const IDLE = { init: true, command: ["sleep", "1d"] };
const PLATFORMS = ["linux/s390x", "linux/arm64", "linux/amd64"];

async function specOf({ manager }: Stage, service: string) {
  return (await manager.api(`/services/${service}`)).Spec;
}

async function tagsOf({ manager }: Stage): Promise<string> {
  return manager.engine("images", "--format", "{{.Repository}}:{{.Tag}}");
}

/** Runs a line of the shell in the folder, where `skep` is the admin's. */
function shell({ manager }: Stage, folder: string, line: string) {
  const skep = `${process.execPath} ${SKEP} -H ${manager.host}`;
  return manager.run("env", "-C", folder, "sh", "-c", line.replace("skep ", `${skep} `));
}

/** Returns a function that runs `skep` as a limited login. Its own engine is the manager's. */
async function logIn(stage: Stage, stack: string) {
  const { manager, hosts } = stage;
  const [login, file] = [`${stack}-ci`, join(hosts.folder, `${stack}.login`)];
  await manager.skepOk("access", "listen");
  const rights = ["--role", "deploy", "--stack", stack, "--address", manager.address];
  await manager.skepOk("access", "create", login, ...rights, "-o", file);
  const env = ["-u", "DOCKER_HOST", "-u", "SKEP_HOST", `DOCKER_CONFIG=${file}.docker`];
  const skep = [process.execPath, SKEP];
  await ok(manager.run("env", ...env, ...skep, "login", file));
  return (folder: string, ...args: readonly string[]) =>
    manager.run("env", "-C", folder, ...env, `DOCKER_CONTEXT=skep-${login}`, ...skep, ...args);
}

/** While the first deploy still builds `slow`, the second takes the name of its `web`. */
async function race(stage: Stage, stack: string, skepIn = stage.skepIn.bind(stage)) {
  const image = `${stack}:1`;
  const web = { ...BUILT, image, build: { context: ".", platforms: PLATFORMS } };
  const dockerfile_inline = `FROM ${BUSYBOX_IMAGE}\nRUN sleep 8 # ${stack}`;
  const slow = { ...IDLE, build: { context: ".", dockerfile_inline } };
  const compose = { services: { web, twin: web, slow, worker: { ...IDLE, image } } };
  const folder = builtProject(stage, stack, "first", { compose });
  const other = builtProject(stage, `${stack}-b`, "second", { compose: { services: { web } } });
  const first = ok(skepIn(folder, "up"));
  const isNamed = async () => (await tagsOf(stage)).includes(image);
  await Promise.race([first, eventually("the first build has the name", 60_000, isNamed)]);
  await Promise.all([first, ok(stage.skepIn(other, "up"))]);
  assert.equal(await contentOf(stage, `${stack}_web`), "first");
  assert.equal(await contentOf(stage, `${stack}_worker`), "first");
  assert.equal(await contentOf(stage, `${stack}-b_web`), "second");
  assert.doesNotMatch(await ok(skepIn(folder, "up")), /Updating/);
  assert.doesNotMatch(await tagsOf(stage), /\.hold-/);
  const { Image } = (await specOf(stage, `${stack}_web`)).TaskTemplate.ContainerSpec;
  assert.ok(Image.startsWith(`${image}@sha256:`), Image);
  assert.equal((await specOf(stage, `${stack}_twin`)).TaskTemplate.ContainerSpec.Image, Image);
}

async function fullDisk(stage: Stage): Promise<void> {
  const { manager } = stage;
  await ok(stage.skepIn(builtProject(stage, "full", "old"), "up"));
  const before = await specOf(stage, "full_web");
  const folder = builtProject(stage, "full", "new");
  const incoming = join(manager.plan.dataRoot, "swarm/images/incoming");
  const cause = /only \d+ MB are free on this node's disk/;
  await manager.runOk("mount", "-t", "tmpfs", "-o", "size=100m", "small", incoming);
  try {
    assert.match(await refused(stage.skepIn(folder, "up")), cause);
    assert.match(
      await refused(stage.skepIn(folder, "stack", "deploy", "full", "--no-build")),
      cause,
    );
    const update = ["service", "update", "-d", "--image", "full-web", "full_web"];
    assert.match(await ok(manager.docker(...update)), cause);
    assert.deepEqual((await specOf(stage, "full_web")).TaskTemplate, before.TaskTemplate);
  } finally {
    await manager.runOk("umount", incoming);
  }
  await ok(stage.skepIn(folder, "up", "--no-build"));
  assert.equal(await contentOf(stage, "full_web"), "new");
}

async function movedBase(stage: Stage, stack: string, skepIn = stage.skepIn.bind(stage)) {
  const [base, name] = [`${stack}-base`, `${stack}_db`];
  const move = (content: string) =>
    stage.manager.engine("build", "-t", base, builtProject(stage, base, content));
  const db = { ...BUILT, volumes: ["rows:/rows"] };
  const folder = stage.project(stack, { services: { db }, volumes: { rows: {} } });
  const up = (...flags: readonly string[]) => skepIn(folder, "up", ...flags);
  const write = (file: string, text: string) => writeFileSync(join(folder, file), text);
  const dockerfile = `FROM ${base}\nCOPY schema /schema\n`;
  write("Dockerfile", dockerfile);
  write("schema", "one");
  await move("16");
  await ok(up());
  const { TaskTemplate } = await specOf(stage, name);
  // Another version of Compose gives the image other labels.
  write("Dockerfile", `${dockerfile}LABEL com.docker.compose.other=1\n`);
  await ok(up());
  await move("17");
  write("README", "The build does not read this file.");
  assert.match(await ok(up("--pull", "missing")), /keeps its image/);
  await ok(skepIn(folder, "diff", "--exit-code"));
  assert.doesNotMatch(await ok(up("--no-build")), /Updating/);
  assert.deepEqual((await specOf(stage, name)).TaskTemplate, TaskTemplate);
  await ok(up());
  await ok(up("--no-build"));
  assert.equal(await contentOf(stage, name), "17");
  write("schema", "two");
  await ok(up("--pull", "missing"));
  assert.equal(await stage.exec(name, "cat /schema"), "two");
}

async function buildSecret(stage: Stage): Promise<void> {
  const web = { ...BUILT, build: { context: ".", secrets: ["npm", "both"] }, secrets: ["both"] };
  const secrets = { npm: { file: "content" }, both: { file: "content" } };
  const steps = ["RUN --mount=type=secret,id=npm cp /run/secrets/npm /seen"];
  const compose = { services: { web }, secrets };
  await ok(stage.skepIn(builtProject(stage, "token", "s3cret", { compose, steps }), "up"));
  assert.equal(await stage.exec("token_web", "cat /seen"), "s3cret");
  const names = await stage.manager.dockerOk("secret", "ls", "--format", "{{.Name}}");
  assert.deepEqual(names.match(/^token_.*/gm), ["token_both"]);
}

async function buildFlags(stage: Stage): Promise<void> {
  const steps = ["ARG WORD", "RUN echo $WORD > /word; cat /proc/sys/kernel/random/uuid > /random"];
  const web = { ...BUILT, build: { context: ".", args: { WORD: "$WORD" } } };
  const root = builtProject(stage, "flags", "one", { compose: { services: { web } }, steps });
  mkdirSync(join(root, "deploy"));
  writeFileSync(join(root, "deploy/all.yaml"), "name: flags\ninclude: [../compose.yaml]\n");
  writeFileSync(join(root, ".env"), "COMPOSE_FILE=deploy/all.yaml\nWORD=hello\n");
  await ok(stage.skepIn(root, "up"));
  assert.equal(await stage.exec("flags_web", "cat /word"), "hello");
  const random = await stage.exec("flags_web", "cat /random");
  assert.doesNotMatch(await ok(shell(stage, root, "skep up -f - < compose.yaml")), /Updating/);
  await ok(stage.skepIn(root, "up", "-f", "compose.yaml", "--no-cache"));
  assert.notEqual(await stage.exec("flags_web", "cat /random"), random);
  assert.equal((await tagsOf(stage)).match(/^skep-build:flags-web_latest-\w+$/gm)?.length, 2);
  assert.match(
    await refused(stage.skepIn(root, "up", "--pull", "often")),
    /always, missing, never/,
  );
}

async function skippedBuild(stage: Stage): Promise<void> {
  const folder = builtProject(stage, "skip", "one", { steps: ["COPY . /all"] });
  const write = (path: string, text: string) => writeFileSync(join(folder, path), text);
  const isSkipped = async (...flags: readonly string[]): Promise<boolean> =>
    (await ok(stage.skepIn(folder, "up", "--detach", ...flags))).includes("is not built again");
  write(".dockerignore", "*.log");
  write("app.log", "one");
  assert.deepEqual([await isSkipped(), await isSkipped()], [false, true]);
  write("app.log", "two");
  assert.deepEqual([await isSkipped(), await isSkipped("--build")], [true, false]);
  await stage.manager.engine("tag", BUSYBOX_IMAGE, BUSYBOX_IMAGE);
  assert.deepEqual([await isSkipped(), await isSkipped()], [false, true]);

  write("content", "two");
  await ok(shell(stage, folder, `docker -H ${stage.manager.host} compose build`));
  const kept = () => stage.manager.runOk("find", join(stage.manager.plan.dataRoot, "swarm/images"));
  const before = await kept();
  assert.match(await ok(stage.skepIn(folder, "diff", "-f", "compose.yaml")), /skip_web/);
  assert.equal(await kept(), before, "a diff packs no image");
  await ok(stage.skepIn(folder, "up"));
  assert.equal(await contentOf(stage, "skip_web"), "two");
  await ok(stage.skepIn(folder, "diff", "--exit-code"));
}

async function afterUpgrade(stage: Stage): Promise<void> {
  const compose = { services: { web: BUILT, worker: { ...IDLE, image: "kept-web" } } };
  const folder = builtProject(stage, "kept", "one", { compose });
  await ok(stage.releasedSkep("0.5.0", folder, "up"));
  assert.match(await refused(stage.skepIn(folder, "up")), /works only with 0\.7\.0 or later/);
  await stage.upgradeAll();
  assert.doesNotMatch(await ok(stage.skepIn(folder, "up")), /Updating/);
  assert.equal((await tagsOf(stage)).match(/^skep-build:/gm)?.length, 1, "one mark, and no hold");
}

/** The hosts of Debian 12 have no Compose 2, so `skep` runs outside them. */
async function oldEngine(stage: Stage): Promise<void> {
  const up = (content: string, steps: readonly string[]) => {
    const file = join(builtProject(stage, "old", content, { steps }), "compose.yaml");
    const args = [SKEP, "-H", stage.manager.host, "up", "-f", file];
    return runCommand(process.execPath, args, { timeoutMs: 120_000 });
  };
  await ok(up("plain", []));
  assert.match(await refused(up("linked", ["COPY --link content /linked"])), /# syntax=docker/);
  assert.doesNotMatch(await refused(up("failing", ["RUN false"])), /# syntax=docker/);
  assert.equal(await contentOf(stage, "old_web"), "plain");
}

export const IMAGES: Sequences = {
  P1: { title: "a build that the cluster cannot keep fails the deploy", play: fullDisk },
  ...KEPT_IMAGES,
  "moved-base": {
    title:
      "a rebuild replaces a task with data only if the image differs and may be taken, also from a limited login",
    async play(stage) {
      await movedBase(stage, "based");
      await movedBase(stage, "crew", await logIn(stage, "crew"));
    },
  },
  P9: { title: "a build's secret stays out of the cluster", play: buildSecret },
  "shared-name": {
    title: "two builds of one name each reach their own stack, also from a limited login",
    async play(stage) {
      await race(stage, "admins");
      await race(stage, "team", await logIn(stage, "team"));
    },
  },
  "build-flags": { title: "builds follow the project's files and --no-cache", play: buildFlags },
  "skipped-build": {
    title: "only a build with unchanged inputs is skipped, and a diff packs no image",
    play: skippedBuild,
  },
  "old-engine": {
    title: "Docker 20.10 builds, and a failure names the line that it needs",
    hosts: { engine: "docker-20" },
    play: oldEngine,
  },
  "containerd-builds": {
    title: "with the containerd store, the upgrade keeps a build, and a name is shared",
    hosts: { engine: "docker-28-containerd", release: "0.5.0" },
    async play(stage) {
      await afterUpgrade(stage);
      await race(stage, "admins");
    },
  },
};
