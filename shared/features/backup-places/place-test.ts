/** The requests and answers of `skep backup to`. */
import type { SecretTexts } from "../volume-backups/repository.ts";
import type { PlaceFault } from "./tests-topic.ts";

export interface PlaceRequest {
  /** `repository` is the place. The leader takes the others from its secrets, if they are left out. */
  readonly Texts: SecretTexts;
  /** A cron expression, or `manual`. Without it, a schedule stays as it is, and a new one is hourly. */
  readonly Schedule?: string | undefined;
}

export interface PlaceTestRequest extends PlaceRequest {
  /** The leader stores these as secrets, if it needs them and has none yet. */
  readonly Spare?: Pick<SecretTexts, "password" | "sshKey">;
  /** The nodes that take no part. */
  readonly Without?: readonly string[] | undefined;
  /** Of the last answer. Repeat the request with it until no node is `waiting`. */
  readonly Query?: string | undefined;
}

export interface NodeTest {
  readonly ID: string;
  readonly Name: string;
  readonly State: "waiting" | "passed" | "failed" | "skipped";
  /** Why the node has failed, or was skipped. */
  readonly Reason?: string;
  readonly Fault?: PlaceFault;
  /** Only for a folder. */
  readonly IsShare?: boolean;
}

export interface PlaceTest {
  readonly Query: string;
  /** The first is the manager that opens the cluster's repository. If it fails, it is the only one. */
  readonly Nodes: readonly NodeTest[];
  /** For SFTP, the line for the server's `authorized_keys`. Absent for a key in another format than OpenSSH's. */
  readonly PublicKey?: string;
  /** The SFTP server's public keys, if that manager has just asked for them. */
  readonly KnownHosts?: string;
}
