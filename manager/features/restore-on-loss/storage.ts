/** Tells whether a volume's backups would be lost with its home. */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { Node } from "../../../shared/domain/objects.ts";
import type { RepositoryAccess } from "../../../shared/features/volume-backups/repository.ts";
import type { ReadTx } from "../../store/types.ts";
import { isReachable } from "../../volumes/home.ts";
import { homedVolumesOf } from "../../volumes/policy.ts";
import { accessOf, orRefusal } from "../../volumes/repository-access.ts";
import type { GuardedVolume } from "./groups.ts";

type StoredVolume = Omit<GuardedVolume, "backup">;

const SERVER = /^(?:s3|rest):(?:https?:\/\/)?(?:[^/]*@)?(?:\[([^\]]+)\]|([^:/]+))(?::(\d+))?/;
const LOOPBACK = /^(?:localhost|127\.[\d.]+|::1)$/;

/** Returns undefined for faulty secrets, with which the next backup fails and says why. */
function accessTo(tx: ReadTx, { home, secrets }: StoredVolume): RepositoryAccess | undefined {
  const access = orRefusal(() => accessOf(tx, secrets, home.id));
  return typeof access === "string" ? undefined : access;
}

/** Returns the file of the last snapshot, if the repository is a folder. */
export function snapshotFileOf(tx: ReadTx, volume: GuardedVolume): string | undefined {
  const { location = "" } = (volume.backup && accessTo(tx, volume)) ?? {};
  return location.startsWith("/") ? `${location}/snapshots/${volume.backup?.snapshot}` : undefined;
}

/** An address only suggests it, so after the loss a restore is tried all the same. */
export function whyStoredThere(
  tx: ReadTx,
  volume: StoredVolume,
  node: Node | undefined,
): string | undefined {
  const { location = "", ssh } = accessTo(tx, volume) ?? {};
  const { missingOn } = volume.record ?? {};
  if (location.startsWith("/")) return missingOn && `${missingOn} does not see them in its folder`;
  const [, ipv6, name = ipv6, port = ssh?.port] = SERVER.exec(location) ?? [];
  const host = (ssh?.host ?? name)?.toLowerCase();
  if (host === undefined || !isReachable(node)) return undefined;
  const isNamed = (one: Node): boolean =>
    [one.status.addr, one.status.dataAddr, hostnameOf(one).toLowerCase()].includes(host);
  const isInCluster = LOOPBACK.test(host) || [...tx.all("node")].some(isNamed);
  const publisher = (isInCluster ? [...tx.all("service")] : []).find(({ spec }) =>
    spec.EndpointSpec?.Ports?.some(({ PublishedPort }) => `${PublishedPort}` === port),
  );
  const server = publisher ?? tx.by("service", "httpPlace", host)[0];
  if (isNamed(node) || (LOOPBACK.test(host) && server === undefined))
    return "the repository has that node's address";
  const hasDataThere =
    server &&
    homedVolumesOf(server).some((one) => tx.get("volumeHome", one.name)?.nodeId === node.id);
  return hasDataThere ? "the storage's service has its data there" : undefined;
}
