/**
 * Refuses requests from web pages, since callers of the Docker API are root on this machine.
 *
 * Browsers name the page in `Origin` and `Sec-Fetch-Site`. With DNS rebinding (the page's own name
 * resolves to this machine) both match `Host`, so the name in `Host` is checked as well.
 */
import { ClusterError } from "../util/errors.ts";

export type HeaderValues = Readonly<Record<string, readonly string[] | undefined>>;

export interface RequestSource {
  /** This machine's address; undefined on a unix socket. */
  readonly address: string | undefined;
  /** A TLS certificate's name stops DNS rebinding. */
  readonly encrypted: boolean;
  /** /etc/hosts may map this name to a loopback address. */
  readonly hostname: string;
  /** No call changes anything, so browsers may follow links to it. */
  readonly readOnly: boolean;
}

const LOOPBACK = /^(?:127(?:\.\d{1,3}){3}|::1|::ffff:127(?:\.\d{1,3}){3})$/;
/** Connections to an unspecified address arrive at loopback. */
const UNSPECIFIED: ReadonlySet<string> = new Set(["0.0.0.0", "::"]);
const ADDRESS = /^(?:\d{1,3}(?:\.\d{1,3}){3}|[0-9a-f:.]*:[0-9a-f:.]*)$/;
const HOST = /^(?:\[([0-9a-f:.]+)\]|([^\s:[\]/\\?#@]*))(?::\d{1,5})?$/;

export function refuseForeignPages(headers: HeaderValues, arrival: RequestSource): void {
  const host = onlyValue(headers, "host").toLowerCase();
  const [, ipv6, other = ""] = HOST.exec(host) ?? refuse("Host", host, "expected NAME:PORT");
  const name = ipv6 ?? other.replace(/\.$/, "");
  const isPlainTcp = arrival.address !== undefined && !arrival.encrypted;
  if (isPlainTcp && LOOPBACK.test(arrival.address) && !leadsToLoopback(name, arrival.hostname)) {
    refuse("Host", host, "expected localhost or a loopback address on a connection from here");
  }
  const site = onlyValue(headers, "sec-fetch-site");
  const isLink = arrival.readOnly && onlyValue(headers, "sec-fetch-mode") === "navigate";
  if (!["", "none", "same-origin"].includes(site) && !isLink) {
    refuse("Sec-Fetch-Site", site, "web pages may not use this API");
  }
  const origin = onlyValue(headers, "origin").toLowerCase();
  if (origin === "") return;
  const isHosts = /^https?:\/\/(.+)$/.exec(origin)?.[1] === (host || "localhost");
  // A program such as Portainer forwards its own page's requests.
  const isPassedOn = site === "same-origin";
  const mayBeRebound =
    isPlainTcp && !ADDRESS.test(name) && !leadsToLoopback(name, arrival.hostname);
  if (isHosts ? mayBeRebound : !isPassedOn) {
    refuse("Origin", origin, "web pages may not use this API");
  }
}

function leadsToLoopback(name: string, hostname: string): boolean {
  // Browsers always send a name.
  if (name === "" || name === "localhost" || name.endsWith(".localhost")) return true;
  const own = hostname.toLowerCase();
  return LOOPBACK.test(name) || UNSPECIFIED.has(name) || name === own || name === firstLabel(own);
}

function firstLabel(name: string): string {
  return name.split(".")[0] ?? "";
}

/** Another reader of the header might use the other value. */
function onlyValue(headers: HeaderValues, name: string): string {
  const [value = "", ...more] = headers[name] ?? [];
  return more.length === 0 ? value : refuse(name, [value, ...more].join(", "), "expected one");
}

function refuse(header: string, value: string, why: string): never {
  throw new ClusterError(
    "PERMISSION_DENIED",
    `${header}: ${JSON.stringify(value.slice(0, 200))}: ${why}`,
  );
}
