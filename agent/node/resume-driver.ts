/** Finds out whether a node can return to its cluster with the certificate on its disk. */

import { type NodeCertificates, readCertificates } from "../../shared/node/certificate-files.ts";
import { unusableCertificate } from "./phase.ts";

export type Resumption =
  | { readonly kind: "usable"; readonly certificates: NodeCertificates }
  | { readonly kind: "locked" }
  | { readonly kind: "error"; readonly reason: string };

/** @param unlockKey is empty until the operator has given one */
export async function checkResumption(
  stateDir: string,
  unlockKey: Uint8Array,
): Promise<Resumption> {
  const stored = await readCertificates(stateDir, unlockKey);
  switch (stored.kind) {
    case "locked":
    case "wrong-key":
      return { kind: "locked" };
    case "none":
      return { kind: "error", reason: unusableCertificate(stateDir, "it is missing") };
    case "broken":
      return { kind: "error", reason: unusableCertificate(stateDir, stored.why) };
    case "present":
      return { kind: "usable", certificates: stored.certificates };
  }
}
