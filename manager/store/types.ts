/**
 * The store's interface. A read sees one consistent version. A write sees all earlier writes of
 * this leader, and is durable once its promise resolves.
 */

import type {
  Access,
  AuditRecord,
  BackupDrill,
  BackupRepository,
  Cluster,
  ClusterBackup,
  Config,
  HostCertificate,
  LastingVolume,
  MountRecord,
  Network,
  Node,
  NodeMemory,
  OwnedStack,
  OwnedVolume,
  PreviewSettings,
  Receiver,
  Secret,
  Service,
  ServiceMemory,
  SpecRevision,
  StackCommand,
  StackOrigin,
  StackVariables,
  StackVersion,
  Task,
  UploadedImage,
  VolumeBackup,
  VolumeCopy,
  VolumeHome,
  VolumeMove,
} from "../../shared/domain/objects.ts";
import type { Instant } from "../../shared/util/clock.ts";

export interface Tables {
  readonly node: Node;
  readonly service: Service;
  readonly task: Task;
  readonly network: Network;
  readonly cluster: Cluster;
  readonly secret: Secret;
  readonly config: Config;
  readonly specRevision: SpecRevision;
  readonly volumeHome: VolumeHome;
  readonly volumeMove: VolumeMove;
  readonly volumeBackup: VolumeBackup;
  readonly volumeCopy: VolumeCopy;
  readonly stackVersion: StackVersion;
  readonly stackCommand: StackCommand;
  readonly hostCertificate: HostCertificate;
  readonly receiver: Receiver;
  readonly backupDrill: BackupDrill;
  readonly stackOrigin: StackOrigin;
  readonly stackVariables: StackVariables;
  readonly lastingVolume: LastingVolume;
  readonly backupRepository: BackupRepository;
  readonly clusterBackup: ClusterBackup;
  readonly access: Access;
  readonly ownedStack: OwnedStack;
  readonly previewSettings: PreviewSettings;
  readonly ownedVolume: OwnedVolume;
  readonly uploadedImage: UploadedImage;
  readonly mountRecord: MountRecord;
  readonly auditRecord: AuditRecord;
  readonly nodeMemory: NodeMemory;
  readonly serviceMemory: ServiceMemory;
}

export type TableName = keyof Tables;
/** The kinds whose changes are Docker's events. */
export const EVENT_TABLES = ["node", "service", "network", "secret", "config"] as const;
export type EventTable = (typeof EVENT_TABLES)[number];
export type IdOf<T extends TableName> = Tables[T]["id"];

/** Lookups return objects ordered by id. */
export interface Indexes {
  /** `wireguardKey`: base64, current or next key. */
  readonly node: "name" | "role" | "certifiedRole" | "membership" | "wireguardKey";
  /**
   * `port`: PORT/PROTOCOL, from the spec or the allocator. `address`: from `skep.address`.
   * `httpPlace`: HOST or HOST/PATH, from `skep.http` and its redirects.
   * `source`, of other tables too: read it through volume-patterns.ts.
   * `storage`: read it through mounters.ts.
   */
  readonly service:
    | "name"
    | "network"
    | "secret"
    | "config"
    | "port"
    | "address"
    | "httpPlace"
    | "storage"
    | "source";
  readonly task: "service" | "node" | "stopping";
  readonly network: "name";
  readonly cluster: "name";
  readonly secret: "name";
  readonly config: "name";
  readonly specRevision: "service" | "source";
  readonly volumeHome: "node";
  readonly volumeMove: "volume";
  readonly volumeBackup: never;
  readonly volumeCopy: "volume" | "node";
  readonly stackVersion: "stack";
  readonly stackCommand: "stack";
  readonly hostCertificate: never;
  readonly receiver: never;
  readonly backupDrill: never;
  readonly stackOrigin: never;
  readonly stackVariables: never;
  readonly lastingVolume: "source";
  readonly backupRepository: "place" | "volume";
  readonly clusterBackup: never;
  readonly access: "name";
  readonly ownedStack: "owner";
  readonly previewSettings: never;
  /** `form`: `pattern` or `name`. */
  readonly ownedVolume: "form";
  readonly uploadedImage: "owner";
  readonly mountRecord: "service" | "stack" | "storage";
  readonly auditRecord: never;
  readonly nodeMemory: never;
  readonly serviceMemory: never;
}

export type NamedTable = "service" | "network" | "secret";

