/** Reads when certificates are valid, each one once. */
import { X509Certificate } from "node:crypto";
import type { Validity, ValidityOf } from "./certificates.ts";

/** Reading one takes about 0.3 ms, and a cluster may have thousands. */
const READS_A_PASS = 50;
const MAX_KEPT = 20_000;

export class Validities {
  readonly #known = new Map<string, Validity | undefined>();

  /** Returns the reader for one pass. */
  reader(): ValidityOf {
    let reads = 0;
    if (this.#known.size > MAX_KEPT) this.#known.clear();
    return (pem) => {
      if (!this.#known.has(pem) && reads++ < READS_A_PASS) this.#known.set(pem, validityOf(pem));
      return this.#known.get(pem);
    };
  }
}

/** Simulated nodes have no real certificate. */
function validityOf(pem: string): Validity | undefined {
  if (!pem.includes("BEGIN CERTIFICATE")) return undefined;
  const { validFrom, validTo } = new X509Certificate(pem);
  return { notBeforeMs: Date.parse(validFrom), notAfterMs: Date.parse(validTo) };
}
