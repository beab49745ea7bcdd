/** Prepares the next root CA when a change of the swarm's spec asks for one. */

import type { RootCa, RootRotation } from "../../shared/domain/objects.ts";
import { createRoot, issuerFacts } from "../../shared/node/pki.ts";
import { crossSign, parseRoot } from "../../shared/node/root-ca.ts";
import type { KeyPair } from "../../shared/node/tls.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { type PreparedRotation, rotationBasis, type WantedRoot } from "./wanted-root.ts";

export async function prepareRotation(
  ca: RootCa,
  wanted: WantedRoot,
  now: Instant,
): Promise<PreparedRotation> {
  const basis = rotationBasis(ca);
  const next = wanted.kind === "new" ? await createRoot(now) : parseRoot(wanted, now);
  // Going back to the root that is being replaced is a rotation too: nodes have left it.
  if (next.certPem === (ca.rotation ?? ca).certPem) return { basis, rotation: undefined };
  return { basis, rotation: await rotationTo(ca, next) };
}

async function rotationTo(ca: RootCa, next: KeyPair): Promise<RootRotation> {
  const { subject, publicKey } = issuerFacts(next.certPem);
  return {
    ...next,
    crossSignedPem: await crossSign(ca, next),
    issuerSubject: subject.toBase64(),
    issuerPublicKey: publicKey.toBase64(),
    askedUpTo: "",
    askedMs: 0,
  };
}
