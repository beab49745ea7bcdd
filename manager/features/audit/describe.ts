/** Says which objects and fields a write has changed. Of a spec's values, it returns only the replicas. */
import type { Access, AuditChange } from "../../../shared/domain/objects.ts";
import { keepUnchanged } from "../../../shared/domain/specs/same-spec.ts";
import { SCALE_VERB } from "../../../shared/features/audit/api.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";
import type { Change, TableName, Tables } from "../../store/types.ts";
import { fieldChanges } from "../plan/field-changes.ts";
import { differingNames } from "../stacks/variables/record.ts";

const MAX_CHANGES = 100;
/** Of a whole record. */
const MAX_FIELDS = 200;
const MAX_NAME = 160;

type Row<T extends TableName> = readonly [kind: string, nameOf: (object: Tables[T]) => string];

const named = ({ spec }: { readonly spec: { readonly Name?: string } }): string => spec.Name ?? "";
const itsId = ({ id }: { readonly id: string }): string => id;
const nothing = (): string => "";

/** A kind with null only follows from the change of another object. */
const SHOWN: { readonly [T in TableName]: Row<T> | null } = {
  node: ["node", ({ id, description }) => description?.hostname ?? id],
  service: ["service", named],
  network: ["network", named],
  secret: ["secret", named],
  config: ["config", named],
  cluster: ["cluster", nothing],
  volumeHome: ["home of volume", itsId],
  volumeBackup: ["backups of volume", itsId],
  volumeCopy: ["copy of volume", ({ volume }) => volume],
  volumeMove: ["move of volume", ({ volumes }) => volumes.map(({ name }) => name).join(",")],
  hostCertificate: ["certificate", itsId],
  receiver: ["receiver", ({ name }) => name],
  backupDrill: ["drill", nothing],
  clusterBackup: ["backups of the cluster", nothing],
  access: ["login", ({ name }) => name],
  ownedStack: ["team's stack", itsId],
  previewSettings: ["previews of stack", itsId],
  ownedVolume: ["team's volume", itsId],
  uploadedImage: ["image", ({ name, digest }) => `${name}@${digest}`],
  stackVariables: ["variables of stack", itsId],
  task: null,
  specRevision: null,
  stackVersion: null,
  stackOrigin: null,
  stackCommand: null,
  lastingVolume: null,
  mountRecord: null,
  backupRepository: null,
  auditRecord: null,
  nodeMemory: null,
  serviceMemory: null,
};

/** These properties change with every new spec, or keep its books. */
const UNSHOWN: ReadonlySet<string> = new Set([
  ...["meta", "spec", "specSince", "specVersion", "previousSpec", "previousSpecVersion"],
  ...["previousRegistryAuth", "history", "replacedBy", "rolloutAtMs"],
]);

export function nameOfChange({ table, before, after }: Change): string {
  const nameOf = SHOWN[table]?.[1] as ((object: unknown) => string) | undefined;
  return plainLine(nameOf?.(after ?? before) ?? "", MAX_NAME);
}

export function describeChanges(changes: readonly Change[]): readonly AuditChange[] {
  const all = changes.flatMap((change) => describe(change) ?? []);
  let room = MAX_FIELDS;
  const shown = all.slice(0, MAX_CHANGES).map((change) => {
    const kept = change.fields.slice(0, room).map((field) => plainLine(field, MAX_NAME));
    const cut = change.fields.length - kept.length;
    room -= kept.length;
    return { ...change, fields: cut === 0 ? kept : [...kept, `${cut} more fields`] };
  });
  const name = `${all.length - shown.length} more objects`;
  return all.length > shown.length
    ? [...shown, { verb: "and", kind: name, name: "", fields: [] }]
    : shown;
}

function describe(change: Change): AuditChange | undefined {
  const [kind] = SHOWN[change.table] ?? [];
  if (kind === undefined) return undefined;
  const name = nameOfChange(change);
  const isFile = change.table === "secret" || change.table === "config";
  // New data are a new object, and the old one stays as an earlier version.
  if (isFile && change.kind === "create" && change.after.version !== undefined) {
    return { verb: "update", kind, name, fields: ["Data"] };
  }
  if (isFile && (change.after ?? change.before).replacedBy !== undefined) return undefined;
  if (change.table === "service" && change.kind === "update") {
    // A client sends back the defaults that the API has filled in, and means no change by them.
    const { before, after } = change;
    const spec = keepUnchanged(before.spec, after.spec);
    const fields = fieldsOf({ ...change, after: { ...after, spec } });
    const [from, to] = [before.spec, spec].map(({ Mode }) => Mode?.Replicated?.Replicas ?? 1);
    return from !== to && fields.length === 1
      ? { verb: SCALE_VERB, kind, name, fields: [`from ${from} to ${to}`] }
      : { verb: "update", kind, name, fields };
  }
  return { verb: change.kind, kind, name, fields: fieldsOf(change) };
}

function fieldsOf(change: Change): readonly string[] {
  if (change.kind === "remove") return [];
  if (change.table === "stackVariables") {
    const { before, after } = change;
    const forPreviews = differingNames(before?.forPreviews ?? [], after.forPreviews);
    return [
      ...differingNames(before?.values ?? [], after.values),
      ...forPreviews.map((name) => `${name} for previews`),
    ];
  }
  const rights = rightsChanged(change);
  if (rights.length > 0 || change.kind === "create") return rights;
  const before: Readonly<Record<string, unknown>> = { ...change.before };
  const after: Readonly<Record<string, unknown>> = { ...change.after };
  const ofSpec = before["spec"] === after["spec"] ? [] : specFields(before["spec"], after["spec"]);
  if (ofSpec.length > 0) return ofSpec;
  return Object.keys({ ...before, ...after }).filter(
    (name) => !UNSHOWN.has(name) && !isSame(before[name], after[name]),
  );
}

function specFields(before: unknown, after: unknown): readonly string[] {
  // An item of a list that has no name is named by its JSON, which may hold a hook's variables.
  const paths = fieldChanges(Object(before), Object(after)).map(({ Field }) =>
    Field.replace(/\.\{.*/s, "").replace(/^TaskTemplate\.(?:ContainerSpec\.)?/, ""),
  );
  return [...new Set(paths)];
}

/** The rights of a login or a stack are no secret, and a reader needs their values. */
function rightsChanged({ table, before, after }: Change): readonly string[] {
  const listOf = (access: Access | undefined): readonly string[] =>
    access === undefined
      ? []
      : [
          `role=${access.role}`,
          ...access.stacks.map((stack) => `stack=${stack}`),
          ...access.grants,
          ...(access.trust === undefined ? [] : [`issuer=${access.trust.issuer}`]),
          ...(access.trust?.claims ?? []),
          ...(access.keyDigest === undefined ? [] : [`key=${access.keyDigest.slice(0, 12)}`]),
          `expires=${new Date(access.expiresMs).toISOString().slice(0, "2000-01-01".length)}`,
        ];
  const ofStack = table === "ownedStack" ? [before?.grants, after?.grants] : [];
  const [old = [], next = []] = table === "access" ? [listOf(before), listOf(after)] : ofStack;
  return [
    ...old.filter((one) => !next.includes(one)).map((one) => `-${one}`),
    ...next.filter((one) => !old.includes(one)).map((one) => `+${one}`),
  ];
}
