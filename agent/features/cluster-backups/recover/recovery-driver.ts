/** skepd's part of `skep recover` (manager/features/cluster-backups/recover/README.md). Each call may be repeated. */
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import type { AnswerOf } from "../../../../shared/contract/lookup.ts";
import { shownName, titleOf } from "../../../../shared/domain/volumes/folders.ts";
import type {
  Inventory,
  InventoryVolume,
} from "../../../../shared/features/cluster-backups/inventory.ts";
import type {
  ChosenSnapshot,
  MissingVolume,
  Survey,
} from "../../../../shared/features/cluster-backups/recovery.ts";
import type { Snapshot } from "../../../../shared/features/volume-backups/backups-topic.ts";
import { sleep } from "../../../../shared/node/sleep.ts";
import { Slots } from "../../../../shared/node/slots.ts";
import { compareNames } from "../../../../shared/util/compare-names.ts";
import { ClusterError } from "../../../../shared/util/errors.ts";
import type { RecoveryCalls } from "../../../engine-proxy/adapters/exchange.ts";
import type { Images } from "../../../images/images-driver.ts";
import type { NodeLife } from "../../../membership/lifecycle.ts";
import { refusalOfSwarmRoute } from "../../../membership/swarm-refusal.ts";
import { refusal } from "../../../volumes/volume-store-driver.ts";
import type { Restic, ResticHost } from "../../volume-backups/restic-driver.ts";
import { LocalManager } from "../manager-driver.ts";
import type { ClusterSnapshot } from "../snapshots.ts";
import { chooseBackup, dumpStateOf, earlierBackups } from "./choose.ts";
import { makeScratch, removeTree, restoreFolder } from "./folder-driver.ts";
import { probeNode } from "./probe-driver.ts";
import {
  fetchImages,
  findSnapshot,
  inventoryOf,
  listBackups,
  readState,
} from "./read-backup-driver.ts";
import { type BackupRequest, parseBackupRequest, parseFolderRequest } from "./requests.ts";

export interface RecoveryHost extends ResticHost {
  readonly life: Pick<NodeLife, "status" | "apiSocket" | "restore">;
  readonly images: Pick<Images, "keepSaved">;
}

type Call<Answer> = (document: unknown, signal: AbortSignal) => Promise<Answer>;

const LISTINGS_AT_ONCE = 4;
const PROBES_AT_ONCE = 64;
/** A node lists its volumes for the restored managers within this time. */
const HEARING_MS = 60_000;
const LOOK_AGAIN_MS = 1_000;
const IN_A_CLUSTER =
  "this machine is in a cluster, and a recovery needs one that is in none. --dry-run reads the backups anywhere. " +
  "If that cluster is new and holds nothing, run `skep leave --force` on each of its machines first";

export function recoveryCalls(host: RecoveryHost): RecoveryCalls {
  // The work for a client that was interrupted may not have ended when the next one calls.
  const turn = new Slots(1);
  const { dataRoot } = host.config;
  const scratch = join(dataRoot, "recovery");
  // A cache that outlived the call would hide damage, or keep it after the repository's repair.
  const working = { ...host, config: { dataRoot: scratch } };
  const inTurn =
    <Answer>(call: Call<Answer>): Call<Answer> =>
    (document, signal) =>
      turn.run(signal, async () => {
        await makeScratch(scratch);
        return call(document, signal).finally(() => removeTree(scratch));
      });
  const notes = join(dataRoot, "recovered-folders");
  return {
    survey: inTurn(async (body, signal) => survey(working, parseBackupRequest(body), signal)),
    state: inTurn(async (body, signal) => restoreState(working, parseBackupRequest(body), signal)),
    folder: inTurn((body, signal) => recoverFolder(working, notes, body, signal)),
  };
}

