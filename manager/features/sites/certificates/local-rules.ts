/** Decides when the local CA and its certificates are made. */

import type { HostCertificate, LocalCa } from "../../../../shared/domain/objects.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import type { ReadTx, WriteTx } from "../../../store/types.ts";
import { changeCluster, localCaOf } from "./records.ts";

export const LOCAL_LIFE_MS: number = 90 * 86_400_000;

/** Returns the local CA, unless it would end before a certificate that it issues now. */
export function usableCaOf(tx: ReadTx, now: Instant): LocalCa | undefined {
  const ca = localCaOf(tx);
  return ca !== undefined && now + LOCAL_LIFE_MS < ca.notAfterMs ? ca : undefined;
}

/** Returns the cluster's CA, which is `fresh` only if there was none. People may have imported it. */
export function ensureLocalCa(tx: WriteTx, fresh: LocalCa, now: Instant): LocalCa {
  const stored = usableCaOf(tx, now);
  if (stored === undefined) changeCluster(tx, (cluster) => ({ ...cluster, localCa: fresh }));
  return stored ?? fresh;
}

/** A certificate that is not valid yet comes from a leader whose clock was ahead. */
export function localDueMs(
  { issued }: HostCertificate,
  ca: LocalCa | undefined,
  now: Instant,
): Instant {
  const isGood = issued !== undefined && issued.source === ca?.name && issued.notBeforeMs <= now;
  return isGood ? issued.renewAtMs : 0;
}
