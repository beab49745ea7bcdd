/** Makes objects that have every stored field of a release, from that release's types.proto. */
import protobuf from "protobufjs";
import { taskStateNumber } from "../../shared/domain/task-state.ts";

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);

/** Each value differs from those of its neighbours, so that two swapped fields show. */
function sampleOf(field: protobuf.Field): unknown {
  const { resolvedType: inner, type, name, id, comment } = field;
  if (inner instanceof protobuf.Type) return withEveryField(inner);
  if (/@type\((Task|Desired)State\)/.test(comment ?? "")) return taskStateNumber("running");
  if (type === "bytes") return utf8(name.endsWith("Json") ? JSON.stringify({ Name: name }) : name);
  if (type === "string") return name;
  if (type === "bool") return true;
  return type.endsWith("64") ? 2 ** 40 + id : id;
}

function withEveryField(message: protobuf.Type): object {
  const stored = message.fieldsArray.filter(({ comment }) => !comment?.includes("@unread"));
  return Object.fromEntries(
    stored.map((field) => {
      const value = sampleOf(field);
      return [field.name, field.map ? { key: value } : field.repeated ? [value] : value];
    }),
  );
}

export interface ReleasedObjects {
  /** By kind, each as an encoded `StoreObject`. */
  readonly encoded: ReadonlyMap<string, Uint8Array>;
  /** Decodes a `StoreObject` as the release does. */
  readonly read: (bytes: Uint8Array) => object;
}

export function releasedObjects(typesFile: string): ReleasedObjects {
  const root = new protobuf.Root().loadSync(typesFile, { alternateCommentMode: true });
  root.resolveAll();
  const stored = root.lookupType("StoreObject");
  const kinds = stored.oneofs["object"].fieldsArray;
  return {
    encoded: new Map(
      kinds.map((kind) => [kind.name, stored.encode({ [kind.name]: sampleOf(kind) }).finish()]),
    ),
    read: (bytes) => stored.toObject(stored.decode(bytes), { bytes: String, longs: String }),
  };
}
