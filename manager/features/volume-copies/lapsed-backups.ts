/** Finds the volumes that are no longer backed up, although their home still has them. */

import { parseFolderName } from "../../../shared/domain/volumes/folders.ts";
import type { Finding, Scene } from "../../checks/finding.ts";
import { binds } from "../../volumes/home.ts";
import { lapseFinding } from "../volume-backups/problems.ts";
import { COPIES_VIEW } from "./copies-loop.ts";

export function lapsedBackupFindings(scene: Scene): readonly Finding[] {
  return [...scene.tx.all("volumeBackup")]
    .filter(({ id, lapse }) => lapse !== undefined && !isRemoved(scene, id))
    .flatMap((record) => lapseFinding(scene, record) ?? []);
}

/** True after `docker volume rm` on the home. `skep volume rm` removes the record itself. */
function isRemoved({ tx, views }: Scene, name: string): boolean {
  const home = tx.get("volumeHome", name);
  if (!binds(home) || parseFolderName(name) !== undefined) return false;
  const list = views.read(COPIES_VIEW)?.holdings.get(home.nodeId);
  return !!list && !list.get(name)?.copies.some(({ role }) => role === "other");
}
