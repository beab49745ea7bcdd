/**
 * What skepd needs to know of a cluster's state to recover it, or to drill that. Only a manager's
 * code can read a state, so a process of that program prints this as JSON. It holds secrets.
 */
import type { BackupSecrets, GoodBackup } from "../../domain/objects.ts";
import type { RepositoryAccess } from "../volume-backups/repository.ts";
import type { MissingVolume, OldNode, UnsavedMount } from "./recovery.ts";

export interface InventoryNode extends Omit<OldNode, "State"> {
  /** host:port on which it listened as a manager, or would have. */
  readonly controlAddr: string;
  readonly standing: "heard" | "unheard" | "lost";
}

export interface VolumeRepository {
  readonly secrets: BackupSecrets;
  readonly access: RepositoryAccess;
  /** False for the secrets of other backups, which may happen to open this volume's too. */
  readonly isOwn: boolean;
}

export interface InventoryVolume {
  readonly name: string;
  readonly path?: string;
  readonly nodeIds: readonly string[];
  readonly services: readonly string[];
  /** Marks the snapshots of these data. It is absent before their first backup. */
  readonly series?: string;
  readonly last?: Pick<GoodBackup, "snapshot" | "endedMs">;
  readonly acceptedSnapshot?: string;
  /** Where its snapshots may be, the most likely place first. */
  readonly repositories: readonly VolumeRepository[];
  /** What is wrong with its own secrets. */
  readonly accessError?: string;
  /** "saved" goes by its service's labels, so it counts only for a snapshot that says nothing. */
  readonly dump?: MissingVolume["Dump"];
  /** True if somebody made the volume with options or a plugin, which no backup has. */
  readonly isExternal: boolean;
  readonly moveId?: string;
}

export interface Inventory {
  readonly clusterId: string;
  readonly skepVersion: string;
  /** When the state was backed up, and when it was restored. Absent for a cluster that never was. */
  readonly restored?: { readonly backupMs: number; readonly atMs: number };
  readonly services: number;
  readonly nodes: readonly InventoryNode[];
  /** Those that are not back. */
  readonly volumes: readonly InventoryVolume[];
  readonly unsaved: readonly UnsavedMount[];
  readonly hosts: readonly string[];
  readonly floatingAddresses: readonly string[];
  readonly hasAutolock: boolean;
}
