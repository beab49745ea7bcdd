/** Issues certificates as the cluster's root does. */

import { createSigningRequest, issueCertificate } from "../../shared/node/pki.ts";
import type { KeyPair } from "../../shared/node/tls.ts";
import type { ClusterId, NodeId } from "../../shared/util/ids.ts";

/** A manager's, valid for this host name. */
export async function issued(root: KeyPair, name: string): Promise<KeyPair> {
  const { csrPem, keyPem } = await createSigningRequest();
  const certPem = await issueCertificate({
    root,
    csrPem,
    nodeId: name as NodeId,
    role: "manager",
    clusterId: "c" as ClusterId,
    now: Date.now(),
    lifeMs: 0,
  });
  return { certPem, keyPem };
}
