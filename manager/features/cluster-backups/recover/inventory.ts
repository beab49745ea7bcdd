/** Describes a restored state for skepd, which reads the repositories. Pure. */

import { CONTROL_PORT } from "../../../../shared/domain/nodes/default-ports.ts";
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import type {
  AwaitedVolume,
  BackupSecrets,
  Node,
  Service,
} from "../../../../shared/domain/objects.ts";
import { EXTERNAL } from "../../../../shared/domain/volumes/volume-identity.ts";
import type {
  Inventory,
  InventoryVolume,
} from "../../../../shared/features/cluster-backups/inventory.ts";
import { isBoundSeries } from "../../../../shared/features/volume-backups/repository.ts";
import { onlyCluster } from "../../../store/the-cluster.ts";
import type { ReadTx } from "../../../store/types.ts";
import { isBack, isHeld } from "../../../volumes/awaited.ts";
import { binds } from "../../../volumes/home.ts";
import { recordsOf } from "../../../volumes/records.ts";
import {
  accessOf,
  orRefusal,
  secretsOfLabels,
  secretsOfService,
  secretsOfVolume,
} from "../../../volumes/repository-access.ts";
import { isUnderWay } from "../../../volumes/under-way.ts";
import { reliesOnDump, settingsOf } from "../../volume-backups/labels.ts";
import { askedFor } from "../../volume-backups/lapse.ts";
import { placeOf } from "../../volume-backups/place.ts";
import { backupOf } from "../record.ts";
import { mountersOf, unsavedMounts } from "./nodes-data.ts";
import { standingOf, wasManager } from "./old-nodes.ts";

/** Each try is a process of restic. */
const MAX_BORROWED = 4;

export function inventoryOf(tx: ReadTx, skepVersion: string): Inventory {
  const cluster = onlyCluster(tx);
  const records = recordsOf(tx);
  const [mounters, askers] = [mountersOf(tx), askedFor(tx, tx.all("service"))];
  const secrets = secretsOfAllBackups(tx);
  const volumes = (cluster.awaitedVolumes ?? [])
    .filter((one) => !isBack(records, one))
    .map((one) => {
      const services = (mounters.get(one.name) ?? []).map(({ service }) => service.spec.Name ?? "");
      return {
        ...describe(tx, one, askers.get(one.name), secrets),
        services: [...new Set(services)],
      };
    });
  return {
    clusterId: cluster.id,
    skepVersion,
    ...(cluster.restored && { restored: cluster.restored }),
    services: tx.count("service"),
    nodes: [...tx.all("node")].map((node) => ({
      ID: node.id,
      Hostname: hostnameOf(node),
      Addr: node.status.addr,
      WasManager: wasManager(node),
      controlAddr: controlAddrOf(node),
      standing: standingOf(records, node),
    })),
    volumes,
    unsaved: unsavedMounts(tx),
    hosts: [...tx.all("hostCertificate")].map(({ id }) => id),
    floatingAddresses: (cluster.floatingAddresses ?? []).map(({ address }) => address),
    hasAutolock: cluster.unlockKey.length > 0,
  };
}

function controlAddrOf({ manager, status: { addr } }: Node): string {
  return manager?.addr || `${addr.includes(":") ? `[${addr}]` : addr}:${CONTROL_PORT}`;
}

function describe(
  tx: ReadTx,
  awaited: AwaitedVolume,
  asker: Service | undefined,
  others: readonly BackupSecrets[],
): Omit<InventoryVolume, "services"> {
  const { name, nodeIds, path } = awaited;
  const dump = isHeld(recordsOf(tx), awaited) ? "restored" : reliesOnDump(asker) && "saved";
  const home = tx.get("volumeHome", name);
  const { last, acceptedSnapshot } = tx.get("volumeBackup", name) ?? {};
  const ofFolder = last !== undefined && isBoundSeries(last.series) ? last.series : undefined;
  const series = binds(home) ? home.series : ofFolder;
  const moveId = tx.by("volumeMove", "volume", name).find(isUnderWay)?.id;
  return {
    name,
    nodeIds,
    ...(path !== undefined && { path }),
    ...(dump && { dump }),
    ...(series !== undefined && { series }),
    ...(last !== undefined && last.series === series && { last }),
    ...(acceptedSnapshot !== undefined && { acceptedSnapshot }),
    ...repositoriesOf(tx, name, asker, others),
    isExternal: home?.identity === EXTERNAL,
    ...(moveId !== undefined && { moveId }),
  };
}

/** The cluster's own come first. */
function secretsOfAllBackups(tx: ReadTx): readonly BackupSecrets[] {
  const ofServices = [...tx.all("service")]
    .filter(({ spec }) => settingsOf(spec) !== undefined)
    .map(({ spec }) => secretsOfLabels(tx, spec));
  const all = [backupOf(tx)?.secrets ?? [], ofServices].flat();
  return [...new Map(all.map((one) => [JSON.stringify(one), one])).values()];
}

/**
 * A volume may have snapshots that its service does not lead to: the service is gone, names another
 * place now, or got its backups after the backup of the state. The secrets of others may open
 * those.
 *
 * @param asker the service that wants the volume backed up
 */
function repositoriesOf(
  tx: ReadTx,
  name: string,
  asker: Service | undefined,
  others: readonly BackupSecrets[],
): Pick<InventoryVolume, "repositories" | "accessError"> {
  const own = asker && secretsOfService(tx, asker);
  const place = tx.get("volumeBackup", name)?.last?.place;
  const isThere = (secrets: BackupSecrets): boolean =>
    place === undefined || placeOf(tx, secrets) === place;
  const known = [secretsOfVolume(tx, name), ...others].filter(
    (one) => one.repository !== undefined && isThere(one),
  );
  const borrowed = own !== undefined && isThere(own) ? [] : known.slice(0, MAX_BORROWED);
  let accessError: string | undefined;
  const repositories = [...borrowed, ...(own === undefined ? [] : [own])].flatMap((secrets) => {
    const isOwn = secrets === own;
    const access = orRefusal(() => accessOf(tx, secrets, name));
    if (typeof access !== "string") return { secrets, access, isOwn };
    if (isOwn) accessError = access;
    return [];
  });
  return { repositories, ...(accessError !== undefined && { accessError }) };
}
