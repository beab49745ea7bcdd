/** Reads what the requests about backups have in common: a volume, its secrets and a node. */

import type { BackupSecrets, Node } from "../../../shared/domain/objects.ts";
import { shownName, titleOf } from "../../../shared/domain/volumes/folders.ts";
import {
  BACKUP_LABEL_NAME,
  SECRET_ROLES,
} from "../../../shared/features/volume-backups/backup-secrets.ts";
import { object, refuse, type Shape, show, string } from "../../../shared/util/document.ts";
import { plainPath } from "../../../shared/util/plain-path.ts";
import { lookUpNode } from "../../api/lookup.ts";
import type { ReadTx } from "../../store/types.ts";
import { mayTouch } from "../../volumes/owner.ts";
import { secretsOfService, secretsOfVolume } from "../../volumes/repository-access.ts";
import { VolumeView } from "../../volumes/volume-view.ts";
import { findJob } from "./jobs.ts";
import { settingsOf } from "./labels.ts";
import { whyNoPlace } from "./place.ts";

/** The names of secrets, by their role. */
export const SECRETS: Shape<BackupSecrets> = object({
  repository: string,
  password: string,
  credentials: string,
  sshKey: string,
  knownHosts: string,
  ca: string,
  // Only a recovery reads it, because `secretsOf` takes nothing but the roles from a request.
  team: string,
});

/** Returns the name of the home for a volume's name or a folder's path. It need not exist. */
export function homeNamed(tx: ReadTx, typed = ""): string {
  if (typed === "" || typed.length > 4_096)
    refuse("Name", `${show(typed)}: expected a volume's name`);
  if (!typed.startsWith("/")) return typed;
  const names = [...tx.all("volumeBackup")].map(({ id }) => id);
  const [name, ...others] = names.filter((id) => shownName(id) === plainPath(typed));
  if (name !== undefined && others.length === 0) return name;
  const problem = name === undefined ? "no service backs it up" : "several services back it up";
  return refuse("Name", `${show(typed)}: ${problem}. Name it as SERVICE:PATH`);
}

/** The request's own secrets come before those that the labels of the volume's service name. */
export function secretsOf(tx: ReadTx, name: string, given: BackupSecrets = {}): BackupSecrets {
  const service =
    findJob(tx, name)?.service ??
    VolumeView.of(tx)
      .usersOf(name)
      .find(({ service: one }) => settingsOf(one.spec) !== undefined && mayTouch(tx, [one], [name]))
      ?.service;
  const own = SECRET_ROLES.flatMap((role) => (given[role] ? [[role, given[role]]] : []));
  const secrets =
    service === undefined && own.length === 0
      ? secretsOfVolume(tx, name)
      : secretsOfService(tx, service ?? { spec: {} }, Object.fromEntries(own));
  if (secrets.repository !== undefined && secrets.password !== undefined) return secrets;
  const closed = service && whyNoPlace(tx, secrets, service.owner);
  if (closed)
    refuse("", `the backups of ${titleOf(name)} have no place: ${closed}`, "FAILED_PRECONDITION");
  const problem = `no service with the label ${BACKUP_LABEL_NAME} has ${titleOf(name)}`;
  const remedy = "Name the secrets of its backups with --repository and --password";
  return refuse("", `${problem}. ${remedy}`, "FAILED_PRECONDITION");
}

/** Chooses the node that lists the snapshots. A manager has all secrets anyway. */
export function readerOf(tx: ReadTx, name: string, typed: string | undefined): Node {
  const isUp = (node: Node | undefined): node is Node => node?.status.state === "ready";
  if (typed !== undefined) {
    const node = lookUpNode(tx, typed);
    if (!isUp(node))
      refuse("Node", `${show(typed)}: expected a node that is ready`, "FAILED_PRECONDITION");
    return node;
  }
  const home = findJob(tx, name)?.homes[0] ?? tx.get("volumeHome", name);
  const choices = [home && tx.get("node", home.nodeId), ...tx.by("node", "role", "manager")];
  const node = choices.find(isUp);
  return node ?? refuse("", "no manager is ready to read the repository. Name a node with --node");
}
