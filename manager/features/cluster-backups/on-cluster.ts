/** Tells whether the cluster's backups may be stored on its own machines. Pure. */

import type { BackupSecrets } from "../../../shared/domain/objects.ts";
import { theCluster } from "../../store/the-cluster.ts";
import type { ReadTx } from "../../store/types.ts";
import { isInFolder, placeText } from "../volume-backups/place.ts";

const SERVER = /^(?:s3|rest|sftp):(?:(?:https?:)?\/\/)?(?:[^/]*@)?(?:\[(.+?)\]|([^:/]+))/;
const LOOPBACK = /^(localhost|127(\.\d+){3}|::1)$/;

/** True for a folder, and for a server at one of the cluster's own names or addresses. */
export function mayBeOnCluster(tx: ReadTx, secrets: BackupSecrets): boolean {
  if (isInFolder(tx, secrets)) return true;
  const [, ipv6, name] = SERVER.exec(placeText(tx, secrets).trim()) ?? [];
  const host = (ipv6 ?? name)?.toLowerCase();
  if (host === undefined) return false;
  const own = [
    ...[...tx.all("node")].flatMap((node) => [node.status.addr, node.description?.hostname]),
    ...(theCluster(tx)?.floatingAddresses ?? []).map(({ address }) => address),
  ];
  return (
    LOOPBACK.test(host) ||
    own.some((one) => one?.toLowerCase() === host) ||
    tx.by("service", "httpPlace", host).length > 0
  );
}
