/** The node tells data from what a checkout or an image has supplied. Each service has one edit. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { SKEP } from "../../../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { eventually } from "../../../lib/wait.ts";
import { IDLE, isGreen, isRed } from "./edits.ts";
import { makeImage } from "./image-volumes.ts";
import { ok, refused, type Sequences, SOON_MS, type Stage } from "./stage.ts";

interface Edit {
  /** Scripts in the project's folder, before the first and the second deploy. */
  readonly make?: string;
  readonly edit?: string;
  /** A script in the first container. */
  readonly write?: string;
  readonly from: string;
  readonly to?: string;
}

type Edits = Readonly<Record<string, Edit>>;

const COMMIT = "git add -A && git -c user.name=a -c user.email=a@example.com commit -qm a";
const source = (name: string): string => `mkdir ${name}; echo a > ${name}/app.js`;

const HARMLESS: Edits = {
  moved: {
    make: "echo a > app.conf",
    from: "./app.conf:/app.conf",
    edit: "mkdir etc; mv app.conf etc",
    to: "./etc/app.conf:/app.conf",
  },
  deleted: { make: "echo a > init.sql", from: "./init.sql:/init.sql", edit: "rm init.sql" },
  edited: { make: "echo a > b.conf", from: "./b.conf:/b.conf", edit: "sed -i s/a/b/ b.conf" },
  dropped: { make: source("src"), from: "./src:/src" },
  removed: { make: source("old"), from: "./old:/old", edit: "rm -r old" },
  bare: { from: "./logs:/logs", write: "mkdir /logs/app" },
  stray: { from: "./dtaa:/data", edit: "rmdir dtaa", to: "./data:/data" },
  carried: { from: "./db:/db", write: "touch /db/row", edit: "mv db db2", to: "./db2:/db" },
  misnamed: { from: "one:/data", to: "two:/data" },
  seeded: { from: "three:/seeds" },
};

const HARMFUL: Edits = {
  tracked: { make: "echo a > app.db", from: "./app.db:/app.db", write: "echo b > /app.db" },
  uploaded: { make: source("site"), from: "./site:/site", write: "touch /site/photo" },
  away: {
    make: source("web"),
    from: "./web:/web",
    write: "touch /web/row",
    edit: "mv web web.bak",
  },
  mistyped: { from: "one:/var/db", write: "touch /var/db/row", to: "one:/var/bd" },
  reseeded: { from: "three:/seeds", write: "echo b > /seeds/file" },
};

function shell(cwd: string, script = ""): void {
  execFileSync("sh", ["-ec", script], { cwd });
}

/** Deploys the services, makes their edits, and returns the project's folder. */
async function edited(
  stage: Stage,
  name: string,
  edits: Edits,
  up = (folder) => stage.skepIn(folder, "up"),
): Promise<string> {
  for (const host of stage.hosts.nodes) {
    const script = "mkdir /seeds; echo a > /seeds/file";
    await host.engine(
      "run",
      "--name",
      "seeds",
      "--network",
      "none",
      BUSYBOX_IMAGE,
      "sh",
      "-c",
      script,
    );
    await host.engine("commit", "seeds", "seeds");
    await host.engine("rm", "seeds");
  }
  const file = (side: "from" | "to"): string => {
    const services = Object.entries(edits).map(([key, edit]) => [
      key,
      { ...IDLE, image: "seeds", volumes: [edit[side] ?? []].flat() },
    ]);
    const volumes = { one: {}, two: {}, three: {} };
    return stage.project(name, { services: Object.fromEntries(services), volumes });
  };
  const folder = file("from");
  for (const { make } of Object.values(edits)) shell(folder, make);
  await ok(up(folder));
  for (const [key, { write, edit }] of Object.entries(edits)) {
    if (write) await stage.exec(`${name}_${key}`, write);
    shell(folder, edit);
  }
  return file("to");
}

