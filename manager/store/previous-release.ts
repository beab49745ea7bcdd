/**
 * For 0.7.0: it has no fields for these facts, and keeps them in labels and lists. Below level 8
 * the store writes that release's forms, so that its managers read them and a node can go back.
 * shared/domain/migration/disguises.ts reads the fields from those forms.
 */
import {
  CLAIMS_LABEL,
  ROTATED_LABEL,
  SOURCE_PREFIX,
  WRITERS_MARKS,
  withOwnSpec,
  withServiceSpecs,
  withStackSpecs,
} from "../../shared/domain/migration/disguises.ts";
import { withLabels } from "../../shared/domain/specs/spec-labels.ts";
import { toSharedHomeLabel } from "../../shared/domain/volumes/shared-home.ts";
import type { TableName, Tables } from "./types.ts";

const FIELDS_LEVEL = 8;

const DISGUISES: { readonly [T in TableName]?: (object: Tables[T]) => Tables[T] } = {
  cluster: ({ claims, ...cluster }) =>
    claims
      ? { ...cluster, spec: withLabels(cluster.spec, { [CLAIMS_LABEL]: JSON.stringify(claims) }) }
      : cluster,

  mountRecord: ({ writers, isPinned, otherNames = [], ...record }) => ({
    ...record,
    otherNames: [
      ...otherNames,
      ...(writers ? [WRITERS_MARKS[writers]] : []),
      ...(isPinned ? [record.name] : []),
    ],
  }),

  secret: ({ isRotated, ...secret }) =>
    isRotated ? { ...secret, spec: withLabels(secret.spec, { [ROTATED_LABEL]: "true" }) } : secret,

  service: (service) => withServiceSpecs(service, toSharedHomeLabel),

  specRevision: (revision) => withOwnSpec(revision, toSharedHomeLabel),

  stackCommand: ({ source, ...command }) =>
    source
      ? { ...command, objects: [...command.objects, SOURCE_PREFIX + JSON.stringify(source)] }
      : command,

  stackVersion: (version) => withStackSpecs(version, toSharedHomeLabel),
};

/** @param level the cluster's level */
export function storable<T extends TableName>(
  table: T,
  object: Tables[T],
  level: number,
): Tables[T] {
  return level >= FIELDS_LEVEL ? object : (DISGUISES[table]?.(object) ?? object);
}
