/**
 * Defines the tables, their indexes and encodings. `same` is a cheap check that a change does not
 * affect an index.
 */
import type { skep } from "../../proto/messages.ts";
import {
  decodeCluster,
  decodeConfig,
  decodeNetwork,
  decodeNode,
  decodeSecret,
  decodeService,
  decodeSpecRevision,
  decodeTask,
  decodeVolume,
  decodeVolumeHome,
  encodeCluster,
  encodeConfig,
  encodeNetwork,
  encodeNode,
  encodeSecret,
  encodeService,
  encodeSpecRevision,
  encodeTask,
  encodeVolume,
  encodeVolumeHome,
} from "../../shared/domain/gen/objects.ts";
import type { Service } from "../../shared/domain/objects.ts";
import { publishedPorts } from "../../shared/domain/published-ports.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { ClusterError } from "../../shared/errors.ts";
import { parseWireguardKey } from "../../shared/network/values.ts";
import type { Indexes, TableName, Tables } from "./types.ts";

export interface IndexRule<T> {
  readonly keys: (object: T) => readonly string[];
  readonly same: (before: T, after: T) => boolean;
}

type Schema = {
  readonly [T in TableName]: { readonly [I in Indexes[T]]: IndexRule<Tables[T]> };
};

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

const volumeNamed = single<Tables["volume"]>((volume) => {
  const name: unknown = "Name" in volume.spec ? volume.spec.Name : "";
  return nameKey(typeof name === "string" ? name : "");
});

function distinct(keys: readonly (string | undefined)[]): readonly string[] {
  return [...new Set(keys.filter((key) => key !== undefined))];
}

function ofSpec(keys: (spec: ServiceSpec) => readonly (string | undefined)[]): IndexRule<Service> {
  return {
    keys: (service) => distinct(keys(service.spec)),
    same: (before, after) => before.spec === after.spec,
  };
}

export const SCHEMA: Schema = {
  node: {
    name: {
      keys: (node) => [nameKey(node.description?.hostname)],
      same: (before, after) => before.description?.hostname === after.description?.hostname,
    },
    role: single((node) => node.role),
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
  service: {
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
    port: {
      keys: publishedPorts,
      same: (before, after) => before.spec === after.spec && before.endpoint === after.endpoint,
    },
  },
  task: {
    service: single((task) => task.serviceId),
    node: {
      // Tasks without a node would share one huge key, and nothing looks them up.
      keys: (task) => (task.nodeId === "" ? [] : [task.nodeId]),
      same: (before, after) => before.nodeId === after.nodeId,
    },
  },
  network: { name: named },
  cluster: { name: named },
  secret: { name: newestNamed },
  config: { name: newestNamed },
  specRevision: { service: single((revision) => revision.serviceId) },
  volume: { name: volumeNamed },
  volumeHome: { node: single((home) => home.nodeId) },
};

/** Pass only this table's objects. */
export function rulesOf(table: TableName): readonly [string, IndexRule<Tables[TableName]>][] {
  return Object.entries(SCHEMA[table] as Record<string, IndexRule<Tables[TableName]>>);
}

export const TABLE_NAMES: readonly TableName[] = Object.freeze(Object.keys(SCHEMA) as TableName[]);

export function tableNamed(name: string): TableName {
  if (!Object.hasOwn(SCHEMA, name)) throw new ClusterError("DATA_LOSS", `table ${name}: unknown`);
  return name as TableName;
}

type Messages = skep.v1.StoreObject.$Properties;

interface Codec<Value, Message> {
  readonly encode: (value: Value) => Message;
  readonly decode: (wire: Message) => Value;
}

/** Largest tables first. */
const CODECS: { readonly [T in TableName]: Codec<Tables[T], NonNullable<Messages[T]>> } = {
  task: { encode: encodeTask, decode: decodeTask },
  service: { encode: encodeService, decode: decodeService },
  specRevision: { encode: encodeSpecRevision, decode: decodeSpecRevision },
  node: { encode: encodeNode, decode: decodeNode },
  network: { encode: encodeNetwork, decode: decodeNetwork },
  cluster: { encode: encodeCluster, decode: decodeCluster },
  secret: { encode: encodeSecret, decode: decodeSecret },
  config: { encode: encodeConfig, decode: decodeConfig },
  volume: { encode: encodeVolume, decode: decodeVolume },
  volumeHome: { encode: encodeVolumeHome, decode: decodeVolumeHome },
};
const CODED = Object.keys(CODECS) as readonly TableName[];

export function encodeStoreObject<T extends TableName>(table: T, object: Tables[T]): Messages {
  return { [table]: CODECS[table].encode(object) };
}

/** Throws for an object that an index can't read. */
export function checkKeys({ table, object }: Row): void {
  for (const [, rule] of rulesOf(table)) rule.keys(object);
}

export type Row = {
  [T in TableName]: { readonly table: T; readonly object: Tables[T] };
}[TableName];

export function decodeStoreObject(wire: Messages): Row {
  const table = CODED.find((name) => wire[name]);
  if (table === undefined) {
    throw new ClusterError("DATA_LOSS", "store object: of a kind that this version does not know");
  }
  const { decode } = CODECS[table] as Codec<unknown, unknown>;
  return { table, object: decode(wire[table]) } as Row;
}
