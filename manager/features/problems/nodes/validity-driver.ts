/** Reads when certificates are valid, a few new ones in each pass. */

import { isLifeCached, lifeOf } from "../../../../shared/node/pki.ts";
import type { Finding, Scene } from "../../../checks/finding.ts";
import type { Validity } from "./certificates.ts";
import { clusterCertificateFindings } from "./certificates.ts";

/** A new leader of thousands of nodes must not read them all in one turn. */
const READS_A_PASS = 50;

export function certificateCheck(scene: Scene): readonly Finding[] {
  let reads = 0;
  return clusterCertificateFindings(scene, (pem) =>
    isLifeCached(pem) || reads++ < READS_A_PASS ? validityOf(pem) : undefined,
  );
}

/** A node's certificate is valid since ever, so the time of its issue stands for the start. */
function validityOf(pem: string): Validity | undefined {
  const life = lifeOf(pem);
  return life && { notBeforeMs: life.issuedMs, notAfterMs: life.notAfterMs };
}
