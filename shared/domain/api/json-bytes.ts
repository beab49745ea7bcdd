/** Converts JSON documents to and from bytes. */
import { ClusterError } from "../../util/errors.ts";

// This project compiles without any host's types.
declare class TextEncoder {
  encode(text: string): Uint8Array;
}
declare class TextDecoder {
  decode(bytes: Uint8Array): string;
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export function utf8Bytes(text: string): Uint8Array {
  return encoder.encode(text);
}

export function utf8Text(bytes: Uint8Array | null | undefined): string {
  return bytes?.length ? decoder.decode(bytes) : "";
}

interface Written {
  readonly document: object;
  readonly text: string;
}

/**
 * Caches large documents, since a service, its revision and its log entry share one spec. Never
 * change the result.
 */
let recent: readonly Written[] = [];
const RECENT = 2;
const LARGE = 16_384;

function remember(written: Written): void {
  if (written.text.length >= LARGE) recent = [written, ...recent].slice(0, RECENT);
}

export function jsonBytes(document: object): Uint8Array {
  const known = recent.find((written) => written.document === document);
  const text = known?.text ?? JSON.stringify(document);
  if (known === undefined) remember({ document, text });
  return encoder.encode(text);
}

/** An empty field is an empty document. */
export function parseJsonBytes<T extends object>(
  bytes: Uint8Array | null | undefined,
  what: string,
): T {
  if (!bytes || bytes.length === 0) return {} as T;
  const text = decoder.decode(bytes);
  const known = text.length < LARGE ? undefined : recent.find((written) => written.text === text);
  if (known !== undefined) return known.document as T;
  let document: unknown;
  try {
    document = JSON.parse(text);
  } catch (cause) {
    throw new ClusterError("DATA_LOSS", `${what}: not a JSON document`, { cause });
  }
  if (typeof document !== "object" || document === null) {
    throw new ClusterError("DATA_LOSS", `${what}: expected a JSON object`);
  }
  remember({ document, text });
  return document as T;
}
