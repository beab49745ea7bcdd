/** Reads HAProxy's line about a request. haproxy/frontends.ts has its format. */
import { plainLine } from "../../../shared/util/plain-text.ts";
import { HEADER_LIMITS } from "./haproxy/global.ts";
import { taskOf } from "./plan-servers.ts";

export interface AccessEntry {
  readonly client: string;
  readonly method: string;
  readonly host: string;
  /** Lacks the query, which often holds tokens. */
  readonly path: string;
  readonly status: number;
  readonly bytes: number;
  readonly ms: number;
  readonly service: string | undefined;
  readonly task: string | undefined;
  readonly refused?: string;
}

const UNREADABLE = `the request is malformed, or its headers are too large: expected ${HEADER_LIMITS}`;

const LINE = /^(\S+) (\S+) (\S+) (-?\d+) (\d+) (-?\d+) (\S+) (\S+) (.*)$/;

/** Returns undefined for HAProxy's other messages, such as those about failed handshakes. */
export function readAccessLine(
  line: string,
  serviceOf: (backend: string) => string | undefined,
): AccessEntry | undefined {
  const match = LINE.exec(line);
  if (match === null) return undefined;
  const [, client = "", backend = "", server = "", status, bytes, ms, ...texts] = match;
  const [method = "", host = "", path = ""] = texts.map((text) => plainLine(text));
  return {
    client,
    method,
    host,
    path,
    status: Number(status),
    bytes: Number(bytes),
    ms: Number(ms),
    service: serviceOf(backend),
    task: server.includes(":") ? taskOf(server) : undefined,
    ...(method === "<BADREQ>" && { refused: UNREADABLE }),
  };
}
