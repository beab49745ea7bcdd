/**
 * The table of stored kinds: each kind's level and indexes. The store, its snapshots and plans all
 * follow from it.
 */

import type { skep } from "../../proto/messages.ts";
import * as generated from "../../shared/domain/gen/objects.ts";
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
import {
  EVENT_TABLES,
  type EventTable,
  type Indexes,
  type TableName,
  type Tables,
} from "./types.ts";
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
  readonly indexes: { readonly [I in Indexes[T]]: IndexRule<Tables[T]> };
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
    spec: NODE_SPEC,
  },
  service: {
    noun: "a service",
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
    spec: SERVICE_SPEC,
  },
  task: {
    noun: "a task",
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
  },
  network: {
    noun: "a network",
    indexes: { name: named },
    spec: NETWORK_SPEC,
  },
  cluster: {
    noun: "a swarm",
    indexes: { name: named },
    spec: SWARM_SPEC,
  },
  secret: {
    noun: "a secret",
    indexes: { name: newestNamed },
    spec: SECRET_SPEC,
  },
  config: {
    noun: "a config",
    indexes: { name: newestNamed },
    spec: SECRET_SPEC,
  },
  specRevision: {
    noun: "a version of a service",
    indexes: {
      service: single((revision) => revision.serviceId),
      source: {
        keys: ({ spec }) => sourceKeys(spec),
        same: (before, after) => before.spec === after.spec,
      },
    },
  },
  volumeHome: {
    noun: "the home of a volume",
    indexes: { node: single((home) => home.nodeId) },
  },
  volumeBackup: {
    noun: "the backups of a volume",
    indexes: {},
  },
  volumeMove: {
    noun: "the move of a volume",
    indexes: {
      volume: {
        keys: (move) => move.volumes.map(({ name }) => name),
        same: (before, after) => before.volumes === after.volumes,
      },
    },
  },
  stackVersion: {
    noun: "a version of a stack",
    indexes: { stack: single((version) => version.stack) },
  },
  hostCertificate: {
    noun: "the certificate of a site",
    indexes: {},
  },
  receiver: {
    noun: "a receiver of notifications",
    indexes: {},
  },
  volumeCopy: {
    noun: "a copy of a volume",
    indexes: { volume: single((copy) => copy.volume), node: single((copy) => copy.nodeId) },
  },
  lastingVolume: {
    noun: "the volume of a removed service",
    indexes: { source: single(({ name }) => sourceKey(name)) },
  },
  backupRepository: {
    noun: "a repository of backups",
    indexes: {
      place: single((repository) => repository.place),
      volume: single((repository) => repository.volume),
    },
  },
  clusterBackup: {
    noun: "the schedule of the cluster's backups",
    indexes: {},
  },
  backupDrill: {
    noun: "a drill of the backups",
    indexes: {},
  },
  access: {
    noun: "a login",
    indexes: { name: single((access) => nameKey(access.name)) },
  },
  ownedStack: {
    noun: "a team's stack",
    indexes: { owner: single(({ owner }) => owner) },
  },
  previewSettings: {
    noun: "the settings of a stack's previews",
    indexes: {},
  },
  ownedVolume: {
    noun: "a team's volume",
    indexes: { form: single(({ id }) => (id.includes("#") ? "pattern" : "name")) },
  },
  uploadedImage: {
    noun: "an uploaded image",
    indexes: { owner: single((image) => image.owner) },
  },
  auditRecord: {
    noun: "the audit",
    indexes: {},
  },
  stackOrigin: {
    noun: "the record of a stack's git repository",
    indexes: {},
  },
  mountRecord: {
    noun: "the record of a mount's data",
    indexes: {
      service: single((record) => record.service),
      stack: single((record) => record.stack),
      storage: single((record) => record.name),
    },
  },
  stackCommand: {
    noun: "the order of a stack's deploys",
    indexes: { stack: single((command) => command.stack) },
  },
  stackVariables: {
    noun: "a stack's variables",
    indexes: {},
  },
  nodeMemory: {
    level: 8,
    noun: "the memory of a node",
    indexes: {},
  },
  serviceMemory: {
    level: 8,
    noun: "the measured size of a service",
    indexes: {},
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
  return EVENT_TABLES.includes(table as EventTable);
}

interface Codec<T extends TableName> {
  readonly encode: (value: Tables[T]) => NonNullable<Messages[T]>;
  readonly decode: (wire: NonNullable<Messages[T]>) => Tables[T];
}

type NamedCodecs<Way extends keyof Codec<TableName>> = {
  readonly [T in TableName as `${Way}${Capitalize<T>}`]: Codec<T>[Way];
};

// Fails to compile unless each kind's message has its name, as `VolumeHome` for `volumeHome`.
generated satisfies NamedCodecs<"encode"> & NamedCodecs<"decode">;

export const CODECS = Object.fromEntries(
  TABLE_NAMES.map((table) => {
    const name = (table.charAt(0).toUpperCase() + table.slice(1)) as Capitalize<TableName>;
    // biome-ignore lint/performance/noDynamicNamespaceImportAccess: the store uses every codec
    return [table, { encode: generated[`encode${name}`], decode: generated[`decode${name}`] }];
  }),
) as { readonly [T in TableName]: Codec<T> };

export function encodeStoreObject<T extends TableName>(table: T, object: Tables[T]): Messages {
  return { [table]: CODECS[table].encode(asStored(object)) };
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
  return { table, object: migrated(table, CODECS[table].decode(wire[table] as never)) } as Row;
}
