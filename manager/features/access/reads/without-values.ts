/** Shows the role `read` each stored object without its private values, before any handler has it. */

import { utf8Bytes } from "../../../../shared/domain/api/json-bytes.ts";
import type { Service } from "../../../../shared/domain/objects.ts";
import {
  NETWORK_SPEC,
  SECRET_SPEC,
  SERVICE_SPEC,
  TASK_SPEC,
} from "../../../../shared/domain/spec.ts";
import {
  HIDDEN,
  type Hide,
  withoutValues,
} from "../../../../shared/domain/specs/private-fields.ts";
import { cached } from "../../../../shared/util/cached.ts";
import type { Shape } from "../../../../shared/util/document.ts";
import type { TableName, Tables } from "../../../store/types.ts";
import { withoutQuotes } from "./quoted-commands.ts";

type Copy = <Spec extends { readonly Name?: string }>(spec: Spec, shape: Shape<Spec>) => Spec;

/** `null` says that a kind has no private value, or that visible.ts shows none. */
type Rule<Stored> = ((object: Stored, copy: Copy) => Stored) | null;

const RULES: { readonly [T in TableName]: Rule<Tables[T]> } = {
  service: serviceWithoutValues,
  specRevision: (revision, copy) => ({ ...revision, spec: copy(revision.spec, SERVICE_SPEC) }),
  stackVersion: ({ variables: _, ...version }, copy) => ({
    ...version,
    services: version.services.map(({ spec }) => ({ spec: copy(spec, SERVICE_SPEC) })),
    networks: version.networks.map(({ id, spec }) => ({ id, spec: copy(spec, NETWORK_SPEC) })),
  }),
  stackVariables: (record) => ({
    ...record,
    values: record.values.map((one) => ({ ...one, value: HIDDEN })),
    forPreviews: record.forPreviews.map((one) => ({ ...one, value: HIDDEN })),
  }),
  task: (task) => ({
    ...task,
    ...(task.status.err && { status: withoutQuotes(task.status) }),
    ...(task.ownSpec && { ownSpec: withoutValues(task.ownSpec, TASK_SPEC) }),
  }),
  network: (network, copy) => ({ ...network, spec: copy(network.spec, NETWORK_SPEC) }),
  secret: (secret, copy) => ({ ...secret, spec: copy(secret.spec, SECRET_SPEC) }),
  // No config says whether it is private, and an earlier release made one of a key.pem too.
  config: (config, copy) => ({
    ...config,
    spec: copy(config.spec, SECRET_SPEC),
    data: utf8Bytes(HIDDEN),
  }),
  volumeBackup: (backup) => withoutQuotes(backup),
  volumeMove: (move) => withoutQuotes(move),
  // The subject of an exec is a task's name and a program.
  auditRecord: (record) =>
    record.action === "exec" && record.refusal === undefined && record.subject !== undefined
      ? { ...record, subject: record.subject.replace(/ .+/s, ` ${HIDDEN}`) }
      : record,
  node: null,
  nodeMemory: null,
  serviceMemory: null,
  cluster: null,
  volumeHome: null,
  volumeCopy: null,
  backupRepository: null,
  lastingVolume: null,
  stackCommand: null,
  mountRecord: null,
  hostCertificate: null,
  stackOrigin: null,
  receiver: null,
  backupDrill: null,
  clusterBackup: null,
  access: null,
  ownedStack: null,
  previewSettings: null,
  ownedVolume: null,
  uploadedImage: null,
};

function serviceWithoutValues(service: Service, copy: Copy): Service {
  const { registryAuth: _, previousRegistryAuth: _previous, spec, previousSpec, ...rest } = service;
  const { updateStatus, hold, waitsFor } = service;
  return {
    ...rest,
    ...withoutQuotes({
      ...(updateStatus && { updateStatus }),
      ...(hold && { hold }),
      ...(waitsFor && { waitsFor }),
    }),
    spec: copy(spec, SERVICE_SPEC),
    ...(previousSpec && { previousSpec: copy(previousSpec, SERVICE_SPEC) }),
  };
}

/**
 * Returns a function for one view of the store. A field's second value is `[hidden 2]` there, so
 * that histories and comparisons still find which variables have changed.
 */
export function hidingValues(): <T extends TableName>(table: T, object: Tables[T]) => Tables[T] {
  const copies = new Map<object, object>();
  const numbers = new Map<string, Map<string, number>>();
  const hideIn =
    (name: string): Hide =>
    (field, value) => {
      const known = cached(numbers, `${name} ${field}`, () => new Map<string, number>());
      const number = cached(known, JSON.stringify(value), () => known.size + 1);
      return number === 1 ? HIDDEN : HIDDEN.replace("]", ` ${number}]`);
    };
  const copy: Copy = (spec, shape) =>
    cached(copies, spec, () => withoutValues(spec, shape, hideIn(spec.Name ?? ""))) as typeof spec;
  return (table, object) => RULES[table]?.(object, copy) ?? object;
}
