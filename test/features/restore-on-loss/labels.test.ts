/** Where the label skep.backup.restore is refused, and where it only causes a warning. */
import { beforeEach, expect, test } from "vitest";
import { parseServiceSpec } from "../../../manager/control/service-spec.ts";
import { SERVICE_LABELS } from "../../../manager/process/features.ts";
import { mounting } from "../../lib/volume-cluster.ts";
import { cluster, createSecret, startLeader } from "../volume-backups/backup-leader.ts";

const BACKUPS = {
  "skep.backup": "*/5 * * * *",
  "skep.backup.repository": "remote",
  "skep.backup.password": "password",
};
const RESTORE = { "skep.backup.restore": "15m" };
const BOTH = { ...BACKUPS, ...RESTORE };
const READ = { Type: "volume", Source: "data", Target: "/data", ReadOnly: true };
const bind = (Source, more = {}) => ({ Type: "bind", Source, Target: "/b", ...more });
const create = (name, mounts, Labels, more = {}) =>
  cluster.create(name, mounting(mounts, { Labels, ...more }));

beforeEach(async () => {
  await startLeader();
  await createSecret("remote", "rest:https://backups.example.com/");
});

const BOUND = { DriverConfig: { Options: { type: "none", o: "bind", device: "/srv/b" } } };

test.each([
  ["a bind-mounted folder", ["data", bind("/srv/a")], BOTH, "it needs /srv/a of its node"],
  [
    "a volume that binds a folder",
    [{ ...READ, ReadOnly: false, VolumeOptions: BOUND }],
    BOTH,
    "/srv/b",
  ],
  ["no pause", ["data"], { ...BOTH, "skep.backup.pause": "off" }, "pause no task"],
  ["only a dump", ["data"], { ...BOTH, "skep.backup.command": "dump" }, "pause no task"],
  [
    "replicated data",
    ["d{{.Task.Slot}}"],
    { ...BOTH, "skep.volume.replicated": "on" },
    "newer data",
  ],
  ["a start anywhere", ["data"], { ...BOTH, "skep.volume": "anywhere" }, "without their data"],
  ["no backups", ["data"], RESTORE, "it has no backups"],
  ["backups that are off", ["data"], { ...RESTORE, "skep.backup": "none" }, "it has no backups"],
  ["no volume", [], RESTORE, "no local named volume"],
])("refuses the label with %s", async (_name, mounts, labels, text) => {
  await expect(create("db", mounts, labels)).rejects.toThrow(text);
});

test.each([
  ["a file that it only reads", ["data", bind("/etc/app.conf", { ReadOnly: true })], BOTH],
  ["the engine's socket", ["data", bind("/var/run/docker.sock")], BOTH],
  [
    "a command and a pause",
    ["data"],
    { ...BOTH, "skep.backup.command": "dump", "skep.backup.pause": "1m" },
  ],
])("accepts the label with %s", async (_name, mounts, labels) => {
  expect(await create("db", mounts, labels)).toEqual([]);
});

/** Returns the labels that a request stores in the place of `BOTH`. */
function storedFor(labels: object) {
  const specOf = (Labels) => mounting(["data"], { Name: "db", Labels });
  return parseServiceSpec(specOf(labels), SERVICE_LABELS, specOf(BOTH)).Labels;
}

test.each(["off", "False"])("%s removes the label, also beside skep.backup=none", (off) => {
  for (const others of [BACKUPS, { "skep.backup": "none" }])
    expect(storedFor({ ...others, "skep.backup.restore": off })).toEqual(others);
});

test("refuses an empty value, as of an unset variable, and names off", () => {
  expect(() => storedFor({ ...BACKUPS, "skep.backup.restore": "" })).toThrow("like 10m, or off");
});

test("refuses a second replica on the same volume's name", async () => {
  await create("db", ["data"], BOTH);
  await expect(cluster.scale("db", 2)).rejects.toThrow("Run one replica");
});

test.each([
  [{ "skep.backup": "0 * * * *" }, "up to 1 h apart, but skep.backup.restore allows an age of 15m"],
  [{ "skep.backup": "manual" }, "have no schedule"],
  [{ "skep.failover": "never" }, "restores nothing"],
])("warns once of %j", async (labels, text) => {
  expect(await create("db", ["data"], { ...BOTH, ...labels })).toEqual([
    expect.stringContaining(text),
  ]);
  expect(await cluster.restart("db")).toEqual([]);
});

test("refuses a service that shares the volume and lacks the label, in either order", async () => {
  await create("db", ["data"], BOTH);
  await expect(create("web", [READ], {})).rejects.toThrow("web shares volume data with db");
  await create("old", ["files"], {});
  await expect(create("new", ["files"], BOTH)).rejects.toThrow("old shares volume files");
});

test("lets two services get and lose the label one after the other", async () => {
  await create("db", ["data"], BACKUPS);
  await create("web", [READ], {});
  await cluster.scale("web", 0);
  const warning = [expect.stringContaining("not restored automatically while web lacks the label")];
  expect(await cluster.update("db", { Labels: BOTH })).toEqual(warning);
  expect(await cluster.update("web", { Labels: RESTORE })).toEqual([]);
  expect(await cluster.update("web", { Labels: {} })).toEqual(warning);
  expect(await cluster.update("db", { Labels: BACKUPS })).toEqual([]);
});
