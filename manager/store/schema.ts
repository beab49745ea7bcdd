/**
 * The table of stored kinds: each kind's level, codec, indexes and events. The store, its snapshots,
 * plans and Docker's events all follow from it.
 */

import type { skep } from "../../proto/messages.ts";
import {
  decodeAccess,
  decodeAuditRecord,
  decodeBackupDrill,
  decodeBackupRepository,
  decodeCluster,
  decodeClusterBackup,
  decodeConfig,
  decodeHostCertificate,
  decodeLastingVolume,
  decodeMountRecord,
  decodeNetwork,
  decodeNode,
  decodeOwnedStack,
  decodeOwnedVolume,
  decodePreviewSettings,
  decodeReceiver,
  decodeSecret,
  decodeService,
  decodeSpecRevision,
  decodeStackCommand,
  decodeStackOrigin,
  decodeStackVariables,
  decodeStackVersion,
  decodeTask,
  decodeUploadedImage,
  decodeVolumeBackup,
  decodeVolumeCopy,
  decodeVolumeHome,
  decodeVolumeMove,
  encodeAccess,
  encodeAuditRecord,
  encodeBackupDrill,
  encodeBackupRepository,
  encodeCluster,
  encodeClusterBackup,
  encodeConfig,
  encodeHostCertificate,
  encodeLastingVolume,
  encodeMountRecord,
  encodeNetwork,
  encodeNode,
  encodeOwnedStack,
  encodeOwnedVolume,
  encodePreviewSettings,
  encodeReceiver,
  encodeSecret,
  encodeService,
  encodeSpecRevision,
  encodeStackCommand,
  encodeStackOrigin,
  encodeStackVariables,
  encodeStackVersion,
  encodeTask,
  encodeUploadedImage,
  encodeVolumeBackup,
  encodeVolumeCopy,
  encodeVolumeHome,
  encodeVolumeMove,
} from "../../shared/domain/gen/objects.ts";
import { fixedAddressesOf } from "../../shared/domain/network/fixed-addresses.ts";
import { parseWireguardKey } from "../../shared/domain/network/values.ts";
import { certifiedRole } from "../../shared/domain/nodes/certified-role.ts";
import type { Service } from "../../shared/domain/objects.ts";
import {
  NETWORK_SPEC,
  NODE_SPEC,
  SECRET_SPEC,
  SERVICE_SPEC,
  type ServiceSpec,
  SWARM_SPEC,
} from "../../shared/domain/spec.ts";
import { publishedPorts } from "../../shared/domain/specs/published-ports.ts";
import { servedSpec } from "../../shared/domain/specs/served-spec.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { holdsAddresses } from "../../shared/domain/tasks/task-networks.ts";
import { hasRoutes, placesOf } from "../../shared/features/sites/labels.ts";
import type { Shape } from "../../shared/util/document.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { asStored, migrated } from "./migrated.ts";
import { storageKeys } from "./mounters.ts";
import type { EventTable, Indexes, TableName, Tables } from "./types.ts";
import { sourceKey, sourceKeys } from "./volume-patterns.ts";

export interface IndexRule<T> {
  readonly keys: (object: T) => readonly string[];
  /** A cheap check that a change does not affect the index. */
  readonly same: (before: T, after: T) => boolean;
}

type Messages = skep.v1.StoreObject.$Properties;

interface Kind<T extends TableName> {
  /** Only of a kind that the previous release lacks. A new field has its tag in types.proto. */
  readonly level?: number;
  /** One object, for messages. */
  readonly noun: string;
  readonly encode: (value: Tables[T]) => NonNullable<Messages[T]>;
  readonly decode: (wire: NonNullable<Messages[T]>) => Tables[T];
  readonly indexes: { readonly [I in Indexes[T]]: IndexRule<Tables[T]> };
  /** Whether `docker events` reports its changes. */
  readonly events: T extends EventTable ? true : false;
  /** The fields of its `spec`, which have levels too. */
  readonly spec?: Shape;
}

