/** The answers and parameters that routes of several subjects share. */
import type { Consent } from "../domain/api/findings.ts";

/** An object without fields. */
export type Done = Record<string, never>;

export interface Created {
  readonly ID: string;
}

export interface Warned {
  readonly Warnings: readonly string[];
}

export interface DeployQuery extends Consent {
  /** Whether skepd pins the images to their digests. By default, that depends on the client. */
  readonly resolveImage?: "always" | "never";
}
