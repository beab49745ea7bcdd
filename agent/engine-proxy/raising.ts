/** Gives an older engine's answers what a client of API 1.52 or later expects in them. */
import { type ApiVersion, isBefore, MAX_API_VERSION } from "../../shared/domain/api/docker-api.ts";
import { type IpamConfig, networkStatus } from "../../shared/domain/network/network-status.ts";
import { booleanOf } from "../../shared/node/docker-query.ts";
import { withUsageTotals } from "./disk-usage.ts";

export type Raising =
  | { readonly kind: "document"; readonly raise: (document: object) => object }
  /** For a stream with one document a line. */
  | { readonly kind: "lines"; readonly raise: (line: string) => string };

/** True if the client speaks 1.52 and the engine does not. */
export function needsRaising(asked: ApiVersion, engine: ApiVersion): boolean {
  return !isBefore(asked, "1.52") && isBefore(engine, "1.52");
}

/**
 * These answers only gain fields, so a client that names no version gets them too.
 * @param path of a GET request, without version and query
 */
export function raisingOf(
  asked: ApiVersion | undefined,
  engine: ApiVersion,
  path: string,
  query: URLSearchParams,
): Raising | undefined {
  if (!needsRaising(asked ?? MAX_API_VERSION, engine)) return undefined;
  if (path === "/system/df") {
    const verbose = booleanOf(query, "verbose");
    return { kind: "document", raise: (usage) => withUsageTotals(usage, verbose) };
  }
  if (/^\/networks\/[^/]+$/.test(path)) return { kind: "document", raise: withStatus };
  if (/^\/containers\/[^/]+\/stats$/.test(path)) return { kind: "lines", raise: withOsType };
  return undefined;
}

interface InspectedNetwork {
  readonly IPAM?: { readonly Driver?: string; readonly Config?: readonly IpamConfig[] | null };
  readonly Containers?: Readonly<
    Record<string, { readonly IPv4Address?: string; readonly IPv6Address?: string }>
  > | null;
}

function withStatus(network: object): object {
  const { IPAM, Containers } = network as InspectedNetwork;
  // Only a plugin knows which of its addresses are free.
  if (IPAM?.Driver !== "default") return network;
  const held = Object.values(Containers ?? {}).flatMap(({ IPv4Address = "", IPv6Address = "" }) => [
    IPv4Address,
    IPv6Address,
  ]);
  return { ...network, Status: networkStatus(IPAM.Config ?? [], held) };
}

/** Edits the text, because the counters exceed a number's precision. */
function withOsType(line: string): string {
  return line.includes('"os_type":') ? line : line.replace(/^\{"/, '{"os_type":"linux","');
}

/** Removes the fields of an engine's event that API 1.52 lacks. */
export function raisedEvent(line: string): string {
  const { status, id, from, timeNano, ...event } = JSON.parse(line) as Record<string, unknown>;
  if (status === undefined && id === undefined && from === undefined) return line;
  const text = JSON.stringify(event);
  // The nanoseconds exceed a number's precision.
  const nanos = timeNano === undefined ? undefined : /"timeNano":\d+/.exec(line)?.[0];
  return nanos === undefined ? text : `${text.slice(0, -1)},${nanos}}`;
}
