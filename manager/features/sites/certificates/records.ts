/** Reads and writes what this feature stores. */

import type {
  AcmeAccount,
  Cluster,
  HostCertificate,
  IssuedCertificate,
  LocalCa,
} from "../../../../shared/domain/objects.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { newMeta } from "../../../store/new-meta.ts";
import { onlyCluster, theCluster } from "../../../store/the-cluster.ts";
import type { ReadTx, WriteTx } from "../../../store/types.ts";
import type { ServedCertificate } from "./pem-bundle.ts";

export function accountOf(tx: ReadTx): AcmeAccount | undefined {
  return theCluster(tx)?.acme;
}

export function localCaOf(tx: ReadTx): LocalCa | undefined {
  return theCluster(tx)?.localCa;
}

export function changeCluster(tx: WriteTx, change: (cluster: Cluster) => Cluster): void {
  tx.update("cluster", change(onlyCluster(tx)));
}

/** A host that the store does not know has an empty record. */
export function recordOf(tx: ReadTx, host: string): HostCertificate {
  return tx.get("hostCertificate", host) ?? { id: host, meta: newMeta(), uses: [] };
}

export type RecordChange = (record: HostCertificate) => HostCertificate;

export function changeRecord(tx: WriteTx, host: string, change: RecordChange): void {
  const next = change(recordOf(tx, host));
  if (tx.get("hostCertificate", host) === undefined) tx.create("hostCertificate", next);
  else tx.update("hostCertificate", next);
}

export function lifeOf({ notBeforeMs, notAfterMs }: ServedCertificate): number {
  return notAfterMs - notBeforeMs;
}

/** Gives a host its new certificate, which is due after two thirds of its life. */
export function withIssued(
  { id, meta, uses }: HostCertificate,
  certificate: ServedCertificate,
  source: string,
  now: Instant,
): HostCertificate {
  const { chainPem, keyPem, issuer, notBeforeMs, notAfterMs } = certificate;
  const issued: IssuedCertificate = {
    chainPem,
    keyPem,
    source,
    issuer,
    notBeforeMs,
    notAfterMs,
    receivedMs: now,
    renewAtMs: Math.round(notAfterMs - lifeOf(certificate) / 3),
  };
  return { id, meta, uses, issued };
}