function single<T>(key: (object: T) => string): IndexRule<T> {
  return {
    keys: (object) => [key(object)],
    same: (before, after) => key(before) === key(after),
  };
}

/** As in Swarm, names ignore case. */
export function nameKey(name: string | undefined): string {
  return (name ?? "").toLowerCase();
}

const named: IndexRule<{ readonly spec: { readonly Name?: string } }> = {
  keys: (object) => [nameKey(object.spec.Name)],
  same: (before, after) =>
    before.spec === after.spec || nameKey(before.spec.Name) === nameKey(after.spec.Name),
};

/** The name leads to the newest version of a secret or config. */
const newestNamed: IndexRule<Tables["secret"] | Tables["config"]> = {
  keys: ({ spec, replacedBy }) => (replacedBy === undefined ? [nameKey(spec.Name)] : []),
  same: (before, after) => before.spec === after.spec && before.replacedBy === after.replacedBy,
};

function distinct(keys: readonly (string | undefined)[]): readonly string[] {
  return [...new Set(keys.filter((key) => key !== undefined))];
}

/** A held service still makes tasks of its previous spec, so it uses what that spec names too. */
function ofSpec(keys: (spec: ServiceSpec) => readonly (string | undefined)[]): IndexRule<Service> {
  return {
    keys: (service) => distinct([...new Set([service.spec, servedSpec(service)])].flatMap(keys)),
    same: (before, after) => before.spec === after.spec && servedSpec(before) === servedSpec(after),
  };
}

/** The index `httpPlace` lists all services with routes under this key, which is no place. */
export const EVERY_SITE = "/";

/** The index `stopping` lists the unwanted tasks that may still have addresses under this key. */
export const EVERY_STOPPING = "/";

