/** The answers and parameters that routes of several subjects share. */
import type { Guard } from "../domain/api/guard.ts";

/** An object without fields. */
export type Done = Record<string, never>;

export interface Created {
  readonly ID: string;
}

export interface Warned {
  readonly Warnings: readonly string[];
}

export interface GuardQuery {
  /** `accept` lets a change pass that is probably a mistake. Without that, the leader refuses it. */
  readonly guard?: Guard;
}

export interface DeployQuery extends GuardQuery {
  /** Whether skepd pins the images to their digests. By default, that depends on the client. */
  readonly resolveImage?: "always" | "never";
}
