/** The leader's side of backups, on virtual time. A test answers the orders in the nodes' place. */

import { parseAction } from "../../../manager/api/action.ts";
import { addVersion } from "../../../manager/control/file-versions.ts";
import { clusterBackupFindings } from "../../../manager/features/cluster-backups/problems.ts";
import { VOLUME_BACKUPS } from "../../../manager/features/volume-backups/feature.ts";
import { backupMetrics } from "../../../manager/features/volume-backups/metrics.ts";
import { mirrorNotices } from "../../../manager/features/volume-backups/mirrors.ts";
import { backupFindings } from "../../../manager/features/volume-backups/problems.ts";
import { lapsedBackupFindings } from "../../../manager/features/volume-copies/lapsed-backups.ts";
import { newMeta } from "../../../manager/store/new-meta.ts";
import { DutyViews, NO_VIEWS } from "../../../manager/topics/duty-views.ts";
import { utf8Bytes } from "../../../shared/domain/api/json-bytes.ts";
import { BACKUPS } from "../../../shared/features/volume-backups/backups-topic.ts";
import { MIRRORS } from "../../../shared/features/volume-backups/mirrors-topic.ts";
import { newId } from "../../../shared/util/ids.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { seededRng } from "../../../shared/util/rng.ts";
import { mounting, VolumeCluster } from "../../lib/volume-cluster.ts";

export const HOUR_MS = 3_600_000;
export const SNAPSHOT = "5c1f09ab".repeat(8);
export const LABELS = {
  "skep.backup": "0 3 * * *",
  "skep.backup.repository": "url",
  "skep.backup.password": "password",
};

export let cluster: VolumeCluster;
let feature = VOLUME_BACKUPS;
let lead: AbortController;
let views: DutyViews;
let orders: Map<string, Map<string, object>>;
let reports: Map<string, Map<string, object>>;
let onReport: (nodeId: string) => void;
const rng = seededRng(3);

/** The rows of the mirrors' topic, by node. */
export const mirrors = { orders: new Map(), reports: new Map() };

export const noticesOfMirrors = () => cluster.store.view((tx) => mirrorNotices({ tx, views }));

export function elect(): void {
  lead?.abort();
  orders = new Map();
  lead = new AbortController();
  views = new DutyViews();
  const open = (topic, onChange) => {
    if (topic === MIRRORS) {
      const order = (byNode) => {
        mirrors.orders = byNode;
      };
      return { order, reportsOf: (nodeId) => mirrors.reports.get(nodeId) };
    }
    // The tests answer only the orders for backups.
    if (topic.parseReport !== BACKUPS.parseReport)
      return { order: () => {}, reportsOf: () => undefined };
    onReport = onChange;
    return {
      order: (byNode) => {
        orders = byNode;
      },
      reportsOf: (nodeId) => reports.get(nodeId),
    };
  };
  const { store, clock } = cluster;
  const ports = { store, clock, rng, logger: silentLogger, topics: { open }, views };
  feature.actingDuty(ports, lead.signal);
}

export function createSecret(Name: string, text: string): Promise<void> {
  const secret = { id: newId(rng), meta: newMeta(), spec: { Name }, data: utf8Bytes(text) };
  return cluster.store.update((tx) => tx.create("secret", secret));
}

export async function act(action: string, document: object): Promise<object> {
  const argumentsJson = utf8Bytes(JSON.stringify(document));
  const run = parseAction([feature.clusterActions], { action, argumentsJson });
  const now = cluster.clock.now();
  const context = { now, views, newId: () => newId(rng) };
  const { answer } = await cluster.store.update((tx) => run(tx, now, context));
  await cluster.clock.advance(1);
  return JSON.parse(JSON.stringify(answer));
}

export const ordered = () =>
  [...orders].flatMap(([nodeId, rows]) => [...rows].map(([key, one]) => ({ nodeId, key, ...one })));

export async function report(document: object, from = ordered()[0].nodeId): Promise<void> {
  reports.set(from, new Map([[ordered()[0].key, BACKUPS.parseReport(document, "")]]));
  onReport(from);
  await cluster.clock.advance(1);
}

export function succeed(from?: string, { id = SNAPSHOT, bytes = 2048, drops } = {}): Promise<void> {
  const takenMs = cluster.clock.now();
  const snapshots = ordered()[0].volumes.map(({ series }) => ({
    id,
    takenMs,
    bytes,
    series,
  }));
  return report({ state: "done", snapshots, ...(drops && { drops }), pausedMs: 900 }, from);
}

export const summary = () => cluster.list().find(({ Name }) => Name === "data").Backup;
export const metric = (name: string) =>
  cluster.store
    .view((tx) => backupMetrics(tx, cluster.clock.now()))
    .find((family) => family.name === `skep_volume_backup_${name}`)?.samples[0]?.value;

export const problems = () =>
  cluster.store
    .view((tx) => {
      const scene = { tx, now: cluster.clock.now(), views: NO_VIEWS, hasLasted: () => true };
      return [
        ...backupFindings(scene),
        ...lapsedBackupFindings(scene),
        ...clusterBackupFindings(scene),
      ];
    })
    .map(({ title, cause, next }) => `${title}. ${cause} ${next.command}`);

export async function backUp(outcome?: object): Promise<void> {
  await act("back-up-volume", { Name: "data" });
  await succeed(undefined, outcome);
}

export async function setSecret(name: string, text: string): Promise<void> {
  await cluster.store.update((tx) => {
    const [stored] = tx.by("secret", "name", name);
    const next = { ...stored, data: utf8Bytes(text) };
    addVersion(tx, "secret", stored, next, { id: newId(rng), now: cluster.clock.now() });
  });
}

export async function deploy(Labels: object = {}, volumes = ["data"]): Promise<string> {
  await cluster.create("db", mounting(volumes, { Labels: { ...LABELS, ...Labels } }));
  await cluster.run();
  return cluster.nodeOf("db");
}

/** Each test begins with this. */
export const startLeader = () => startLeaderOf(VOLUME_BACKUPS);

export async function startLeaderOf(tested: typeof feature): Promise<void> {
  feature = tested;
  cluster = await VolumeCluster.start();
  reports = new Map();
  await createSecret("url", "/mnt/b");
  await createSecret("password", "first");
  elect();
}
