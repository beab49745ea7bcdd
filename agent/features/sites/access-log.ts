/** Reads HAProxy's line about a request. haproxy/frontends.ts has its format. */
import type { LoggedRequest } from "../../../shared/features/logs/requests.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";
import { HEADER_LIMITS } from "./haproxy/global.ts";
import { taskOf } from "./plan-servers.ts";
import { poolOf, REDIRECT, type Wanted } from "./wanted.ts";

/** Its path lacks the query, which often holds tokens. */
export interface AccessEntry extends LoggedRequest {
  readonly backend: string;
  readonly refused?: string;
}

const UNREADABLE = `the request is malformed, or its headers are too large: expected ${HEADER_LIMITS}`;

const LINE = /^(\S+) (\S+) (\S+) (-?\d+) (\d+) (-?\d+) (\S+) (\S+) (.*)$/;

/** Returns undefined for HAProxy's other messages, such as those about failed handshakes. */
export function readAccessLine(line: string): AccessEntry | undefined {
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
    backend,
    task: server.includes(":") ? taskOf(server) : undefined,
    ...(method === "<BADREQ>" && { refused: UNREADABLE }),
  };
}

/**
 * Finds the site of a request that has reached no backend, such as one with a wrong password. As in
 * haproxy/route-entry.ts, the longest path wins, and a wildcard comes after the host's own routes.
 */
export function routedService(
  routes: Wanted["routes"],
  { host, path }: AccessEntry,
): ServiceId | undefined {
  if (!path.startsWith("/")) return undefined;
  for (const name of [host, host.replace(/^[^.]+/, "*")]) {
    const place = `${name}${path}/`;
    for (let end = place.length - 1; end > 0; end = place.lastIndexOf("/", end - 1)) {
      const key = routes.get(place.slice(0, end + 1))?.key;
      if (key !== undefined) return key === REDIRECT ? undefined : poolOf(key).serviceId;
    }
  }
  return undefined;
}
