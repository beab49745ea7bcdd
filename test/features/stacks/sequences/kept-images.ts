/** Data keep the image that wrote them, whichever client deploys. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { startHostsRegistry } from "../../../lib/registry.ts";
import { eventually } from "../../../lib/wait.ts";
import { ok, refused, type Sequences, SOON_MS, type Stage } from "../../volumes/sequences/stage.ts";
import { builtProject, contentOf } from "./built-project.ts";

const IDLE = { command: ["sleep", "1d"], stop_signal: "SIGKILL" };
const NEWER = /a newer \S+ exists, but \w+ keeps the image/;

/** A vendor publishes a database and a wiki. `move` gives both tags a new content. */
async function vendorOf(stage: Stage) {
  const { address } = await startHostsRegistry(stage.hosts, true);
  const [mongo, wiki] = [`${address}/mongo:8`, `${address}/wiki:1`];
  const move = async (content: string): Promise<void> => {
    const vendor = stage.host(3);
    await vendor.engine("build", "-t", mongo, "-t", wiki, builtProject(stage, "db", content));
    for (const tag of [mongo, wiki]) await vendor.engine("push", tag);
  };
  return { mongo, wiki, move };
}

function service(image: string, volume?: string, more = {}) {
  const deploy = {
    update_config: { monitor: "1s" },
    placement: { constraints: ["node.hostname!=host-3"] },
  };
  return { ...IDLE, image, deploy, ...(volume && { volumes: [`${volume}:/rows`] }), ...more };
}

async function expectContents(stage: Stage, expected: Record<string, string>): Promise<void> {
  const names = Object.keys(expected);
  const found = await Promise.all(names.map(async (one) => [one, await contentOf(stage, one)]));
  assert.deepEqual(Object.fromEntries(found), expected);
}

async function withSkep(stage: Stage): Promise<void> {
  const { mongo, wiki, move } = await vendorOf(stage);
  const up = (environment: object, ...flags: readonly string[]) => {
    const services = {
      db: service(mongo, "rows"),
      dump: service(mongo, undefined, { environment }),
      wiki: service(wiki, "pages"),
    };
    const folder = stage.project("kept", { services, volumes: { rows: {}, pages: {} } });
    return stage.skepIn(folder, "up", ...flags);
  };
  const has = (db: string, kept_wiki: string) =>
    expectContents(stage, { kept_db: db, kept_dump: db, kept_wiki });
  await move("1");
  assert.match(await refused(up({}, "--pull", "never")), /found no image/);
  assert.doesNotMatch(await stage.manager.engine("images"), /mongo|wiki/);
  await ok(up({}));
  const { id } = await stage.container("kept_db");
  await move("2");
  const question = await refused(up({}));
  assert.match(question, /changes nothing.*kept_wiki.*--accept kept-image/s);
  assert.doesNotMatch(await ok(up({}, "--pull", "missing")), NEWER);
  assert.match(await ok(up({ A: "1" })), NEWER);
  assert.equal((await stage.container("kept_db")).id, id);
  await has("1", "1");
  assert.match(await ok(up({ A: "1" }, "--with-registry-auth")), NEWER);
  await has("1", "2");
  await ok(stage.skep("down", "--yes", "kept"));
  await ok(up({}, "--pull", "never"));
  await has("1", "2");
  assert.doesNotMatch(await ok(up({}, "--pull", "always")), NEWER);
  await has("2", "2");
}

async function withDocker(stage: Stage): Promise<void> {
  const { mongo, wiki, move } = await vendorOf(stage);
  const docker = (...args: readonly string[]) => ok(stage.manager.docker(...args));
  const services = {
    db: service(mongo, "rows"),
    dump: service(mongo),
    wiki: service(wiki, "pages"),
  };
  const folder = stage.project("docked", { services, volumes: { rows: {}, pages: {} } });
  const deploy = () =>
    docker("stack", "deploy", "-d", "-c", join(folder, "compose.yaml"), "docked");
  const options = [
    "--stop-signal=KILL",
    "--constraint=node.hostname==host-2",
    "--mount=src=own,dst=/rows",
  ];
  const create = (...flags: readonly string[]) =>
    docker("service", "create", "-d", "--name=bare", ...options, ...flags, mongo, "sleep", "1d");
  const update = (...args: readonly string[]) =>
    docker("service", "update", "-q", "--update-monitor=1s", ...args);
  const reaches = (expected: Record<string, string>) =>
    eventually("the tasks run", 2 * SOON_MS, () =>
      expectContents(stage, expected).then(() => true),
    );
  await move("1");
  await Promise.all([deploy(), create("--no-resolve-image")]);
  await reaches({ docked_db: "1", docked_dump: "1", docked_wiki: "1", bare: "1" });
  const { id } = await stage.container("docked_db");
  await move("2");
  assert.match(await deploy(), NEWER);
  await reaches({ docked_db: "1", docked_dump: "1", docked_wiki: "2" });
  assert.equal((await stage.container("docked_db")).id, id);
  await update("--force", "--env-add=A=1", "bare");
  await expectContents(stage, { bare: "1" });
  await Promise.all([update("--image", mongo, "bare"), update("--image", mongo, "docked_db")]);
  await expectContents(stage, { bare: "2", docked_db: "2" });
  await docker("service", "rollback", "-q", "bare");
  await expectContents(stage, { bare: "1" });

  await move("3");
  await docker("service", "rm", "bare");
  await docker("stack", "rm", "--detach=false", "docked");
  assert.match(await create(), NEWER);
  await deploy();
  await reaches({ docked_db: "2", docked_dump: "2", docked_wiki: "3", bare: "1" });
}

export const KEPT_IMAGES: Sequences = {
  "kept-image": {
    title: "a project's data keep their image, until a deploy asks or it is the user's own",
    hosts: {},
    play: withSkep,
  },
  "kept-database": {
    title: "under the docker CLI, a database keeps its image, with or without a digest",
    hosts: {},
    play: withDocker,
  },
};
