/** The routes that skepd answers itself, without its manager. */
import type { Finding, ListedImage, PrunedNode } from "../domain/api/node-reports.ts";
import type { ImageProgress } from "../domain/images/image-progress.ts";
import type { BuildRequest, BuildsReport, SharedBuild } from "../domain/images/shared-build.ts";
import type { PathReport } from "../domain/volumes/path-report.ts";
import type { UploadAnswer, UploadRequest } from "../features/access/uploads.ts";
import type { LocalBackup } from "../features/cluster-backups/local-backup.ts";
import type { Survey } from "../features/cluster-backups/recovery.ts";
import type { Bytes, Empty, JsonLinesAs } from "./media.ts";

export interface NodePage {
  /** Where the page's server listens. */
  readonly Address: string;
  /** SHA-256 of the certificate. */
  readonly Fingerprint: string;
}

export interface RestoreAddresses {
  /** Where the manager listens for other nodes. The default is 0.0.0.0:2377. */
  readonly listenAddr: string;
  /** The address or interface that other nodes are told. */
  readonly advertiseAddr: string;
  /** The address or interface for traffic between containers. */
  readonly dataPathAddr: string;
}

/** It must have at least one field. The addresses that it leaves out stay. */
export interface Reconnection {
  readonly ListenAddr?: string | undefined;
  readonly AdvertiseAddr?: string | undefined;
  readonly DataPathAddr?: string | undefined;
  /** The addresses of managers, as HOST:PORT. */
  readonly RemoteAddrs?: readonly string[];
}

/** What opens the repository that has the cluster's backups. */
export interface RepositorySecrets {
  readonly repository?: string | undefined;
  readonly password?: string | undefined;
  /** The keys of the storage. */
  readonly credentials?: string | undefined;
  readonly sshKey?: string | undefined;
  readonly knownHosts?: string | undefined;
  /** The certificate that signed the server's, as PEM. */
  readonly ca?: string | undefined;
}

export interface RecoveryRequest {
  /** A machine that manages the recovered cluster already needs none. */
  readonly Sheet?: RepositorySecrets | undefined;
  /** The beginning of the id of the state's backup. The default is the newest. */
  readonly Snapshot?: string | undefined;
  /** The same for volumes, by their names or paths. */
  readonly Take?: Readonly<Record<string, string>> | undefined;
  readonly DryRun?: boolean | undefined;
  /** Leaves out the images that the managers kept. */
  readonly WithoutImages?: boolean | undefined;
  readonly AdvertiseAddr?: string | undefined;
  readonly ListenAddr?: string | undefined;
}

export interface FolderRecovery {
  /** The folder's `Name` in the survey. */
  readonly Name: string;
  /** The snapshot's whole id. */
  readonly Snapshot: string;
  /** The paths inside the folder that the restore leaves out. */
  readonly Without?: readonly string[];
}

export interface NodeRoutes {
  "POST /skep/v1/restore": {
    query: Partial<RestoreAddresses>;
    body: Bytes<"application/vnd.skep.backup">;
    /** This node's id. */
    answer: string;
  };
  "POST /skep/v1/reconnect": { body: Reconnection; answer: Empty };
  "POST /skep/v1/raft/resume": { answer: Empty };
  "GET /skep/v1/network/doctor": { answer: readonly Finding[] };
  "GET /skep/v1/ui": { answer: NodePage };
  "GET /skep/v1/path": {
    query: {
      /** An absolute path. */
      path: string;
    };
    answer: PathReport;
  };

  "GET /skep/v1/images": { answer: readonly ListedImage[] };
  "GET /skep/v1/images/progress": { answer: readonly ImageProgress[] };
  "GET /skep/v1/images/missing": {
    query: {
      /** The node's whole id. */
      node: string;
    };
    answer: readonly string[];
  };
  "GET /skep/v1/images/builds": { answer: BuildsReport };
  "POST /skep/v1/images/builds": { body: BuildRequest; answer: SharedBuild };
  "POST /skep/v1/images/prune": { answer: JsonLinesAs<PrunedNode, "application/json"> };
  "POST /skep/v1/uploads/:id": { body: UploadRequest; answer: UploadAnswer };
  "PUT /skep/v1/uploads/:id/layers/:digest": {
    body: Bytes<"application/gzip">;
    answer: Record<string, never>;
  };

  "GET /skep/v1/backup/local": { answer: readonly LocalBackup[] };
  "POST /skep/v1/backup/local/export": {
    body: {
      Name: string;
      /** Only a backup with `IsLocked` needs it. */
      UnlockKey?: string | undefined;
    };
    answer: Bytes<"application/vnd.skep.backup">;
  };
  "POST /skep/v1/backup/local/leave": {
    query: Partial<RestoreAddresses>;
    /** The addresses to give to the restore. */
    answer: RestoreAddresses;
  };

  "POST /skep/v1/recovery/survey": { body: RecoveryRequest; answer: Survey };
  "POST /skep/v1/recovery/state": { body: RecoveryRequest; answer: { readonly NodeID: string } };
  "POST /skep/v1/recovery/folder": { body: FolderRecovery; answer: Record<string, never> };

  "GET /skep/v1/migration/nodes/:id/ports": {
    /** The ids of the services whose ports the node's kernel takes from the Swarm. */
    answer: readonly string[];
  };
  "POST /skep/v1/migration/nodes/:id/lock": {
    /** It never ends, and the node refuses a second call until the first has broken off. */
    answer: Bytes<"text/plain">;
  };
}
