/** Edits a real folder at random, also during builds. The builder and its engine are a model. */
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { tempFolder } from "../../../../../test/lib/temp-folder.ts";
import { buildOn, withHolds } from "../../../../project/build-driver.ts";
import { TICK_MS } from "../../../../project/build-stamps-driver.ts";
import { comparerOf } from "./unchanged-builds-driver.ts";

const PATHS = ["a", "b.log", "src/a", "src/deep/b.log", "logs/keep", "logs/x", ".git/HEAD"];
/** Each list with the paths that Docker leaves out for it. */
const IGNORED = {
  "": [],
  "*.log": ["b.log"],
  "**/*.log\n.git": ["b.log", "src/deep/b.log", ".git/HEAD"],
  "logs\n!logs/keep": ["logs/x"],
  "logs\n!logs/keep\nlogs": ["logs/x"],
  "*\n!src": ["a", "b.log", "logs/keep", "logs/x", ".git/HEAD"],
  "s**a": ["src/a"],
  "l**p": [],
};
const NAME = "shop-web:latest";

class World {
  readonly folder = tempFolder();
  readonly context = join(this.folder, "app");
  readonly env = { XDG_CACHE_HOME: tempFolder(), DOCKER_CONFIG: tempFolder() };
  readonly tags = new Map([["local:1", { Id: "local-0" }]]);
  readonly registry = new Map([["remote:1", "remote-0"]]);
  fields = {};
  running = "";
  builds = 0;
  asked = 0;

  constructor(from = "local:1") {
    this.write("Dockerfile", `FROM ${from}\nCOPY . .\n`);
    this.write("../argument", "0");
  }

  write(path: string, text: string): void {
    const file = join(this.context, path);
    fs.mkdirSync(dirname(file), { recursive: true });
    fs.writeFileSync(file, text);
    // As after `tar x` or `rsync -t`, neither the size nor this time tells of an edit.
    fs.utimesSync(file, 1, 1);
  }

  read(path: string): string | undefined {
    const file = join(this.context, path);
    return fs.existsSync(file) ? fs.readFileSync(file, "utf8") : undefined;
  }

  /** Returns a function that undoes the edit. */
  edit([path, text]: readonly [string, string | undefined]): () => void {
    const before = this.read(path);
    if (path === "local:1") this.tags.set(path, { Id: text });
    else if (path === "remote:1") this.registry.set(path, text);
    else if (text === undefined) fs.rmSync(join(this.context, path), { force: true });
    else this.write(path, text);
    return () => path.endsWith(":1") || this.edit([path, before]);
  }

  /** The image that a build would make now. */
  get freshId(): string {
    const ignored = IGNORED[this.read(".dockerignore") ?? ""];
    const seen = ["Dockerfile", "../argument", ...PATHS.filter((one) => !ignored.includes(one))];
    const [, base] = /FROM (\S+)/.exec(this.read("Dockerfile"));
    const all = [seen.map((one) => this.read(one)), this.tags.get(base) ?? this.registry.get(base)];
    return createHash("sha256").update(JSON.stringify(all)).digest("hex");
  }

  async deploy({ during = [], isUndone = false, isHasty = false } = {}): Promise<void> {
    if (!isHasty) await pause(TICK_MS + 2);
    const readSinceMs = Date.now();
    const build = { context: this.context, args: { A: this.read("../argument") }, ...this.fields };
    const compose = async (_args, _run, override) => {
      this.builds++;
      const undos = during.map((edit) => this.edit(edit));
      const image = { Id: this.freshId };
      for (const tag of [NAME, parse(override).services.web.build.tags[0]])
        this.tags.set(tag, image);
      if (isUndone) for (const undo of undos.reverse()) undo();
    };
    const project = { name: "shop", services: { web: { build } } };
    const resolved = { project, compose, readPaths: [join(this.folder, "argument")] };
    const find = async (name) => this.tags.get(name);
    const engine = { run: {}, find, mark: async () => {}, untag: async () => {} };
    const compare = comparerOf({
      resolved,
      readSinceMs,
      cluster: "one",
      ownImages: [NAME, "shop-base:latest"],
      runningIds: [this.running],
      find,
      askRegistry: async (name) => ++this.asked && this.registry.get(name),
      env: this.env,
    });
    const context = { now: Date.now, note() {} };
    const images = await withHolds(context, (holds) =>
      buildOn(context, engine, { resolved, flags: [], holds, compare }, ["web"]),
    );
    this.running = images.get("web").Id;
  }

  /** Returns how many of that many deploys have built. */
  async buildsIn(deploys: number): Promise<number> {
    const before = this.builds;
    for (let count = 0; count < deploys; count++) await this.deploy();
    return this.builds - before;
  }
}

