/** The routes that back up a volume, list its snapshots and restore one. */
import { jsonBytes } from "../../../shared/domain/api/json-bytes.ts";
import type { BackupProgress } from "../../../shared/features/volume-backups/backup-report.ts";
import { EXTRACT_PATH } from "../../../shared/features/volume-backups/extract.ts";
import { asking, askLeader } from "../../api/ask-leader.ts";
import { type HandlerOf, json, type Route } from "../../api/route.ts";
import { extract } from "./extract-driver.ts";

const followBackup: HandlerOf<"GET /skep/v1/volumes/backup"> = async ({ query, signal }, ports) => {
  const argumentsJson = jsonBytes({ Name: query.get("name"), Run: query.get("run") });
  const asked = { action: "follow-backup", argumentsJson };
  return json(await askLeader<BackupProgress>(ports, asked, signal));
};

export const BACKUP_ROUTES: readonly Route[] = [
  {
    method: "POST",
    path: "/skep/v1/volumes/backup",
    access: "deploy",
    handler: asking("back-up-volume"),
    about: "Starts or cancels a backup of a volume (`skep volume backup`).",
  },
  {
    method: "GET",
    path: "/skep/v1/volumes/backup",
    access: "deploy",
    handler: followBackup,
    about: "Shows the progress or the outcome of a backup.",
  },
  {
    method: "GET",
    path: "/skep/v1/volumes/backup/folders",
    access: "admin",
    handler: asking("list-folder-repositories"),
    about: "Lists the backups' repositories that are folders of nodes (`skep node retire`).",
  },
  {
    method: "POST",
    path: "/skep/v1/volumes/backup/accept",
    access: "deploy",
    handler: asking("accept-backup-change"),
    about: "Accepts a drop in a backup's size, or the end of a volume's backups.",
  },
  {
    method: "POST",
    path: "/skep/v1/volumes/snapshots",
    access: "deploy",
    handler: asking("list-snapshots"),
    about: "Has a node list the snapshots of a volume (`skep volume snapshots`).",
  },
  {
    method: "GET",
    path: EXTRACT_PATH,
    access: "deploy",
    handler: extract,
    about: "Streams a file or a folder of a snapshot (`skep volume extract`).",
  },
  {
    method: "POST",
    path: "/skep/v1/volumes/restore",
    access: "deploy",
    handler: asking("restore-volumes"),
    about: "Begins to restore volumes, and answers with the move (`skep volume restore`).",
  },
];
