/** Parses a request's JSON document, unless it is too large. */

import { jsonBytes } from "../../shared/domain/api/json-bytes.ts";
import { parseJson, refuse } from "../../shared/util/document.ts";
import type { ClusterId, ConfigId, NodeId, SecretId } from "../../shared/util/ids.ts";
import type { CreateRequest, UpdateRequest } from "../api/requests.ts";
import type { ReadTx } from "../store/types.ts";
import { parseLargeService } from "./port-rules.ts";

/**
 * The leader parses a document in one go, which delays heartbeats. An entry holds a service's spec
 * three times; files are in base64 here.
 */
export const MAX_DOCUMENT_BYTES: number = 1024 * 1024;
/** The API has about 85 bytes for each port of a range. */
export const MAX_WITH_PORTS_BYTES: number = 4 * 1024 * 1024;
const MANY_PORTS = 1_000;
const MAX_FILE_DOCUMENT_BYTES = 1.5 * 1024 * 1024;

export function parseDocument({ kind, specJson }: CreateRequest | UpdateRequest): unknown {
  const most = limitOf(kind);
  const { length } = specJson;
  if (length <= most) return parseJson(specJson);
  if (kind !== "service" || length > MAX_WITH_PORTS_BYTES || !hasManyPorts(specJson)) {
    refuse("body", `${length} bytes: expected at most ${most}`);
  }
  return parseLargeService(parseJson(specJson), length, most);
}

/** Spares the leader from parsing other large documents. */
function hasManyPorts(json: Uint8Array): boolean {
  return new TextDecoder().decode(json).split('"TargetPort"', MANY_PORTS).length === MANY_PORTS;
}

/**
 * An update sends the whole object back, and a stored one may be above the limit. Only the
 * gateway's limit holds for those.
 */
export function parseUpdateDocument(tx: ReadTx, request: UpdateRequest): unknown {
  const most = limitOf(request.kind);
  const wasLarger = request.specJson.length > most && storedBytes(tx, request) > most;
  return wasLarger ? parseJson(request.specJson) : parseDocument(request);
}

function limitOf(kind: string): number {
  return kind === "secret" || kind === "config" ? MAX_FILE_DOCUMENT_BYTES : MAX_DOCUMENT_BYTES;
}

/** No release stored a service above the limit, or a volume. */
function storedBytes(tx: ReadTx, { kind, id }: UpdateRequest): number {
  if (kind === "service" || kind === "volume") return 0;
  const stored = tx.get(kind, id as NodeId & ClusterId & SecretId & ConfigId);
  if (stored === undefined) return 0;
  const base64 = "data" in stored ? (stored.data.length * 4) / 3 : 0;
  return jsonBytes(stored.spec).length + base64;
}