export const LOOKS: Sequences = {
  "harmless-edits": {
    title: "edits that leave no data pass, and a write at the old task's end is found",
    async play(stage) {
      const folder = await edited(stage, "harmless", HARMLESS);
      await ok(stage.skepIn(folder, "up"));
      const command = ["sh", "-c", "trap 'sleep 3; touch /data/row; exit' TERM; sleep 1d & wait"];
      const file = (name: string): string =>
        stage.project("stopping", {
          services: { db: { image: BUSYBOX_IMAGE, command, volumes: [`./${name}:/data`] } },
        });
      await ok(stage.skepIn(file("one"), "up"));
      await ok(stage.skepIn(file("two"), "up"));
      await isRed(stage, /stopping\/one on host-1 \(0 B, last written/);
      shell(file("two"), "rm -r one");
      await isGreen(stage);
    },
  },

  "written-checkout": {
    title: "what a container has written among a checkout's or an image's files is data",
    async play(stage) {
      const committed = {
        make: `${source("lib")}; git init -q; ${COMMIT}`,
        from: "./lib:/app",
        edit: `echo b >> lib/app.js; ${COMMIT}`,
      };
      const folder = await edited(stage, "written", { ...HARMFUL, committed });
      const said = await refused(stage.skepIn(folder, "up"));
      const guarded = [...said.matchAll(/written_(\w+): \S+ no longer/g)].map(([, key]) => key);
      assert.deepEqual(guarded.sort(), Object.keys(HARMFUL).sort(), said);
      assert.match(said, /app\.db on host-1 \(2 B, last written .*volume leave/s);
    },
  },

  "several-writers": {
    title: "one of several writers may drop its mount, and its rename needs --prune, also in CI",
    async play(stage) {
      const writer = { ...IDLE, volumes: ["uploads:/uploads"] };
      const file = (services: object): string =>
        stage.project("writers", {
          services: { web: writer, ...services },
          volumes: { uploads: {} },
        });
      await ok(stage.skepIn(file({ worker: writer, cron: writer }), "up"));
      await stage.exec("writers_web", "touch /uploads/photo");
      await ok(stage.skepIn(file({ worker: writer, cron: IDLE }), "up"));
      const folder = file({ jobs: writer, cron: IDLE });
      assert.match(await refused(stage.skepIn(folder, "up")), /--prune/);
      const { manager } = stage;
      const up = `env -C ${folder} CI=true ${process.execPath} ${SKEP} -H ${manager.host} up`;
      const said = await refused(manager.run("script", "-qefc", up, "/dev/null"));
      assert.match(said, /writers_worker, which the file no longer has/);
      assert.doesNotMatch(said, /y\/N/);
      await ok(stage.skepIn(folder, "up", "--prune"));
      await isGreen(stage);
    },
  },

  "unused-volumes": {
    title: "a volume that no task has written may be rolled back, and shared with a second replica",
    async play(stage) {
      await makeImage(stage.hosts.nodes, "unused");
      const file = (...volumes: string[]): string =>
        stage.project("unused", {
          services: { web: { ...IDLE, image: "unused", volumes } },
          volumes: { cache: {} },
        });
      await ok(stage.skepIn(file(), "up"));
      await ok(stage.skepIn(file("cache:/cache"), "up"));
      await ok(stage.skep("stack", "rollback", "unused"));
      await ok(stage.skep("service", "scale", "unused_web=2"));
      await isGreen(stage);
    },
  },

  "replicas-after-upgrade": {
    title: "what 0.4.0 has scaled stays green, and rolls back without its removed build secret",
    hosts: { release: "0.4.0" },
    async play(stage) {
      await makeImage(stage.hosts.nodes, "scaled");
      const web = { ...IDLE, image: "scaled" };
      const skep = (folder: string, ...args: string[]) =>
        ok(stage.releasedSkep("0.4.0", folder, ...args));
      await skep(stage.project("scaled", { services: { web } }), "up");
      await skep("/", "service", "scale", "scaled_web=2");
      const file = (VERSION: string): string =>
        stage.project("built", {
          services: {
            web: {
              build: { context: ".", secrets: ["npmrc"] },
              ...IDLE,
              image: "built",
              environment: { VERSION },
              deploy: { placement: { constraints: ["node.role==manager"] } },
            },
          },
          secrets: { npmrc: { file: "npmrc" } },
        });
      shell(file("1"), `echo token > npmrc; echo FROM ${BUSYBOX_IMAGE} > Dockerfile`);
      for (const version of ["1", "2"]) await skep(file(version), "up");
      await stage.upgradeAll();
      await stage.manager.dockerOk("secret", "rm", "built_npmrc");
      await ok(stage.skep("stack", "rollback", "built"));
      assert.equal(await stage.exec("built_web", "echo $VERSION"), "1");
      await isGreen(stage);
    },
  },

  "problems-after-upgrade": {
    title: "the problems that 0.5.0 has without any data end with the upgrade",
    hosts: { release: "0.5.0" },
    async play(stage) {
      const skep = (folder: string, ...args: string[]) =>
        stage.releasedSkep("0.5.0", folder, ...args);
      const { removed: _, stray: __, ...known } = HARMLESS;
      const shared = { from: "./up:/up", write: "touch /up/photo" };
      const scaled = { from: "/tmp", to: "/tmp" };
      const edits = { ...known, worker: shared, web: { ...shared, to: shared.from }, scaled };
      const folder = await edited(stage, "old", edits, (one) => skep(one, "up"));
      await ok(skep(folder, "up"));
      await ok(skep(folder, "service", "scale", "old_scaled=2"));
      await eventually(
        "0.5.0 has problems",
        SOON_MS,
        async () => (await skep(folder, "status")).code === 5,
      );
      await stage.upgradeAll();
      await isGreen(stage);
    },
  },
};
