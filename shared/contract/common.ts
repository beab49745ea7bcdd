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
  /** Refuses or accepts a change that is probably a mistake. Without it, the leader only warns. */
  readonly guard?: Guard;
}

export interface DeployQuery extends GuardQuery {
  /** Whether skepd pins the images to their digests. By default, that depends on the client. */
  readonly resolveImage?: "always" | "never";
}
