/** Reads when certificates are valid, each one once. */
import { lifeOf } from "../../../../shared/node/pki.ts";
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

/** A node's certificate is valid since ever, so the time of its issue stands for the start. */
function validityOf(pem: string): Validity | undefined {
  const life = lifeOf(pem);
  return life && { notBeforeMs: life.issuedMs, notAfterMs: life.notAfterMs };
}
