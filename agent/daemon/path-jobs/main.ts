/** The helper that works on users' paths (../../paths/README.md). Each import defines some jobs. */
import "../../features/api-sockets/find-files-driver.ts";
import "../../features/backup-places/folder-driver.ts";
import "../../features/cluster-backups/recover/folder-driver.ts";
import "../../features/problems/mount-check/mounts-driver.ts";
import "../../features/volume-backups/changed-files-driver.ts";
import "../../features/volume-backups/restore-driver.ts";
import "../../features/volumes/storage-check/look-driver.ts";
import "../../paths/look-driver.ts";
import "../../runtime/folders-driver.ts";
import "../../runtime/process/prepare-driver.ts";
import "../../runtime/subpaths-driver.ts";
import "../../volumes/folder-driver.ts";
import { servePathJobs } from "../../paths/jobs-driver.ts";

servePathJobs();
