/** Parses the requests of `skep recover`. No refusal quotes a secret. */
import {
  BACKUP_LABEL_NAME,
  SECRET_LABELS,
} from "../../../../shared/features/volume-backups/backup-secrets.ts";
import { isSnapshotId } from "../../../../shared/features/volume-backups/backups-topic.ts";
import {
  CLUSTER_REPOSITORY,
  parseAccess,
  type RepositoryAccess,
  SecretRefusal,
  type SecretTexts,
} from "../../../../shared/features/volume-backups/repository.ts";
import {
  boolean,
  conform,
  list,
  map,
  object,
  refuse,
  show,
  string,
} from "../../../../shared/util/document.ts";

const SHEET = object({
  repository: string,
  password: string,
  credentials: string,
  sshKey: string,
  knownHosts: string,
  ca: string,
});
const BACKUP = object({
  Sheet: SHEET,
  Snapshot: string,
  Take: map(string),
  DryRun: boolean,
  WithoutImages: boolean,
  AdvertiseAddr: string,
  ListenAddr: string,
});
const FOLDER = object({
  Name: string,
  Snapshot: string,
  Without: list(string),
});

export interface BackupRequest {
  readonly access: RepositoryAccess | undefined;
  /** The beginning of an id. */
  readonly snapshot: string | undefined;
  /** The same for volumes, by their names or paths. */
  readonly take: ReadonlyMap<string, string>;
  readonly isDryRun: boolean;
  readonly withImages: boolean;
  readonly advertiseAddr: string;
  readonly listenAddr: string;
}

export function parseBackupRequest(document: unknown): BackupRequest {
  const { Sheet, Snapshot, Take, DryRun, WithoutImages, AdvertiseAddr, ListenAddr } = conform(
    document,
    BACKUP,
    "",
  );
  if (Snapshot !== undefined && !/^[0-9a-f]{4,64}$/.test(Snapshot))
    refuse("Snapshot", `${show(Snapshot)}: expected the id of a backup`);
  return {
    access: Sheet && accessOf(Sheet),
    snapshot: Snapshot,
    take: new Map(Object.entries(Take ?? {})),
    isDryRun: DryRun === true,
    withImages: WithoutImages !== true,
    advertiseAddr: AdvertiseAddr ?? "",
    listenAddr: ListenAddr || "0.0.0.0:2377",
  };
}

/** Here options stand for the secrets that labels name elsewhere. */
function accessOf(sheet: SecretTexts): RepositoryAccess {
  try {
    return parseAccess(sheet, CLUSTER_REPOSITORY);
  } catch (error) {
    if (!(error instanceof SecretRefusal)) throw error;
    const role = SECRET_LABELS[error.role].name.slice(`${BACKUP_LABEL_NAME}.`.length);
    return refuse("", error.words(`--${role}${role === "repository" ? "" : "-file"}`));
  }
}

export interface FolderRequest {
  readonly name: string;
  readonly snapshot: string;
  readonly without: readonly string[];
}

export function parseFolderRequest(document: unknown): FolderRequest {
  const {
    Name: name = "",
    Snapshot: snapshot = "",
    Without: without = [],
  } = conform(document, FOLDER, "");
  if (!isSnapshotId(snapshot))
    refuse("Snapshot", `${show(snapshot)}: expected a snapshot's whole id`);
  return { name, snapshot, without };
}
