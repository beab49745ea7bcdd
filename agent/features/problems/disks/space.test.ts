import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { silentLogger } from "../../../../shared/util/logger.ts";
import { tempFolder } from "../../../../test/lib/temp-folder.ts";
import { SpaceMeter } from "./space-driver.ts";
import { SpaceWatch } from "./space-loop.ts";
import { boundFolders, spaceUsers } from "./space-users.ts";

const { signal } = new AbortController();
const MIB = 2 ** 20;
const of = (service) => ({ "com.docker.swarm.service.id": service });
const bind = (Source, RW = true) => ({ Type: "bind", Source, RW });

async function measured(isEngineWell: boolean) {
  const folder = tempFolder();
  const files = {
    "engine/containers/w1/w1-json.log": 4,
    "engine/containers/w2/w2-json.log": 5,
    "engine/volumes/data/_data/table": 7,
    "engine/volumes/data.old.t1/_data/table": 6,
    "uploads/picture": 3,
  };
  for (const [name, mib] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), Buffer.alloc(mib * MIB, 1));
  }
  const containers = [
    { Id: "w1", Names: ["/web.1"], Labels: of("web"), Mounts: [bind(join(folder, "uploads"))] },
    { Id: "w2", Names: ["/web.2"], Labels: of("web") },
    { Id: "d", Names: ["/db.1"], Labels: of("db"), Mounts: [{ Type: "volume", Name: "data" }] },
    { Id: "x", Names: ["/by-hand"], SizeRw: 8 * MIB },
  ];
  const BuildCache = [{ Size: MIB }, { Size: 50 * MIB, Shared: true }];
  const call = async (_, path) => {
    if (!isEngineWell) throw new Error("no answer");
    if (path.startsWith("/system/df")) return { LayersSize: 2 * MIB, BuildCache };
    return path.startsWith("/containers/json") ? containers : { LogPath: `/log${path}` };
  };
  const dataRoot = join(folder, "skepd");
  const meter = new SpaceMeter({ engine: { call }, root: "", dataRoot, logger: silentLogger });
  const users = await meter.measure({ path: join(folder, "engine"), usedBytes: 40 * MIB }, signal);
  const lines = users.map(({ kind, serviceId, name, bytes }) =>
    [kind, serviceId, name, Math.round(bytes / MIB)].filter(Boolean).join(" "),
  );
  return { users, lines };
}

test("adds up a disk by kind and service", async () => {
  const { users, lines } = await measured(true);
  expect(lines).toEqual([
    ...["logs web web.2 9", "layer by-hand 8", "volume db data 7", "old-copy data.old.t1 6"],
    ...["other 4", "folder web 3", "images 2", "build-cache 1"],
  ]);
  expect(users[0].path).toBe("/log/containers/w2/json");
});

test("measures the volumes without an engine", async () => {
  const { lines } = await measured(false);
  expect(lines).toEqual(["other 27", "volume data 7", "old-copy data.old.t1 6"]);
});

test("does not count Podman's log as the container's files too", () => {
  const containers = [{ Id: "c", SizeRw: 90 }];
  const nothing = { usage: {}, logPaths: new Map(), volumes: [], folders: [] };
  const logs = new Map([["c", 80]]);
  expect(spaceUsers({ ...nothing, usedBytes: 90, containers, logs, isPodman: true })).toMatchObject(
    [
      { kind: "logs", bytes: 80 },
      { kind: "layer", bytes: 10 },
    ],
  );
});

test("counts no bound folder twice, and none that a task only reads", () => {
  const Mounts = ["/", "/srv", "/srv/a", "/srv2", "/var/lib/docker/x"].map((p) => bind(p));
  const containers = [{ Labels: of("web"), Mounts: [...Mounts, bind("/etc", false)] }];
  expect(boundFolders(containers, ["/var/lib/docker"])).toEqual(["/srv", "/srv2"]);
});

test("measures only a nearly full disk, once at a time, and pauses after that", async () => {
  let now = 0;
  const runs = [];
  const watch = new SpaceWatch({
    clock: { now: () => now },
    measure: () => new Promise((resolve) => runs.push(resolve)),
    onMeasured() {},
  });
  const usersAt = (percent) =>
    watch.withUsers({ usedBytes: percent, freeBytes: 100 - percent, inodesUsed: 0 }).users;
  expect([usersAt(80), runs.length]).toEqual([undefined, 0]);
  expect([usersAt(95), usersAt(99), runs.length]).toEqual([undefined, undefined, 1]);
  now = 1_000;
  await runs[0](["logs"]);
  expect([usersAt(99), runs.length]).toEqual([["logs"], 1]);
  now = 11_000;
  expect([usersAt(95), runs.length]).toEqual([["logs"], 1]);
  expect([usersAt(99), runs.length]).toEqual([["logs"], 2]);
  expect(usersAt(50)).toBeUndefined();
  await runs[1](["stale"]);
  expect(usersAt(99)).toBeUndefined();
});
