/** The leader's side of the cluster's backups, on virtual time. The tests answer in the nodes' place. */
import { beforeEach, expect, test } from "vitest";
import { utf8Bytes } from "../../../shared/domain/api/json-bytes.ts";
import { isSeries } from "../../../shared/features/volume-backups/backups-topic.ts";
import {
  act,
  cluster,
  createSecret,
  elect,
  HOUR_MS,
  ordered,
  problems,
  report,
  SNAPSHOT,
  setSecret,
  startLeaderOf,
} from "../../../test/features/volume-backups/backup-leader.ts";
import { onlyCluster } from "../../store/the-cluster.ts";
import { backupStateOf } from "../backup-places/coverage.ts";
import { folderRepositories, noteRepository } from "../volume-backups/place.ts";
import { CLUSTER_BACKUPS } from "./feature.ts";
import { mayBeOnCluster } from "./on-cluster.ts";
import { backupOf, requireSchedule, seriesOf } from "./record.ts";

const Secrets = { repository: "url", password: "password" };
const set = (more: object = {}) => act("set-backup-schedule", { Secrets, ...more });
const record = () => cluster.store.view(backupOf);
const nodes = () => cluster.store.view((tx) => [...tx.all("node")]);

function succeed(): Promise<void> {
  const [{ series }] = ordered();
  const snapshots = [{ id: SNAPSHOT, takenMs: cluster.clock.now(), bytes: 7, series }];
  return report({ state: "done", snapshots });
}

async function changeNode(id: string, change: (node) => object): Promise<void> {
  await cluster.store.update((tx) => {
    const node = tx.get("node", id);
    tx.update("node", { ...node, ...change(node) });
  });
  await cluster.clock.advance(1);
}

const metric = (name: string) =>
  cluster.store
    .view((tx) => CLUSTER_BACKUPS.metrics().families(tx, true, cluster.clock.now()))
    .find((family) => family.name === `skep_cluster_backup_${name}`)?.samples[0]?.value;

beforeEach(async () => {
  await startLeaderOf(CLUSTER_BACKUPS);
  await setSecret("url", "rest:https://me:hunter2@b.example.com/x");
  for (const { id } of nodes())
    await changeNode(id, ({ spec }) => ({ role: "manager", spec: { ...spec, Role: "manager" } }));
});

test("orders a backup when it is due, and takes the secrets back after it", async () => {
  await set({ Schedule: "hourly", Keep: "3" });
  expect(ordered()).toEqual([]);
  await cluster.clock.advance(HOUR_MS);
  const access = { location: "rest:https://me:hunter2@b.example.com/x/_cluster" };
  expect(ordered()).toMatchObject([{ access, keep: { last: 3 } }]);
  await succeed();
  expect(ordered()).toEqual([]);
  expect([record().last.snapshot, metric("size_bytes"), problems()]).toEqual([SNAPSHOT, 7, []]);
});

test.each([
  [{}, "Schedule: expected a cron expression"],
  [{ Schedule: "61 * * * *" }, '"61 * * * *": expected a cron expression'],
  [{ Schedule: "0 0 30 2 *" }, "expected a time in the future"],
  [{ Schedule: "@daily", Keep: "0" }, 'Keep: "0": expected a number'],
  [{ Schedule: "@daily", Timezone: "Mars/Olympus" }, "expected a name like Europe/Berlin"],
  [{ Schedule: "TZ=Asia/Tokyo @daily", Timezone: "UTC" }, "expected only one of them"],
  [{ Schedule: "@daily", Secrets: { repository: "url" } }, "a secret for --password too"],
  [{ Schedule: "@daily", Secrets: { ...Secrets, ca: "x" } }, "--ca: secret not found: x"],
])("refuses %j, and stores nothing", async (request, message) => {
  await expect(set(request)).rejects.toThrow(message);
  expect(record()).toBeUndefined();
});

test("a change keeps what it leaves out, and the schedule holds its secrets", async () => {
  await createSecret("ca", "pem");
  await set({ Schedule: "CRON_TZ=Asia/Tokyo 0 3 * * *", Secrets: { ...Secrets, ca: "ca" } });
  const changed = await set({ Schedule: "0 4 * * *", Keep: "daily=2", Secrets: { ca: "" } });
  expect(changed).toMatchObject({ Schedule: "0 4 * * * (Asia/Tokyo)", Keep: "daily=2" });
  expect(changed.Secrets).toEqual(Secrets);
  const remove = () =>
    cluster.store.view((tx) =>
      CLUSTER_BACKUPS.checkSecret(tx, { kind: "remove", stored: { spec: { Name: "password" } } }),
    );
  expect(remove).toThrow("in use by the cluster's backups");
  await act("back-up-cluster", {});
  await act("remove-backup-schedule", {});
  expect([record(), ordered(), remove()]).toEqual([undefined, [], undefined]);
});

