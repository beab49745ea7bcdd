import { beforeEach, expect, test } from "vitest";
import { placeHash } from "../../../shared/features/volume-backups/repository.ts";
import { newSshKey, publicKeyOf } from "../../../shared/node/ssh-keys.ts";
import { VolumeCluster } from "../../../test/lib/volume-cluster.ts";
import { newMeta } from "../../store/new-meta.ts";
import { textsOf } from "../../volumes/repository-access.ts";
import { backupOf } from "../cluster-backups/record.ts";
import { removeSchedule, setSchedule } from "../cluster-backups/schedule.ts";
import { setPlace, testPlace } from "./actions.ts";

const SFTP = "sftp:backup@store.example.com:/srv/skep";
const S3 = "s3:https://s3.example.com/bucket";
const KEYS = "AWS_ACCESS_KEY_ID=a\nAWS_SECRET_ACCESS_KEY=b";
const HOSTS = "store.example.com ssh-ed25519 AAAA\n";

let cluster: VolumeCluster;
let orders: Map<string, object>;
let reports: Map<string, object>;
let ids = 0;

beforeEach(async () => {
  cluster = await VolumeCluster.start();
  await cluster.store.update((tx) => {
    for (const node of tx.all("node"))
      tx.update("node", { ...node, role: node.id === "a" ? "manager" : "worker" });
  });
  [orders, reports] = [new Map(), new Map()];
});

async function act(action, document) {
  const view = { reportOf: (id) => reports.get(id), order: (_, rows) => (orders = rows) };
  const now = cluster.clock.now();
  const context = { now, features: [], views: { read: () => view }, newId: () => `id${ids++}` };
  return (await cluster.store.update((tx) => action(document)(tx, now, context))).answer;
}

const ask = (Texts, more = {}) =>
  act(testPlace, { Texts, Spare: { password: `made${ids++}`, sshKey: newSshKey() }, ...more });
const states = ({ Nodes }) => Nodes.map(({ State }) => State);
const present = () => cluster.store.view((tx) => textsOf(tx, backupOf(tx).secrets));
const secrets = () => cluster.store.view((tx) => [...tx.all("secret")].map(({ id }) => id));

async function setUp(Texts) {
  await ask(Texts);
  await act(setPlace, { Texts });
  const place = placeHash(Texts.repository);
  const row = { id: `${place}/_cluster`, place, volume: "_cluster", series: "s", nodeId: "a" };
  await cluster.store.update((tx) => {
    if (!tx.get("backupRepository", row.id))
      tx.create("backupRepository", { ...row, meta: newMeta(), endedMs: 1 });
  });
  return present();
}

test("a manager opens the place first, and no other node gets the password", async () => {
  await ask({ repository: SFTP });
  expect([orders.size, secrets().length]).toEqual([0, 2]);
  const { PublicKey } = await ask({ repository: SFTP });
  const { access } = orders.get("a");
  expect([...orders]).toMatchObject([["a", { action: "open", scansHost: true }]]);
  expect([PublicKey, secrets().length]).toEqual([publicKeyOf(access.ssh.key), 2]);

  reports.set("a", { knownHosts: HOSTS });
  const waiting = await ask({ repository: SFTP }, { Without: ["host-c"] });
  expect(states(waiting)).toEqual(["passed", "waiting", "skipped"]);
  expect([...orders.keys()]).toEqual(["a", "b"]);
  expect(orders.get("b")).toMatchObject({ action: "find", access: { ssh: { knownHosts: HOSTS } } });
  expect(JSON.stringify(orders.get("b"))).not.toContain(access.password);

  reports.set("b", { error: "no route" }).set("c", {});
  expect(states(await ask({ repository: SFTP }))).toEqual(["passed", "failed", "passed"]);
  expect([orders.size, cluster.store.view(backupOf)]).toEqual([0, undefined]);
});

test("a second run changes no secret, and keeps the schedule's times", async () => {
  const first = await setUp({ repository: SFTP, knownHosts: HOSTS });
  await act(setSchedule, { Schedule: "@daily" });
  const before = secrets();
  expect(await setUp({ repository: SFTP })).toEqual(first);
  expect(secrets()).toEqual(before);
  expect(cluster.store.view(backupOf)).toMatchObject({
    schedule: "@daily (UTC)",
    servesStacks: true,
  });
  expect(orders.get("a")).toMatchObject({ heldSeries: "s", scansHost: false });
});

test("another password is refused where backups need the old one", async () => {
  const first = await setUp({ repository: S3, credentials: KEYS, password: "mine" });
  for (const action of [testPlace, setPlace])
    await expect(act(action, { Texts: { repository: S3, password: "other" } })).rejects.toThrow(
      "another password",
    );
  await act(setSchedule, { Stacks: false });
  await act(removeSchedule, {});
  expect(await setUp({ repository: S3 })).toEqual(first);
});

test("another place gets the password, but none of the storage's keys", async () => {
  const first = await setUp({ repository: S3, credentials: KEYS });
  await expect(ask({ repository: "s3:https://other.example.com/b" })).rejects.toThrow(
    "expected --credentials-file too",
  );
  expect(await setUp({ repository: "/mnt/b" })).toEqual({
    repository: "/mnt/b",
    password: first.password,
  });
  expect(await setUp({ repository: S3 })).toEqual(first);
  const credentials = KEYS.replace("=b", "=new");
  expect(await setUp({ repository: S3, credentials })).toEqual({ ...first, credentials });
});

test.each([
  [{ Texts: { repository: "backups" } }, "the place: expected an absolute path"],
  [{ Texts: { repository: "/b" }, Schedule: "often" }, 'Schedule: "often": expected'],
  [{ Texts: { repository: "/b", password: " " } }, "--password-file: expected more than"],
  [{ Texts: { repository: "/b" }, Without: ["nobody"] }, "not found"],
])("refuses %j, and stores nothing", async ({ Texts, ...more }, text) => {
  await expect(ask(Texts, more)).rejects.toThrow(text);
  expect(secrets()).toEqual([]);
});