const digit = fc.constantFrom("0", "1");
const edit = fc.oneof(
  {
    weight: 5,
    arbitrary: fc.tuple(fc.constantFrom(...PATHS), fc.option(digit, { nil: undefined })),
  },
  fc.tuple(fc.constant(".dockerignore"), fc.constantFrom(undefined, ...Object.keys(IGNORED))),
  fc.tuple(fc.constant("Dockerfile"), fc.constantFrom("FROM local:1", "FROM remote:1")),
  fc.tuple(fc.constantFrom("../argument", "local:1", "remote:1"), digit),
);
const step = fc.record({
  before: fc.array(edit, { maxLength: 1 }),
  during: fc.oneof(fc.constant([]), fc.array(edit, { maxLength: 2 })),
  isUndone: fc.boolean(),
  isHasty: fc.constantFrom(false, false, false, true),
});
const start = fc.constantFrom(...Object.keys(IGNORED));

test("safety: no deploy takes an image that a build would not make", { timeout: 120_000 }, () =>
  fc.assert(
    fc.asyncProperty(
      start,
      fc.array(step, { minLength: 6, maxLength: 10 }),
      async (list, steps) => {
        const world = new World();
        for (const path of PATHS) world.write(path, "0");
        world.write(".dockerignore", list);
        for (const { before, ...how } of steps) {
          for (const one of before) world.edit(one);
          const { builds, freshId } = world;
          await world.deploy(how);
          if (world.builds === builds) expect(world.running).toBe(freshId);
        }
        await world.deploy();
        expect(world.running).toBe(world.freshId);
      },
    ),
    { numRuns: 30 },
  ),
);

test("builds once for an unchanged project, and not for an ignored file", async () => {
  const world = new World();
  world.write(".dockerignore", "*.log");
  world.write("b.log", "0");
  expect(await world.buildsIn(3)).toBe(1);
  world.write("b.log", "1");
  expect([await world.buildsIn(1), world.asked]).toEqual([0, 0]);
});

test("asks the registry only where all else is unchanged, and follows its tag", async () => {
  const world = new World("remote:1");
  expect([await world.buildsIn(1), world.asked]).toEqual([1, 0]);
  expect(await world.buildsIn(3)).toBe(1);
  world.registry.set("remote:1", "moved");
  expect(await world.buildsIn(2)).toBe(1);
});

test.each([
  ["a file", ["a", "1"]],
  ["a new file", ["src/new", "1"]],
  ["an argument", ["../argument", "1"]],
])("builds again after an edit of %s that only the build has seen", async (_what, edit) => {
  const world = new World();
  for (const path of ["a", "src/a"]) world.write(path, "0");
  await world.deploy({ during: [edit], isUndone: true });
  expect(await world.buildsIn(2)).toBe(1);
});

test.each([
  ["local:1", "local-0"],
  ["remote:1", "remote-0"],
])("builds again if %s has moved during a build, and then back", async (base, first) => {
  const world = new World(base);
  if (base === "remote:1") await world.deploy();
  await world.deploy({ during: [[base, "moved"]] });
  world.edit([base, first]);
  await world.deploy();
  expect(world.running).toBe(world.freshId);
});

test.each([
  ["a secret", (world) => Object.assign(world.fields, { secrets: [{ source: "token" }] })],
  ["ssh", (world) => Object.assign(world.fields, { ssh: ["default"] })],
  ["pull", (world) => Object.assign(world.fields, { pull: true })],
  ["a remote context", (world) => Object.assign(world.fields, { context: "https://a.example/" })],
  ["a base for any platform", (world) => Object.assign(world.fields, { platforms: ["linux/386"] })],
  ["another builder", (world) => Object.assign(world.env, { BUILDX_BUILDER: "far" })],
  ["a base that no registry names", (world) => world.write("Dockerfile", "FROM unknown")],
  ["another of its builds", (world) => world.write("Dockerfile", "FROM shop-base")],
  ["ONBUILD", (world) => world.tags.set("local:1", { Config: { OnBuild: ["ADD $URL /"] } })],
  ["a cache that is a file", (world) => fs.writeFileSync(`${world.env.XDG_CACHE_HOME}/skep`, "")],
])("always builds with %s", async (_what, prepare) => {
  const world = new World();
  prepare(world);
  expect(await world.buildsIn(3)).toBe(3);
});

test.each([
  ["another build has taken the name", (world) => world.tags.set(NAME, { Id: "other" })],
  ["no service runs the image", (world) => Object.assign(world, { running: "older" })],
  [
    "the builder has a new variable",
    (world) => Object.assign(world.env, { SOURCE_DATE_EPOCH: "1" }),
  ],
  ["a file has a new mode", (world) => fs.chmodSync(join(world.context, "Dockerfile"), 0o755)],
])("builds again if %s", async (_what, change) => {
  const world = new World();
  await world.deploy();
  change(world);
  expect(await world.buildsIn(2)).toBe(1);
});