test("a run keeps its id through an election, and when its manager goes down", async () => {
  await set({ Schedule: "manual" });
  await act("back-up-cluster", {});
  const [first] = ordered();
  elect();
  await cluster.clock.advance(1);
  expect(ordered()).toEqual([first]);
  await changeNode(first.nodeId, ({ status }) => ({ status: { ...status, state: "down" } }));
  expect(ordered()).toMatchObject([{ runId: first.runId }]);
  expect(ordered()[0].nodeId).not.toBe(first.nodeId);
  await succeed();
  expect(record().outcome).toMatchObject({ runId: first.runId, failures: 0 });
});

test("a failure is a problem, and another manager tries again", async () => {
  await set({ Schedule: "0 * * * *" });
  for (let step = 0; step < 120 && ordered().length === 0; step++)
    await cluster.clock.advance(30_000);
  const [first] = ordered();
  await report({ state: "failed", message: "the secret of skep.backup.password is wrong" });
  expect(problems()).toEqual([
    expect.stringMatching(/^The backup of the cluster has failed.*--password.* skep backup now$/),
  ]);
  expect(metric("failures")).toBe(1);
  await cluster.clock.advance(60_000);
  expect(ordered()[0].nodeId).not.toBe(first.nodeId);
  await succeed();
  expect(problems()).toEqual([]);
});

test("a folder's backups stay on their manager, and need their repository", async () => {
  await setSecret("url", "/mnt/b");
  await set({ Schedule: "manual" });
  await act("back-up-cluster", {});
  const [{ nodeId, series, heldSeries }] = ordered();
  expect(heldSeries).toBeUndefined();
  await succeed();
  const folder = { Volume: "_cluster", NodeID: nodeId, Secret: "url" };
  expect(cluster.store.view(folderRepositories)).toContainEqual(folder);
  await act("back-up-cluster", {});
  expect(ordered()).toMatchObject([{ nodeId, heldSeries: series }]);
  await report({ state: "failed", message: "it is gone" });
  await act("back-up-cluster", { NewRepository: true });
  expect([ordered()[0].nodeId, ordered()[0].heldSeries]).toEqual([nodeId, undefined]);
});

test.each([
  ["@yearly", 1],
  ["manual", 0],
])("with %s, a volume's first backup starts %i of the cluster", async (Schedule, count) => {
  await set({ Schedule });
  await act("back-up-cluster", {});
  await succeed();
  const lacksVolumes = () => cluster.store.view(backupStateOf).coverage.cluster.lacksVolumes;
  expect(lacksVolumes()).toBe(false);
  const last = { place: "p", series: "s", endedMs: 1 };
  await cluster.store.update((tx) => noteRepository(tx, { id: "data", last }, "a"));
  await cluster.clock.advance(1);
  expect([lacksVolumes(), ordered().length]).toEqual([true, count]);
  await act("back-up-cluster", {});
  await succeed();
  expect([lacksVolumes(), ordered()]).toEqual([false, []]);
});

test.each([
  ["/mnt/b", true],
  ["rest:http://127.0.0.1:8000/x", true],
  ["rest:https://me:pw@[::1]:8000/x", true],
  ["s3:HOST-A:9000/bucket", true],
  ["sftp:me@host-b:/srv", true],
  ["s3:https://s3.example.com/host-a", false],
  ["b2:host-a:path", false],
])("the place %s may be on the cluster's machines: %s", async (place, expected) => {
  await setSecret("url", place);
  expect(cluster.store.view((tx) => mayBeOnCluster(tx, Secrets))).toBe(expected);
});

test("a restored or forced cluster has a series of its own", () => {
  const [restored, succession] = [{ atMs: 2e12 }, { atMs: 2e12 + 1 }];
  const all = [{}, { restored }, { restored, succession }].map((more) =>
    seriesOf({ id: "a".repeat(25), ...more }),
  );
  expect(new Set(all.filter(isSeries)).size).toBe(3);
});

test("the sheet has secrets only on request", async () => {
  await set({ Schedule: "manual" });
  await cluster.store.update((tx) =>
    tx.update("cluster", { ...onlyCluster(tx), unlockKey: utf8Bytes("k".repeat(32)) }),
  );
  const sheet = await act("make-backup-sheet", {});
  expect(sheet).toMatchObject({ IsAutolocked: true, HidesLogin: true });
  expect(JSON.stringify(sheet)).not.toMatch(/hunter2|first|SWMKEY/);
  const whole = await act("make-backup-sheet", { WithSecrets: true });
  expect(JSON.stringify(whole)).toMatch(/hunter2.*first.*SWMKEY/);
});

test("without a schedule, the refusal ends with a whole command that sets one", () => {
  expect(() => cluster.store.view(requireSchedule)).toThrow("`skep backup to PLACE` sets them up");
});