/** In the order of an image. */
export const KINDS: { readonly [T in TableName]: Kind<T> } = {
  node: {
    noun: "a node",
    encode: encodeNode,
    decode: decodeNode,
    indexes: {
      name: {
        keys: (node) => [nameKey(node.description?.hostname)],
        same: (before, after) => before.description?.hostname === after.description?.hostname,
      },
      role: single((node) => node.role),
      certifiedRole: single(certifiedRole),
      membership: single((node) => node.membership),
      wireguardKey: {
        keys: ({ description }) =>
          distinct(
            [description?.wireguardPublicKey, description?.wireguardNextPublicKey].map(
              (key) => key && parseWireguardKey(key),
            ),
          ),
        same: (before, after) => before.description === after.description,
      },
    },
    events: true,
    spec: NODE_SPEC,
  },
  service: {
    noun: "a service",
    encode: encodeService,
    decode: decodeService,
    indexes: {
      name: named,
      network: ofSpec((spec) =>
        [...(spec.TaskTemplate?.Networks ?? []), ...(spec.Networks ?? [])].map((n) => n.Target),
      ),
      secret: ofSpec((spec) =>
        (spec.TaskTemplate?.ContainerSpec?.Secrets ?? []).map((ref) => ref.SecretID),
      ),
      config: ofSpec((spec) =>
        (spec.TaskTemplate?.ContainerSpec?.Configs ?? []).map((ref) => ref.ConfigID),
      ),
      address: ofSpec((spec) => fixedAddressesOf(spec).map(({ address }) => address)),
      httpPlace: ofSpec((spec) => (hasRoutes(spec) ? [EVERY_SITE, ...placesOf(spec)] : [])),
      storage: { keys: storageKeys, same: (before, after) => before.spec === after.spec },
      source: {
        keys: ({ spec, previousSpec = {} }) => [spec, previousSpec].flatMap(sourceKeys),
        same: (before, after) =>
          before.spec === after.spec && before.previousSpec === after.previousSpec,
      },
      port: {
        keys: publishedPorts,
        same: (before, after) => before.spec === after.spec && before.endpoint === after.endpoint,
      },
    },
    events: true,
    spec: SERVICE_SPEC,
  },
  task: {
    noun: "a task",
    encode: encodeTask,
    decode: decodeTask,
    indexes: {
      service: single((task) => task.serviceId),
      node: {
        // Tasks without a node would share one huge key, and nothing looks them up.
        keys: (task) => (task.nodeId === "" ? [] : [task.nodeId]),
        same: (before, after) => before.nodeId === after.nodeId,
      },
      stopping: {
        keys: (task) => (!isWanted(task) && holdsAddresses(task) ? [EVERY_STOPPING] : []),
        same: (before, after) => isWanted(before) && isWanted(after),
      },
    },
    events: false,
  },
  network: {
    noun: "a network",
    encode: encodeNetwork,
    decode: decodeNetwork,
    indexes: { name: named },
    events: true,
    spec: NETWORK_SPEC,
  },
  cluster: {
    noun: "a swarm",
    encode: encodeCluster,
    decode: decodeCluster,
    indexes: { name: named },
    events: false,
    spec: SWARM_SPEC,
  },
  secret: {
    noun: "a secret",
    encode: encodeSecret,
    decode: decodeSecret,
    indexes: { name: newestNamed },
    events: true,
    spec: SECRET_SPEC,
  },
  config: {
    noun: "a config",
    encode: encodeConfig,
    decode: decodeConfig,
    indexes: { name: newestNamed },
    events: true,
    spec: SECRET_SPEC,
  },
  specRevision: {
    noun: "a version of a service",
    encode: encodeSpecRevision,
    decode: decodeSpecRevision,
    indexes: {
      service: single((revision) => revision.serviceId),
      source: {
        keys: ({ spec }) => sourceKeys(spec),
        same: (before, after) => before.spec === after.spec,
      },
    },
    events: false,
  },
  volumeHome: {
    noun: "the home of a volume",
    encode: encodeVolumeHome,
    decode: decodeVolumeHome,
    indexes: { node: single((home) => home.nodeId) },
    events: false,
  },
  volumeBackup: {
    noun: "the backups of a volume",
    encode: encodeVolumeBackup,
    decode: decodeVolumeBackup,
    indexes: {},
    events: false,
  },
  volumeMove: {
    noun: "the move of a volume",
    encode: encodeVolumeMove,
    decode: decodeVolumeMove,
    indexes: {
      volume: {
        keys: (move) => move.volumes.map(({ name }) => name),
        same: (before, after) => before.volumes === after.volumes,
      },
    },
    events: false,
  },
  stackVersion: {
    noun: "a version of a stack",
    encode: encodeStackVersion,
    decode: decodeStackVersion,
    indexes: { stack: single((version) => version.stack) },
    events: false,
  },
  hostCertificate: {
    noun: "the certificate of a site",
    encode: encodeHostCertificate,
    decode: decodeHostCertificate,
    indexes: {},
    events: false,
  },
  receiver: {
    noun: "a receiver of notifications",
    encode: encodeReceiver,
    decode: decodeReceiver,
    indexes: {},
    events: false,
  },
  volumeCopy: {
    noun: "a copy of a volume",
    encode: encodeVolumeCopy,
    decode: decodeVolumeCopy,
    indexes: { volume: single((copy) => copy.volume), node: single((copy) => copy.nodeId) },
    events: false,
  },
  lastingVolume: {
    noun: "the volume of a removed service",
    encode: encodeLastingVolume,
    decode: decodeLastingVolume,
    indexes: { source: single(({ name }) => sourceKey(name)) },
    events: false,
  },
  backupRepository: {
    noun: "a repository of backups",
    encode: encodeBackupRepository,
    decode: decodeBackupRepository,
    indexes: {
      place: single((repository) => repository.place),
      volume: single((repository) => repository.volume),
    },
    events: false,
  },
  clusterBackup: {
    noun: "the schedule of the cluster's backups",
    encode: encodeClusterBackup,
    decode: decodeClusterBackup,
    indexes: {},
    events: false,
  },
  backupDrill: {
    noun: "a drill of the backups",
    encode: encodeBackupDrill,
    decode: decodeBackupDrill,
    indexes: {},
    events: false,
  },
  access: {
    noun: "a login",
    encode: encodeAccess,
    decode: decodeAccess,
    indexes: { name: single((access) => nameKey(access.name)) },
    events: false,
  },
  ownedStack: {
    noun: "a team's stack",
    encode: encodeOwnedStack,
    decode: decodeOwnedStack,
    indexes: { owner: single(({ owner }) => owner) },
    events: false,
  },
  previewSettings: {
    noun: "the settings of a stack's previews",
    encode: encodePreviewSettings,
    decode: decodePreviewSettings,
    indexes: {},
    events: false,
  },
  ownedVolume: {
    noun: "a team's volume",
    encode: encodeOwnedVolume,
    decode: decodeOwnedVolume,
    indexes: { form: single(({ id }) => (id.includes("#") ? "pattern" : "name")) },
    events: false,
  },
  uploadedImage: {
    noun: "an uploaded image",
    encode: encodeUploadedImage,
    decode: decodeUploadedImage,
    indexes: { owner: single((image) => image.owner) },
    events: false,
  },
  auditRecord: {
    noun: "the audit",
    encode: encodeAuditRecord,
    decode: decodeAuditRecord,
    indexes: {},
    events: false,
  },
  stackOrigin: {
    noun: "the record of a stack's git repository",
    encode: encodeStackOrigin,
    decode: decodeStackOrigin,
    indexes: {},
    events: false,
  },
  mountRecord: {
    noun: "the record of a mount's data",
    encode: encodeMountRecord,
    decode: decodeMountRecord,
    indexes: {
      service: single((record) => record.service),
      stack: single((record) => record.stack),
      storage: single((record) => record.name),
    },
    events: false,
  },
  stackCommand: {
    noun: "the order of a stack's deploys",
    encode: encodeStackCommand,
    decode: decodeStackCommand,
    indexes: { stack: single((command) => command.stack) },
    events: false,
  },
  stackVariables: {
    noun: "a stack's variables",
    encode: encodeStackVariables,
    decode: decodeStackVariables,
    indexes: {},
    events: false,
  },
};

