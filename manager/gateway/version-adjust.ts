/** Lets a client neither set nor remove the fields that are newer than its API version. */
import { type ApiVersion, isBefore } from "../../shared/domain/api/docker-api.ts";
import { SERVICE_SPEC, type ServiceSpec } from "../../shared/domain/spec.ts";
import { dropYoungerFields, type Shape, versionsOf } from "../../shared/util/document.ts";

type Fields = Record<string, unknown>;

/** A client of any version may set these fields, but an older docker CLI drops them. */
const KNOWN_SINCE: Readonly<Record<string, string>> = {
  CreateMountpoint: "1.42",
  Subpath: "1.45",
  ImageOptions: "1.48",
  SwapBytes: "1.52",
  MemorySwappiness: "1.52",
};
const VERSIONS = [...versionsOf(SERVICE_SPEC), ...Object.values(KNOWN_SINCE)];

/** @param stored the spec that the document replaces */
export function adjustServiceDocument(
  body: Uint8Array,
  version: ApiVersion,
  stored?: ServiceSpec,
): Uint8Array {
  const isYounger = (since: string): boolean => isBefore(version, since);
  if (!VERSIONS.some(isYounger)) return body;
  try {
    const document: unknown = JSON.parse(new TextDecoder().decode(body));
    const given = JSON.stringify(document);
    dropYoungerFields(document, SERVICE_SPEC, isYounger);
    keepYoungerFields(document, stored, SERVICE_SPEC, isYounger);
    const adjusted = JSON.stringify(document);
    return adjusted === given ? body : new TextEncoder().encode(adjusted);
  } catch {
    // Control reports what is wrong.
    return body;
  }
}

/**
 * An older docker CLI sends a spec back without the fields that it does not know, so that even a
 * `docker service scale` would replace all tasks. A field stays only while the object around it does.
 */
function keepYoungerFields(
  document: unknown,
  stored: unknown,
  shape: Shape,
  isYounger: (since: string) => boolean,
): void {
  if (!isObject(document) || !isObject(stored)) return;
  if (shape.kind === "list" && Array.isArray(document) && Array.isArray(stored)) {
    // A list of ports may have tens of thousands of items.
    const mounts = stored.filter((one) => isObject(one) && one["Target"] !== undefined);
    for (const item of document) {
      const before = mounts.find((one) => isSameMount(one, item));
      keepYoungerFields(item, before, shape.of, isYounger);
    }
  }
  if (shape.kind !== "object") return;
  for (const [name, field] of Object.entries(shape.fields)) {
    const since = field.since ?? KNOWN_SINCE[name];
    const given = Object.keys(document).find((key) => key.toLowerCase() === name.toLowerCase());
    if (given !== undefined) keepYoungerFields(document[given], stored[name], field, isYounger);
    else if (since !== undefined && isYounger(since)) document[name] = stored[name];
  }
}

function isSameMount(a: unknown, b: unknown): boolean {
  if (!isObject(a) || !isObject(b)) return false;
  return a["Target"] === b["Target"] && (a["Source"] || "") === (b["Source"] || "");
}

function isObject(value: unknown): value is Fields {
  return typeof value === "object" && value !== null;
}
