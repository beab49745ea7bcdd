/** Reads when certificates are valid, each one once. */

import { lifeOf } from "../../../../shared/node/pki.ts";
import type { Finding, Scene } from "../../../checks/finding.ts";
import type { Validity } from "./certificates.ts";
import { clusterCertificateFindings } from "./certificates.ts";

/** A new leader of thousands of nodes must not read them all in one turn. */
const READS_A_PASS = 50;
const MAX_KEPT = 20_000;

const known: Map<string, Validity | undefined> = new Map();

export function certificateCheck(scene: Scene): readonly Finding[] {
  let reads = 0;
  if (known.size > MAX_KEPT) known.clear();
  return clusterCertificateFindings(scene, (pem) => {
    if (!known.has(pem) && reads++ < READS_A_PASS) known.set(pem, validityOf(pem));
    return known.get(pem);
  });
}

/** A node's certificate is valid since ever, so the time of its issue stands for the start. */
function validityOf(pem: string): Validity | undefined {
  const life = lifeOf(pem);
  return life && { notBeforeMs: life.issuedMs, notAfterMs: life.notAfterMs };
}