export interface ReadTx {
  /** The last Raft entry in this view. */
  readonly index: number;
  /**
   * The cluster's feature level. It never falls. It is below the base level only until a leader of
   * this release has written.
   */
  readonly level: number;
  get<T extends TableName>(table: T, id: IdOf<T>): Tables[T] | undefined;
  /** Ordered by id. */
  all<T extends TableName>(table: T): Iterable<Tables[T]>;
  /** In any order, which is faster. */
  each<T extends TableName>(table: T, visit: (object: Tables[T]) => void): void;
  /** Tasks without a node are under no key. */
  by<T extends TableName>(table: T, index: Indexes[T], key: string): readonly Tables[T][];
  /** Ordered by id. */
  byIdPrefix<T extends TableName>(table: T, prefix: string, limit: number): readonly Tables[T][];
  count(table: TableName): number;
  /** True if the write's client may not learn of the object with this name or id. See shown.ts. */
  hides(table: NamedTable, key: string): boolean;
}

/** One state, to read in several turns of the event loop. It has no indexes. */
export type FrozenTx = Pick<ReadTx, "get" | "all" | "level">;

/** `create` and `update` throw FAILED_PRECONDITION for a feature above the cluster's level. */
export interface WriteTx extends ReadTx {
  /** The time that this write puts into the meta of its objects. */
  readonly nowMs: Instant;
  /** Throws ALREADY_EXISTS for a known id, and fills in the object's meta. */
  create<T extends TableName>(table: T, object: Tables[T]): void;
  /** Throws UNKNOWN "update out of sequence" unless `object.meta` has the stored version. */
  update<T extends TableName>(table: T, object: Tables[T]): void;
  remove(table: TableName, id: string): void;
  /**
   * Logs the whole object as it is, or its removal if there is none. On this manager only its
   * version changes; a manager whose state differs gets the same object.
   */
  rewrite(table: TableName, id: string): void;
  /** Gives the cluster this build's level. After that, no node of an older release takes part. */
  raiseLevel(): void;
  /**
   * Runs `write`, undoes its changes, and returns its result. Throws what `write` throws, and also
   * if its changes would not fit into the entry.
   * @param isGood the changes stay if this returns true
   */
  rehearse<R>(write: () => R, isGood?: (result: R) => boolean): R;
  /** What this closure has written so far: one change for each object, in the order of first writes. */
  changes(): readonly Change[];
}

export type Change = {
  [T in TableName]:
    | {
        readonly table: T;
        readonly kind: "create";
        readonly after: Tables[T];
        readonly before?: undefined;
      }
    | {
        readonly table: T;
        readonly kind: "update";
        readonly after: Tables[T];
        readonly before: Tables[T];
      }
    | {
        readonly table: T;
        readonly kind: "remove";
        readonly before: Tables[T];
        readonly after?: undefined;
      };
}[TableName];

export interface ChangeBatch {
  readonly index: number;
  readonly term: number;
  /** The leader that wrote the entry and its clock. Zeros after `reset`, and if unknown. */
  readonly origin: Origin;
  readonly changes: readonly Change[];
  /** A snapshot replaced the state; read everything again. */
  readonly reset: boolean;
}

export interface Subscription {
  close(): void;
}

export interface Store {
  view<R>(read: (tx: ReadTx) => R): R;
  /** The state as it is now. Copies a few thousand pointers, whatever its size. */
  freeze(): FrozenTx;
  /**
   * Runs `write` on the leader, and resolves once its changes are applied here. Waiting closures
   * share a Raft entry. `write` must be synchronous and free of side effects. Rejects with
   *
   * - the closure's error, without changes;
   * - ABORTED when this manager does not lead, without changes;
   * - UNAVAILABLE when it loses the lead and the outcome is unknown.
   *
   * @param overtakes for a small write that somebody waits for: it may run before earlier closures
   */
  update<R>(write: (tx: WriteTx) => R, signal?: AbortSignal, overtakes?: boolean): Promise<R>;
  /** Runs `write` on the applied state at once, and discards its changes. */
  dryRun<R>(write: (tx: WriteTx) => R): { readonly result: R; readonly hasChanges: boolean };
  /**
   * Reads a snapshot, then reports every later change exactly once. `onBatch` runs synchronously
   * for each entry, so it must be quick and must not throw.
   */
  watch<R>(
    snapshot: (tx: ReadTx) => R,
    onBatch: (batch: ChangeBatch) => void,
  ): { readonly initial: R; readonly subscription: Subscription };
}

/**
 * How many changes a duty with a backlog puts into one write. Every other write waits for it, and
 * applying it pauses each manager, for some 10 ms.
 */
export const CHANGES_A_WRITE = 250;

/** A write of so few changes, and a service of so few tasks, overtakes a backlog. */
export const SMALL_WRITE = 32;

/** Says who wrote an entry, and when. Both are zero if the entry does not say. */
export interface Origin {
  /** The time on the leader's clock. */
  readonly writtenMs: Instant;
  /** The leader's id in Raft. */
  readonly raftId: number;
}
