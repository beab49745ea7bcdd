/** What the decisions about paths are based on. place-paths-driver.ts finds these facts. */

import type { StackSpec } from "../../../shared/domain/api/stack.ts";
import type { VolumeReport } from "../../../shared/domain/api/volume-report.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import type { ConstrainedNode } from "../../../shared/domain/specs/constraint.ts";
import type { PathReport } from "../../../shared/domain/volumes/path-report.ts";
import type { Source } from "../read/lines.ts";

export interface Project {
  readonly stack: string;
  /** The project's folder. */
  readonly folder: string;
  readonly spec: StackSpec;
  /** The stack's stored specs. */
  readonly running: readonly ServiceSpec[];
  /** The project's Compose files. */
  readonly sources?: readonly Source[];
  /** True under a login below admin, which can't look at a node's disk. */
  readonly isLimited?: boolean;
  /** The read-only paths outside the folder that count as the project's: see outside-paths.ts. */
  readonly copiedSources?: ReadonlySet<string>;
  readonly configFiles?: readonly ConfigFile[];
}

/** An entry under `configs:` that has a `file:`. */
export interface ConfigFile {
  readonly key: string;
  /** The config's name in the cluster. */
  readonly name: string;
  readonly path: string;
}

export interface ProjectFile {
  readonly data: Uint8Array;
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  /** True for a private file, which must not become a config. */
  readonly isSecret?: boolean;
}

/** A private file of a copied folder. It is mounted over an empty file of the folder's archive. */
export interface FolderSecret {
  /** Relative to the folder. */
  readonly path: string;
  readonly mode: number;
  /** Absent if the checkout lacks the folder, so that the stored secret stays. */
  readonly data?: Uint8Array;
}

/** See shared/domain/volumes/packed-folders.ts. */
export interface PackedFolder extends Omit<ProjectFile, "mode" | "isSecret"> {
  readonly secrets?: readonly FolderSecret[];
}

export type ProjectFolder = PackedFolder | { readonly why: string; readonly isPrivate?: boolean };

export interface PastTask {
  readonly service: string;
  readonly nodeId: string;
  /** The sources of its bind mounts. */
  readonly sources: readonly string[];
  /** `well` runs or has completed. `ran` has ended, and `never` did not get to start. */
  readonly outcome: "well" | "ran" | "never";
  /** False for the history of a slot. */
  readonly isCurrent: boolean;
}

export interface Facts extends Project {
  readonly nodes: readonly ConstrainedNode[];
  /** The node of the skepd that the CLI talks to. */
  readonly ownNodeId: string;
  /** Whether that node has the very folder that the CLI reads. */
  readonly seesProject: boolean;
  /** By source: as the CLI sees a path inside the project, and as skepd sees any other path. */
  readonly paths: ReadonlyMap<string, PathReport & { readonly birth?: string }>;
  /** By source: the project's files that fit into configs. */
  readonly files: ReadonlyMap<string, ProjectFile>;
  /** By source: the folders that an earlier plan has asked for. */
  readonly folders: ReadonlyMap<string, ProjectFolder>;
  /** The project's folders that are empty, but for files such as `.gitkeep`. */
  readonly bareFolders: ReadonlySet<string>;
  /** The sources that a Compose file writes as absolute paths. No checkout changes them. */
  readonly absoluteSources?: ReadonlySet<string>;
  /** The paths outside the project that only the CLI's machine has, and that can't be copied. */
  readonly uncopiedSources?: ReadonlySet<string>;
  /** The folders inside the project that have a stored source, and a Compose file of their own. */
  readonly innerCheckouts?: readonly string[];
  /** The earlier sources that skepd's node lacks, and that the project no longer names. */
  readonly goneSources?: ReadonlySet<string>;
  readonly homes: readonly VolumeReport[];
  /** Newest first. */
  readonly tasks: readonly PastTask[];
}
