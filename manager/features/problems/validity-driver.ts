/** Reads when certificates are valid, each one once. */
import { readValidity } from "../../../shared/node/x509.ts";
import type { Validity, ValidityOf } from "./certificates.ts";

/** A new leader of thousands of nodes must not read them all in one turn. */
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
  return readValidity(pem);
}
