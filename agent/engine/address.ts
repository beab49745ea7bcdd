/** Parses the engine's address, and negotiates its API version. */
import { isBefore, parseApiVersion } from "../../shared/domain/api/docker-api.ts";
import type { SocketAddress } from "../../shared/node/docker-client/connections.ts";

const DEFAULT_TCP_PORT = 2375;

/** The newest API whose fields we use. */
const NEWEST_API = "1.52";
/** The oldest API that we accept. Docker Engine 20.10 speaks it. */
const OLDEST_API = "1.40";

export function parseEngineAddress(text: string): SocketAddress {
  const expected = "unix:///path or tcp://host:port";
  if (text.startsWith("unix://")) {
    const path = text.slice("unix://".length);
    if (path.startsWith("/")) return { kind: "unix", path };
    throw new Error(`engine: "${text}" is not an absolute path; expected ${expected}`);
  }
  const match = /^(?:tcp|http):\/\/(\[[0-9a-fA-F:.]+\]|[^/:]+)(?::(\d{1,5}))?\/?$/.exec(text);
  if (match?.[1] === undefined) throw new Error(`engine: "${text}" is not ${expected}`);
  const port = match[2] === undefined ? DEFAULT_TCP_PORT : Number(match[2]);
  if (port < 1 || port > 65535) throw new Error(`engine: port ${port} of "${text}" is not 1–65535`);
  return { kind: "tcp", host: match[1].replace(/^\[|\]$/g, ""), port };
}

export function speaks(version: string, floor: string): boolean {
  const parsed = parseApiVersion(version);
  return parsed !== undefined && !isBefore(parsed, floor);
}

/** Returns the lower of the engine's version and ours. */
export function negotiateApi(engineVersion: string | undefined): string {
  const offered = engineVersion ?? OLDEST_API;
  if (!/^\d+\.\d+$/.test(offered)) {
    throw new Error(`engine: API version "${offered}" is not of the form 1.41`);
  }
  if (!speaks(offered, OLDEST_API)) {
    throw new Error(`engine: API version ${offered} is older than ${OLDEST_API}`);
  }
  return speaks(NEWEST_API, offered) ? offered : NEWEST_API;
}
