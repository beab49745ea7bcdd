import { beforeEach, expect, test } from "vitest";
import { BACKUP_FOLDERS } from "../../../shared/features/backup-places/folders-topic.ts";
import { coverageText } from "../../../shared/features/cluster-backups/coverage.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import {
  act,
  backUp,
  cluster,
  deploy,
  LABELS,
  setSecret,
  startLeader,
  succeed,
} from "../../../test/features/volume-backups/backup-leader.ts";
import { mounting } from "../../../test/lib/volume-cluster.ts";
import { DutyViews } from "../../topics/duty-views.ts";
import { backupStateOf } from "./coverage.ts";
import { BACKUP_SHARES, followShares } from "./shares-loop.ts";

const SERVER = "rest:https://backup.example.com/shop";

beforeEach(startLeader);

const state = (shares = []) => cluster.store.view((tx) => backupStateOf(tx, shares));
const notices = (shares = []) => state(shares).notices.map(({ text }) => text);

test("a volume with data and without the label takes the headline, until it says none", async () => {
  await cluster.create("db", mounting(["data"]));
  expect(notices()).toEqual([]);
  await cluster.run();
  expect(state().notices).toMatchObject([
    { kind: "no-backup", title: "The volume data has no backup off its machine" },
  ]);
  expect(notices()[0]).toMatch(/Give db the label skep.backup=@daily, or .*none.* An admin sets/);
  await cluster.update("db", { Labels: { "skep.backup": "none" } });
  expect(notices()).toEqual([]);
});

test("a volume that no backup can cover takes the headline too, until its service says none", async () => {
  const DriverConfig = { Name: "local", Options: { type: "nfs", device: ":/share" } };
  const share = { Type: "volume", Source: "share", Target: "/s", VolumeOptions: { DriverConfig } };
  await cluster.create("agent", mounting(["rows", share], { Mode: { Global: {} } }));
  await cluster.run();
  expect(notices()).toEqual([
    expect.stringMatching(/^The volumes rows and share have no backup .* give agent the label/),
  ]);
  await cluster.update("agent", { Labels: { "skep.backup": "none" } });
  expect(notices()).toEqual([]);
});

test("a volume that no service writes does not count", async () => {
  await cluster.create("gone", mounting(["left"]));
  const readOnly = { Type: "volume", Source: "left", Target: "/left", ReadOnly: true };
  await cluster.run();
  await cluster.remove("gone");
  await cluster.create("reader", mounting([readOnly]));
  await cluster.run();
  expect(notices()).toEqual([]);
});

test("a label counts only with a backup in the service's present place", async () => {
  await setSecret("url", SERVER);
  await deploy();
  expect(notices()[0]).toContain("run `skep volume backup data`");
  await backUp();
  expect(notices()).toEqual([]);
  await cluster.create("sidecar", mounting(["data"]));
  await cluster.run();
  expect(notices()).toEqual([]);
  await setSecret("url", `${SERVER}-new`);
  expect(notices()[0]).toContain("run `skep volume backup data`");
});

test("an earlier backup does not count for a volume that is no longer backed up", async () => {
  await setSecret("url", SERVER);
  await deploy();
  await backUp();
  await cluster.update("db", { Labels: {} });
  expect(notices()[0]).toContain("Give db the label");
});

test.each([
  ["a folder", () => "/mnt/b", false],
  ["loopback", () => "rest:http://127.0.0.1:8000/", false],
  ["the home's name", (home) => `rest:http://host-${home}/`, false],
  ["another node", (home) => `rest:http://host-${home === "a" ? "b" : "a"}/`, true],
])("a backup to %s counts only if that is another machine", async (_, placeFor, counts) => {
  await setSecret("url", placeFor(await deploy()));
  await backUp();
  const line = coverageText(state().coverage, 0).split(";")[0];
  expect([line, ...notices()]).toEqual(
    counts
      ? ["every volume has a backup"]
      : ["no backup of volume data off its machine", expect.stringContaining("lost with it")],
  );
});

test("a folder counts while the home reports a share there, also across an election", async () => {
  const home = await deploy(LABELS);
  await backUp();
  const [views, lead] = [new DutyViews(), new AbortController()];
  let [orders, reports] = [new Map(), undefined];
  const topic = { order: (byNode) => (orders = byNode), reportsOf: () => reports };
  const { store, clock } = cluster;
  const topics = { open: () => topic };
  followShares({ store, clock, logger: silentLogger, topics, views }, lead.signal);
  await clock.advance(1);
  const [[key, order]] = orders.get(home);
  expect([orders.size, order]).toEqual([1, { path: "/mnt/b", repositories: ["data"] }]);
  const sharesAfter = (isShare, known = []) => {
    const rowOf = () => BACKUP_FOLDERS.parseReport({ isShare }, key);
    reports = isShare === undefined ? undefined : new Map([[key, rowOf()]]);
    return views.read(BACKUP_SHARES)(known);
  };
  expect(notices(sharesAfter(undefined))).toHaveLength(1);
  const shares = sharesAfter(true);
  expect(notices(shares)).toEqual([]);
  expect(notices(sharesAfter(undefined, shares))).toEqual([]);
  expect(notices(sharesAfter(false, shares))).toHaveLength(1);
  await cluster.create("new", mounting(["logs"], { Labels: LABELS }));
  await cluster.run();
  const asked = () => [...orders.values()].flatMap((rows) => [...rows.values()]);
  expect(asked().flatMap(({ repositories }) => repositories)).toEqual(["data"]);
  await setSecret("url", "/mnt/c");
  await clock.advance(1);
  expect(asked()).toContainEqual({ path: "/mnt/c", repositories: [] });
  expect(orders.get(home).has(key)).toBe(false);
  lead.abort();
});

test("a folder counts as saved if another service backs it up on the same node", async () => {
  const bind = (Source: string) =>
    ({ Type: "bind", Source, Target: "/data", BindOptions: { CreateMountpoint: true } }) as const;
  await setSecret("url", SERVER);
  const node = await deploy({}, [bind("/srv/app")]);
  await act("back-up-volume", { Name: "/srv/app" });
  await succeed();
  const writer = (name: string, path: string) => {
    const TaskTemplate = { Placement: { Constraints: [`node.id==${node}`] } };
    const Labels = { "skep.volume": "shared" };
    return cluster.create(name, mounting([bind(path)], { Labels, TaskTemplate }));
  };
  await writer("cron", "/srv/app");
  await cluster.run();
  expect(cluster.nodeOf("cron")).toBe(node);
  expect(notices()).toEqual([]);
  // A backup leaves out a file system that is mounted inside its folder.
  await writer("other", "/srv/app/disk");
  await cluster.run();
  expect(notices()).toEqual([expect.stringMatching(/^The folder \/srv\/app\/disk has no backup/)]);
});
