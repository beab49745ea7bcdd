/** The leader has nodes try a place for backups, before any backup depends on it. */
import type { Topic } from "../../domain/topic.ts";
import { boolean, choice, conform, object, string } from "../../util/document.ts";
import { plainLine } from "../../util/plain-text.ts";
import type { RepositoryAccess } from "../volume-backups/repository.ts";

export type PlaceOrder = { readonly access: RepositoryAccess } & (
  | {
      /** A manager opens the cluster's repository, or creates it. */
      readonly action: "open";
      readonly heldSeries?: string;
      /** The node first asks the SFTP server for its public keys, and then trusts those. */
      readonly scansHost: boolean;
    }
  /** Any other node only looks for that repository, and does not get its password. */
  | { readonly action: "find" }
);

/** The server has refused the ssh key, or the repository has another password. */
export const PLACE_FAULTS = ["ssh-key", "password"] as const;
export type PlaceFault = (typeof PLACE_FAULTS)[number];

export interface PlaceReport {
  readonly error?: string;
  readonly fault?: PlaceFault;
  /** What the scan has found, as lines of a `known_hosts` file. */
  readonly knownHosts?: string;
  /** Only for a folder. */
  readonly isShare?: boolean;
}

const MAX_ERROR_LENGTH = 600;
const REPORT = object({
  error: string,
  fault: choice(...PLACE_FAULTS),
  knownHosts: string,
  isShare: boolean,
});

export const PLACE_TESTS: Topic<PlaceOrder, PlaceReport> = {
  name: "backup-place-tests",
  parseReport(document) {
    const { error, ...report } = conform(document, REPORT, "");
    return { ...report, ...(error !== undefined && { error: plainLine(error, MAX_ERROR_LENGTH) }) };
  },
  maxReports: 10,
};
