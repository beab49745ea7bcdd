/** The named volumes of a runtime, as moves and backups need them. */
import type { Task } from "../../shared/domain/objects.ts";

/** What a runtime knows of a volume besides its files. Process tasks have neither part. */
export interface VolumeSettings {
  readonly labels: Readonly<Record<string, string>>;
  readonly options: Readonly<Record<string, string>>;
}

export const NO_SETTINGS: VolumeSettings = { labels: {}, options: {} };

export interface RuntimeVolume extends VolumeSettings {
  /** See shared/domain/volumes/volume-identity.ts. */
  readonly identity: string;
  /** The folder of the volume's files, as the host names it. */
  readonly hostPath: string;
  /** The host's folder that the volume's options bind. Its files are there, and not at `hostPath`. */
  readonly boundPath?: string | undefined;
}

export interface NamedVolume extends RuntimeVolume {
  readonly name: string;
}

export interface NewVolume extends VolumeSettings {
  /** Asks that the engine's `volume prune` leave the volume alone. Only Docker can do that. */
  readonly survivesPrune?: boolean;
}

/** A container or a process task that runs with a volume. */
export interface VolumeUser {
  /** Names the user in a message, such as `container backup`. */
  readonly title: string;
  readonly isTask: boolean;
  readonly mayWrite: boolean;
  /** Set for a task of a Docker Swarm. */
  readonly swarmService?: string;
}

export interface MountedVolume {
  /** The path in the task. */
  readonly target: string;
  readonly hostPath: string;
}

export interface RuntimeVolumes {
  /** Precedes each path of the host. It is empty unless skepd runs in a container. */
  readonly root: string;
  /** Returns a folder of the host on the file system where new volumes lie. */
  basePath(signal: AbortSignal): Promise<string>;
  /** Returns the host's id of a task's root, which is 0 unless the engine remaps users. */
  rootUid(signal: AbortSignal): Promise<number>;
  find(name: string, signal: AbortSignal): Promise<RuntimeVolume | undefined>;
  /** True if the engine itself would make a plain volume for a mount that names a share. */
  ignoresMountOptions?(signal: AbortSignal): Promise<boolean>;
  /** Returns the name of the volume's substitute if tasks use that, and otherwise its own. */
  lastUsedName?(name: string, signal: AbortSignal): Promise<string>;
  list(signal: AbortSignal): Promise<readonly NamedVolume[]>;
  /** Calls the listener whenever a volume is deleted, by anyone. Ends when the engine's stream does. */
  followRemovals?(listener: (name: string) => void, signal: AbortSignal): Promise<void>;
  /** Leaves a volume that exists as it is. */
  create(name: string, settings: NewVolume, signal: AbortSignal): Promise<void>;
  /**
   * Deletes the volume, and the ended containers of tasks that mount it.
   *
   * @returns false if the volume stays, because another container mounts it
   */
  remove(name: string, signal: AbortSignal): Promise<boolean>;
  users(name: string, signal: AbortSignal): Promise<readonly VolumeUser[]>;
  /**
   * Names a container of the task's service that may write the volume or folder, and that another node or
   * a Docker Swarm has started. Absent if no other node can have used the runtime.
   */
  otherNodesWriter?(name: string, task: Task, signal: AbortSignal): Promise<VolumeUser | undefined>;
  /** The volumes that a task may write, also those of its image. Absent where tasks have no image. */
  mountedBy?(taskId: string, signal: AbortSignal): Promise<readonly MountedVolume[]>;
}
