/** The leader asks a node whether a folder that holds its backups is a mounted share. */
import type { Topic } from "../../domain/topic.ts";
import { boolean, conform, object } from "../../util/document.ts";

/** The node looks again and again, until the order is withdrawn. */
export interface FolderOrder {
  readonly path: string;
  /** The repositories in it that have this node's backups. A share that is mounted later hides them. */
  readonly repositories: readonly string[];
}

export interface FolderReport {
  /** True if the folder is a share, and has all of those repositories. */
  readonly isShare: boolean;
}

const REPORT = object({ isShare: boolean });

export const BACKUP_FOLDERS: Topic<FolderOrder, FolderReport> = {
  name: "backup-folders",
  parseReport: (document) => ({ isShare: conform(document, REPORT, "").isShare === true }),
  maxReports: 1_000,
};