async function survey(
  host: RecoveryHost,
  request: BackupRequest,
  signal: AbortSignal,
): Promise<Survey> {
  const { access, isDryRun } = request;
  if (host.life.status().state === "inactive" || (isDryRun && access !== undefined)) {
    const { backup, inventory } = await openBackup(host, request, signal);
    const Backup = { ...reportOf(backup), Version: inventory.skepVersion };
    return { ...(await describe(host, inventory, request, signal)), Backup };
  }
  const inventory = await presentInventory(host, signal);
  const { backups } = access === undefined ? {} : await listBackups(host, access, signal);
  if (backups?.every(({ clusterId }) => clusterId !== inventory.clusterId))
    throw refusal(IN_A_CLUSTER);
  const { nodeId, remoteManagers, nodeAddr } = host.life.status();
  const Addr = remoteManagers.find((one) => one.nodeId === nodeId)?.addr ?? `${nodeAddr}:2377`;
  return { ...(await describe(host, inventory, request, signal)), Self: { ID: nodeId, Addr } };
}

interface OpenBackup {
  readonly restic: Restic;
  readonly backup: ClusterSnapshot;
  readonly bytes: Buffer;
  readonly inventory: Inventory;
}

async function openBackup(
  host: RecoveryHost,
  { access, snapshot }: BackupRequest,
  signal: AbortSignal,
): Promise<OpenBackup> {
  if (access === undefined)
    throw refusal(
      "this machine is in no cluster. Name the backups with --repository and --password-file",
    );
  const { restic, backups, damage } = await listBackups(host, access, signal);
  const backup = chooseBackup(backups, snapshot, damage, host.clock.now());
  try {
    return { restic, backup, ...(await readState(restic, backup, signal)) };
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    throw refusal(`${error.message}${earlierBackups(backups, backup)}`);
  }
}

/** Waits until the managers know this machine's own volumes, which may be newer than any backup. */
async function presentInventory(
  { life, clock }: RecoveryHost,
  signal: AbortSignal,
): Promise<Inventory> {
  const status = life.status();
  if (status.state === "active" && !status.isManager)
    throw refusal(`${IN_A_CLUSTER}. To continue with a recovery here, promote this node first`);
  const obstacle = refusalOfSwarmRoute(status);
  if (obstacle !== undefined) throw obstacle;
  const manager = new LocalManager(life.apiSocket, clock);
  for (const until = clock.now() + HEARING_MS; clock.now() < until;) {
    const inventory = await inventoryOf(await manager.withState(buffer, signal), "present", signal);
    if (inventory.restored === undefined) throw refusal(IN_A_CLUSTER);
    if (inventory.nodes.some(({ ID, standing }) => ID === status.nodeId && standing === "heard"))
      return inventory;
    await sleep(clock, LOOK_AGAIN_MS, signal);
  }
  throw new ClusterError(
    "UNAVAILABLE",
    "this node has not reported its volumes yet. `skep status` may say why",
  );
}

function reportOf({ id, takenMs, bytes, how }: Snapshot): ChosenSnapshot {
  return { ID: id, Time: new Date(takenMs).toISOString(), Bytes: bytes, ...(how && { How: how }) };
}

async function describe(
  host: RecoveryHost,
  inventory: Inventory,
  { take }: BackupRequest,
  signal: AbortSignal,
): Promise<Survey> {
  const { nodes, volumes } = inventory;
  const [listings, probes] = [new Slots(LISTINGS_AT_ONCE), new Slots(PROBES_AT_ONCE)];
  const taken = nodes.filter(({ standing }) => standing === "heard").map(({ Addr }) => Addr);
  const old = nodes
    .filter(({ standing }) => standing !== "heard")
    .map(async (node) => {
      const { ID, Hostname, Addr, WasManager } = node;
      return {
        ID,
        Hostname,
        Addr,
        WasManager,
        State: await probes.run(signal, () => probeNode(node, taken)),
      };
    });
  const missing = volumes.map((volume) => {
    const wanted = take.get(volume.name) ?? take.get(shownName(volume.name));
    return listings.run(signal, () => describeVolume(host, inventory, volume, wanted, signal));
  });
  const [Nodes, Volumes] = await Promise.all([Promise.all(old), Promise.all(missing)]);
  return {
    ClusterID: inventory.clusterId,
    Services: inventory.services,
    Nodes: Nodes.sort((a, b) => compareNames(a.Hostname, b.Hostname)),
    Volumes,
    Unsaved: inventory.unsaved,
    Hosts: inventory.hosts,
    FloatingAddresses: inventory.floatingAddresses,
    HasAutolock: inventory.hasAutolock,
  };
}

