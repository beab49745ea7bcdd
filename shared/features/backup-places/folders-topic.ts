/** The leader asks a node whether a folder that holds its backups is a mounted share. */
import type { Topic } from "../../domain/topic.ts";
import { boolean, conform, object } from "../../util/document.ts";

/** Its key is the place's hash. The node looks again and again, until the order is withdrawn. */
export interface FolderOrder {
  readonly path: string;
}

export interface FolderReport {
  readonly isShare: boolean;
}

const REPORT = object({ isShare: boolean });

export const BACKUP_FOLDERS: Topic<FolderOrder, FolderReport> = {
  name: "backup-folders",
  parseReport: (document) => ({ isShare: conform(document, REPORT, "").isShare === true }),
  maxReports: 1_000,
};