/** Pass only this table's objects. */
export function rulesOf(table: TableName): readonly [string, IndexRule<Tables[TableName]>][] {
  return Object.entries(KINDS[table].indexes as Record<string, IndexRule<Tables[TableName]>>);
}

export const TABLE_NAMES: readonly TableName[] = Object.freeze(Object.keys(KINDS) as TableName[]);

export function tableNamed(name: string): TableName {
  if (!Object.hasOwn(KINDS, name)) throw new ClusterError("DATA_LOSS", `table ${name}: unknown`);
  return name as TableName;
}

export function hasEvents(table: TableName): table is EventTable {
  return KINDS[table].events;
}

export function encodeStoreObject<T extends TableName>(table: T, object: Tables[T]): Messages {
  return { [table]: KINDS[table].encode(asStored(object)) };
}

/** Throws for an object that an index can't read. */
export function checkKeys({ table, object }: Row): void {
  for (const [, rule] of rulesOf(table)) rule.keys(object);
}

export type Row = {
  [T in TableName]: { readonly table: T; readonly object: Tables[T] };
}[TableName];

export function decodeStoreObject(wire: Messages): Row {
  const table = TABLE_NAMES.find((name) => wire[name]);
  if (table === undefined) {
    throw new ClusterError("DATA_LOSS", "store object: of a kind that this version does not know");
  }
  return { table, object: migrated(table, KINDS[table].decode(wire[table] as never)) } as Row;
}