async function describeVolume(
  host: RecoveryHost,
  { restored }: Inventory,
  volume: InventoryVolume,
  wanted: string | undefined,
  signal: AbortSignal,
): Promise<MissingVolume> {
  const found = await findSnapshot(
    host,
    volume,
    { backupMs: restored?.backupMs ?? 0, wanted },
    signal,
  );
  const { snapshot, repository, isFaulty, choices, note } = found;
  const Dump = dumpStateOf(volume, snapshot);
  return {
    Name: volume.name,
    ...(volume.path !== undefined && { Path: volume.path }),
    NodeIDs: volume.nodeIds,
    Services: volume.services,
    ...(snapshot && { Snapshot: reportOf(snapshot) }),
    ...(choices && { Choices: choices.map(reportOf) }),
    ...(repository && { Secrets: repository.secrets }),
    ...(Dump && { Dump }),
    ...(note !== undefined && { Note: note }),
    ...(isFaulty && { IsFaulty: true }),
    ...(volume.moveId !== undefined && { Move: volume.moveId }),
  };
}

/** The images come first, so that a machine that has the state has them too. */
async function restoreState(
  host: RecoveryHost,
  request: BackupRequest,
  signal: AbortSignal,
): Promise<AnswerOf<"POST /skep/v1/recovery/state">> {
  if (host.life.status().state !== "inactive") throw refusal(IN_A_CLUSTER);
  const { restic, backup, bytes } = await openBackup(host, request, signal);
  if (request.withImages) await restoreImages(host, restic, backup, signal);
  const { listenAddr, advertiseAddr } = request;
  const addresses = { listenAddr, advertiseAddr, dataPathAddr: "" };
  return {
    NodeID: await host.life.restore({ ...addresses, isRecovery: true }, Readable.from([bytes])),
  };
}

async function restoreImages(
  host: RecoveryHost,
  restic: Restic,
  backup: ClusterSnapshot,
  signal: AbortSignal,
): Promise<void> {
  const target = join(host.config.dataRoot, "restored");
  try {
    const { images, store } = await fetchImages(restic, backup, target, signal);
    await host.images.keepSaved(images, store, signal);
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    throw refusal(
      `${error.message}. To continue, and build the images again, add --without-images`,
    );
  }
}

async function recoverFolder(
  host: RecoveryHost,
  notes: string,
  document: unknown,
  signal: AbortSignal,
): Promise<AnswerOf<"POST /skep/v1/recovery/folder">> {
  const { name, snapshot: wanted, without } = parseFolderRequest(document);
  const { volumes, restored } = await presentInventory(host, signal);
  const volume = volumes.find((one) => one.name === name);
  if (volume?.path === undefined) throw refusal(`the cluster awaits no backup of ${titleOf(name)}`);
  const { path, nodeIds } = volume;
  const { snapshot, repository, note } = await findSnapshot(
    host,
    volume,
    { backupMs: 0, wanted },
    signal,
  );
  if (snapshot === undefined || repository === undefined) throw refusal(note ?? "it has no backup");
  const { access } = repository;
  const identity = {
    notes: join(notes, `${restored?.atMs}`),
    origin: nodeIds.toSorted().join(" "),
  };
  await restoreFolder(host, { name, path, access, snapshot, without, ...identity }, signal);
  return {};
}
